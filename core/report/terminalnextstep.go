package report

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/views/document"
)

// nextSteps returns the advice that ends the output. With footnotes, that is at most one command:
// more repeats if they would decide a headline, or else the first further experiment. Only the command
// for more threads may follow it.
func nextSteps(summaries []*comparison.Summary, notes *footnotes) document.Block {
	var advice, suggestions []comparison.Suggestion
	// The advice with the most repeats also settles the other workloads of its experiment.
	for _, s := range slices.SortedStableFunc(slices.Values(summaries), func(a, b *comparison.Summary) int {
		return cmp.Or(min(len(b.Command), 1)-min(len(a.Command), 1), b.RepeatsNeeded-a.RepeatsNeeded)
	}) {
		if s.Advice() != "" {
			advice = append(advice, comparison.Suggestion{Text: phrase.If(len(summaries) > 1, s.Workload+": ") + s.Advice(), Command: s.Command})
		}
		if notes.brevityOrNone() < withoutSuggestions {
			suggestions = append(suggestions, s.Suggestions...)
		}
	}
	all := slices.Compact(append(advice, suggestions...))
	if notes != nil {
		all = slices.Compact(append(all[:min(len(all), 1)], moreThreads(summaries)...))
	}
	return suggestionsDocument(all)
}

// moreThreads returns the first suggestion that goes on with more threads, if there is one.
func moreThreads(summaries []*comparison.Summary) []comparison.Suggestion {
	for _, s := range summaries {
		for _, suggestion := range s.Suggestions {
			if suggestion.Command == finding.Of(s).MoreThreads {
				return []comparison.Suggestion{suggestion}
			}
		}
	}
	return nil
}

// nextStep returns the advice that ends a short result. The advice to finish an experiment is never
// omitted, because its findings are provisional. Nor is the advice to go on with more threads.
func nextStep(c *comparison.Comparison, summaries []*comparison.Summary, notes *footnotes) document.Block {
	for _, l := range c.Workloads {
		if l.Unfinished != nil {
			return suggestionsDocument([]comparison.Suggestion{{Text: l.Unfinished.Advice(), Command: l.Unfinished.Command}})
		}
	}
	if len(summaries) == 1 && moreThreads(summaries) != nil {
		return nextSteps(summaries, notes)
	}
	return optional(rankNextStep, nextSteps(summaries, notes))
}
