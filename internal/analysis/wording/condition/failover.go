package condition

import (
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// StateFailover returns the sentences of the [Failover] facts of some runs, or "". They belong beside a result and
// not in its footer, because equal guarantees rank such a store with those that pay for consensus.
func StateFailover(runs []*comparison.ComparedRun) string {
	var sentences []string
	for _, f := range failoverFacts(storename.Of(runs), runs) {
		sentences = append(sentences, f.String()+".")
	}
	return strings.Join(sentences, " ")
}

// StateFailoverOfReview is like [StateFailover], for the runs behind a review's table.
func StateFailoverOfReview(r *concluded.Review) string {
	var runs []*comparison.ComparedRun
	for _, source := range r.Sources {
		if source.Shown != nil {
			runs = append(runs, source.Shown.Runs...)
		}
	}
	return StateFailover(runs)
}

func failoverFacts(names storename.Names, runs []*comparison.ComparedRun) (s Statement) {
	declared := moreslices.Filter(runs, (*comparison.ComparedRun).NoFailover)
	for _, store := range selection.ValuesOf(declared, "store") {
		s = append(s, Fact{Kind: Failover, Store: store, Name: names.Name(store), Text: finding.NoFailover})
	}
	return s
}

// describeTuning states an election timeout that is not the store's own default, because it decides the outage.
func describeTuning(runs []*comparison.ComparedRun) string {
	usual := published.UntunedElection(runs[0].Store)
	timeouts := distinct(runs, func(r *comparison.ComparedRun) string {
		if r.Guarantees.FailureTimeout > 0 {
			return format.ExactDuration(r.Guarantees.FailureTimeout)
		}
		return ""
	})
	used := strings.Join(timeouts, " or ")
	if usual == 0 || used == "" || used == format.ExactDuration(usual) {
		return ""
	}
	return "election timeout is tuned to " + used + " from its default of " + format.ExactDuration(usual)
}
