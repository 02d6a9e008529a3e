package report

import (
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/views/document"
)

func describeFailoverColumn(s *comparison.Sizing) string {
	if s.Pooled {
		return "Failover is the store's outage after a crashed/silent leader"
	}
	return "Failover is the time without writes after the leader is killed"
}

// failoverBlock shows what the clients of some candidates went through.
func failoverBlock(s *comparison.Sizing, candidates []*comparison.Candidate) document.Block {
	tables := failoverTables(s, candidates)
	if len(tables) == 0 {
		return nil
	}
	return document.Compact{tables[0].keyedBlock(1), document.Paragraph(tables[0].Name)}
}

// failoverTables returns one table, or none if no clients were observed in a failover.
func failoverTables(s *comparison.Sizing, candidates []*comparison.Candidate) []Named {
	if len(s.FailoverExamples()) == 0 {
		return nil
	}
	t := Table{Columns: []Column{{"leader failure", false}, {"store back", true}, {"clients back", true}, {"failed", true}, {"reads", false}, {"members", true}}}
	sameSetup := !slices.ContainsFunc(candidates, func(c *comparison.Candidate) bool { return c.Setup != candidates[0].Setup })
	if sameSetup {
		t.Columns[0] = Column{"leader of " + candidates[0].Setup, false}
	}
	for _, c := range candidates {
		name := c.Name()
		if sameSetup {
			name = c.Store
		}
		for _, failure := range []comparison.LeaderFailure{comparison.LeaderCrash, comparison.LeaderSilence} {
			if o := c.WorstOutage(failure); o != nil && o.Clients != nil {
				t.Rows = append(t.Rows, failoverRow(name, o))
			}
		}
	}
	return []Named{{Name: strings.Join(s.FailoverAdvice(), " "), Table: t}}
}

func failoverRow(name string, o *comparison.Outage) []string {
	reads := unknownCell
	if gap := o.Clients.WithoutReads; gap != nil {
		reads = finding.StateReads(finding.Wait{Time: *gap, AtLeast: o.AtLeast}, o.Clients.ReadsTimedOut)
	}
	members := unknownCell
	if lost := o.Clients.MembersLost; lost != nil {
		members = fmt.Sprintf("%d lost", *lost)
	}
	return []string{
		name + ", " + string(o.Failure),
		finding.Wait{Time: o.Duration, AtLeast: o.AtLeast}.String(),
		finding.Wait{Time: o.Clients.Back, AtLeast: o.Clients.AtLeast}.String(),
		format.Integer(o.Clients.Failed),
		reads,
		members,
	}
}
