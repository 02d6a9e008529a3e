package report

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/document"
)

func describeFailoverColumn(s *comparison.Sizing) string {
	if s.Pooled {
		return "Failover is the store's outage after a crashed/silent leader"
	}
	return "Failover is the time without writes after the leader is killed"
}

// failoverBlock shows what the clients of some candidates went through.
func failoverBlock(s *comparison.Sizing, candidates []*comparison.Candidate, full bool) document.Block {
	var doc document.Document
	for _, t := range failoverTables(s, candidates, full) {
		doc.Add(document.Compact{t.keyedBlock(1), document.Paragraph(t.Name)})
	}
	return doc
}

// failoverTables returns a table for the clients of the stores' libraries, and one for benchctl's clients.
// Unless it is `full`, the second has only the failovers that the first lacks. Empty tables are omitted.
func failoverTables(s *comparison.Sizing, candidates []*comparison.Candidate, full bool) (tables []Named) {
	examples := finding.FailuresOf(s.FailoverExamples())
	if len(examples.Stores) == 0 {
		return nil
	}
	first := Column{"leader failure", false}
	sameSetup := !slices.ContainsFunc(candidates, func(c *comparison.Candidate) bool { return c.Setup != candidates[0].Setup })
	if sameSetup {
		first.Name = "leader of " + candidates[0].Setup
	}
	shown := finding.FailuresOf(candidates)
	libraries := Table{Columns: []Column{first, {"store back", true}, {"clients back", true}, {"failed", true}, {"sessions lost", true}}}
	own := Table{Columns: []Column{first, {"store back", true}, {"clients back", true}, {"failed", true}, {"reads", false}, {"sessions", true}}}
	for _, failure := range []comparison.LeaderFailure{comparison.LeaderCrash, comparison.LeaderSilence} {
		for _, line := range shown.Lines(failure == comparison.LeaderSilence) {
			r := shown.Stores[line.Store].After(failure == comparison.LeaderSilence)
			if r == nil || line.Recovery == nil && line.Remedied && !line.Attempted {
				continue
			}
			c := candidates[line.Store]
			name := c.Name()
			if sameSetup {
				name = c.Store
			}
			name = nameFailure(failure, r) + ", " + storename.Label(name)
			switch {
			case !line.First():
				libraries.Rows = append(libraries.Rows, groupRow(line))
			case line.Label != "":
				libraries.Rows = append(libraries.Rows, []string{name, shown.StoreBack(line), "", "", ""}, groupRow(line))
			case line.Library != nil || line.Attempted || len(r.Adapters) > 0: // the adapters' rows need a row above
				libraries.Rows = append(libraries.Rows, libraryRow(name, shown.StoreBack(line), line))
			}
			if line.First() && (line.Library == nil || full) {
				own.Rows = append(own.Rows, failoverRow(name, shown.StoreBack(line), r.Clients, c.WorstOutage(failure)))
			}
		}
	}
	if len(libraries.Rows) > 0 {
		caption := "These are " + cmp.Or(examples.Libraries(), shown.Libraries(), shown.NameClients()) + shown.LibraryRate() + ". "
		caption += strings.Join(append(shown.Unmeasured(), shown.Remedies()), " ")
		tables = append(tables, Named{Name: strings.TrimSpace(caption), Table: libraries})
	}
	if len(own.Rows) > 0 {
		tables = append(tables, Named{Name: "These are " + examples.OwnClients() + ". A library's default clients can fare worse.", Table: own})
	}
	if len(tables) == 0 {
		return nil
	}
	last := &tables[len(tables)-1]
	sentences := []string{last.Name, phrase.Capitalize(shown.WithLoopback(shown.Repeats())) + "."}
	if full || examples.SessionsDiffer() {
		sentences = append(sentences, examples.Sessions())
	}
	for _, caveat := range shown.Caveats() {
		sentences = append(sentences, phrase.Capitalize(caveat)+".")
	}
	if full {
		sentences = append(sentences, s.FailoverAdvice()...)
	} else {
		sentences = append(sentences, shown.OtherTimeouts())
	}
	last.Name = strings.Join(strings.Fields(strings.Join(sentences, " ")), " ")
	return tables
}

func nameFailure(failure comparison.LeaderFailure, r *finding.Recovery) string {
	if r.Frozen {
		return finding.Freeze
	}
	return string(failure)
}

// groupRow returns the row of some clients that met the failover of a row above.
func groupRow(line finding.FailoverLine) []string {
	name := line.Label
	if line.Remedied {
		name = phrase.If(line.Label != "", "  ") + "with " + line.Remedy
	}
	return libraryRow("  "+name, "", line)
}

func libraryRow(name, storeBack string, line finding.FailoverLine) []string {
	if line.Library == nil {
		return []string{name, storeBack, finding.NotMeasured, unknownCell, unknownCell}
	}
	return []string{
		name,
		storeBack,
		line.Back().String(),
		line.Failed(),
		cmp.Or(line.Lost(), unknownCell),
	}
}

func failoverRow(name, storeBack string, clients finding.Wait, o *comparison.Outage) []string {
	reads := unknownCell
	if gap := o.Clients.WithoutReads; gap != nil {
		reads = finding.StateReads(finding.Wait{Time: *gap, AtLeast: o.AtLeast}, o.Clients.ReadsTimedOut)
	}
	members := unknownCell
	if lost := o.Clients.MembersLost; lost != nil {
		members = fmt.Sprintf("%d lost", *lost)
	}
	return []string{
		name,
		storeBack,
		clients.String(),
		format.Integer(o.Clients.Failed),
		reads,
		members,
	}
}
