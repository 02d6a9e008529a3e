package tables

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/targetcheck"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/document"
)

const bothFailovers = "Failover is the store's outage after a crashed/silent leader"

// DescribeFailoverColumn explains the failover column of [Candidates], without a full stop.
func DescribeFailoverColumn(s *sizing.Sizing) string {
	if s.Pooled {
		return bothFailovers
	}
	return "Failover is the time without writes after the leader is killed"
}

// FailoverBlock shows what the clients of some candidates went through.
func FailoverBlock(s *sizing.Sizing, candidates []*sizing.Candidate, full bool) document.Block {
	var doc document.Document
	for _, n := range Failovers(s, candidates, full) {
		doc.Add(document.Compact{n.KeyedBlock(1), document.Paragraph(n.Name)})
	}
	return doc
}

// Failovers returns a table for the clients of the stores' libraries, and one for benchctl's clients.
// Unless it is `full`, the second has only the failovers that the first lacks, and the first has a row for the
// workload's own requests instead. Empty tables are omitted.
func Failovers(s *sizing.Sizing, candidates []*sizing.Candidate, full bool) (tables []Named) {
	examples := finding.FailuresOf(s.FailoverExamples())
	if len(examples.Stores) == 0 {
		return nil
	}
	first := Column{"leader failure", false}
	sameSetup := !slices.ContainsFunc(candidates, func(c *sizing.Candidate) bool { return c.Setup != candidates[0].Setup })
	if sameSetup {
		first.Name = "leader of " + candidates[0].Setup
	}
	shown := finding.FailuresOf(candidates)
	libraries := Table{Columns: []Column{first, {"store back", true}, {"clients back", true}, {"failed", true}, {"sessions lost", true}}}
	own := Table{Columns: []Column{first, {"store back", true}, {"clients back", true}, {"failed", true}, {"reads", false}, {"sessions", true}}}
	var hasWorkload bool
	for _, failure := range []targetcheck.LeaderFailure{sizing.LeaderCrash, sizing.LeaderSilence} {
		var workload [][]string // its row follows those of the store's libraries
		for _, line := range shown.Lines(failure == sizing.LeaderSilence) {
			if line.First() {
				libraries.Rows = append(libraries.Rows, workload...)
				workload = nil
			}
			r := shown.Stores[line.Store].After(failure == sizing.LeaderSilence)
			if r == nil || line.Recovery == nil && line.Remedied && !line.Attempted {
				continue
			}
			c := candidates[line.Store]
			name := c.Label()
			if sameSetup {
				name = c.StoreLabel()
			}
			name = nameFailure(failure, r) + ", " + name
			switch {
			case !line.First():
				libraries.Rows = append(libraries.Rows, groupRow(line))
			case line.Label != "":
				libraries.Rows = append(libraries.Rows, []string{name, shown.StoreBack(line), "", "", ""}, groupRow(line))
			case line.Library != nil || line.Attempted || len(r.Adapters) > 0: // the adapters' rows need a row above
				libraries.Rows = append(libraries.Rows, libraryRow(name, shown.StoreBack(line), line))
			}
			switch {
			case !line.First():
			case line.Library == nil || full:
				own.Rows = append(own.Rows, failoverRow(name, shown.StoreBack(line), r.Clients, c.WorstOutage(failure)))
			default:
				workload = [][]string{workloadRow(r)}
				hasWorkload = true
			}
		}
		libraries.Rows = append(libraries.Rows, workload...)
	}
	if len(libraries.Rows) > 0 {
		caption := "These are " + cmp.Or(examples.Libraries(), shown.Libraries(), shown.NameClients()) + shown.LibraryRate() + ". "
		if hasWorkload {
			caption += "The workload uses " + finding.OwnClients + ", at its own rate. "
		}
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
	sentences := []string{last.Name, format.Capitalize(shown.WithLoopback(shown.Repeats())) + "."}
	if full || examples.SessionsDiffer() {
		sentences = append(sentences, examples.Sessions())
	}
	for _, caveat := range shown.Caveats() {
		sentences = append(sentences, format.Capitalize(caveat)+".")
	}
	if full {
		sentences = append(sentences, s.FailoverAdvice()...)
	} else {
		sentences = append(sentences, shown.OtherTimeouts())
	}
	last.Name = strings.Join(strings.Fields(strings.Join(sentences, " ")), " ")
	return tables
}

func nameFailure(failure targetcheck.LeaderFailure, r *finding.Recovery) string {
	if r.Frozen {
		return finding.Freeze
	}
	return string(failure)
}

// groupRow returns the row of some clients that met the failover of a row above.
func groupRow(line finding.FailoverLine) []string {
	name := line.Label
	if line.Remedied {
		name = format.If(line.Label != "", "  ") + "with " + line.Remedy
	}
	return libraryRow("  "+name, "", line)
}

// workloadRow returns the row of the workload's own requests, which benchctl's clients send.
func workloadRow(r *finding.Recovery) []string {
	lost := finding.FailoverLine{Recovery: r}.Lost()
	return []string{"  the workload", "", r.Clients.String(), format.Integer(r.Failed), cmp.Or(lost, UnknownCell)}
}

func libraryRow(name, storeBack string, line finding.FailoverLine) []string {
	if line.Library == nil {
		return []string{name, storeBack, finding.NotMeasured, UnknownCell, UnknownCell}
	}
	return []string{
		name,
		storeBack,
		line.Back().String(),
		line.Failed(),
		cmp.Or(line.Lost(), UnknownCell),
	}
}

func failoverRow(name, storeBack string, clients finding.Wait, o *targetcheck.Outage) []string {
	reads := UnknownCell
	if gap := o.Clients.WithoutReads; gap != nil {
		reads = finding.StateReads(finding.Wait{Time: *gap, AtLeast: o.AtLeast}, o.Clients.ReadsTimedOut)
	}
	members := UnknownCell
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
