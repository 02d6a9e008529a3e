package summary

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
)

// This file finds the failed requests and missed rates that qualify a claim.

// unexpectedFailures returns the worst failures for a headline, or nil.
func unexpectedFailures(w *comparison.Workload, d *difference.Differences) *finding.Failures {
	all := slices.DeleteFunc(verdict.Failures(w, d), func(f verdict.OperationFailures) bool { return f.IsResult })
	worst, found := verdict.WorstFailures(all)
	if !found {
		return nil
	}
	f := describeFailures(w, worst)
	_, f.Several = verdict.WorstFailures(slices.DeleteFunc(all, worst.HasSameSource))
	return &f
}

// faultFailures returns the worst operation of each series in which a fault made many requests fail, the worst first.
func faultFailures(w *comparison.Workload, d *difference.Differences) (described []finding.Failures) {
	rest := moreslices.Filter(verdict.Failures(w, d), func(f verdict.OperationFailures) bool { return f.Expected && f.Many() })
	slices.SortStableFunc(rest, func(a, b verdict.OperationFailures) int { return cmp.Compare(b.Rate(), a.Rate()) })
	for len(rest) > 0 {
		worst := rest[0]
		described = append(described, describeFailures(w, worst))
		rest = slices.DeleteFunc(rest, worst.HasSameSource)
	}
	return described
}

func describeFailures(w *comparison.Workload, of verdict.OperationFailures) finding.Failures {
	f := finding.Failures{Rate: of.String(), Op: of.Op}
	if of.Shared {
		f.On = of.Side
	} else if len(w.Series) > 1 {
		f.On = w.Names.Series(shortNames(w)(of.Series))
	}
	return f
}

// missedRates returns the worst load of each series that missed a fixed rate, the worst first.
func missedRates(w *comparison.Workload) (all []finding.MissedRate) {
	byShare := func(a, b finding.MissedRate) int { return cmp.Compare(a.Achieved/a.Offered, b.Achieved/b.Offered) }
	loads := slices.CompactFunc(slices.Clone(w.Parts), func(a, b comparison.Part) bool { return a.Phase == b.Phase && a.Group == b.Group })
	names := storename.Of(w.Runs)
	shortName := shortNames(w)
	for _, s := range w.Series {
		var missed []finding.MissedRate
		for _, part := range loads {
			achieved, fellBehind := s.MissedRate(part)
			if !fellBehind {
				continue
			}
			load := part.Group
			if load == "" && len(w.Phases) > 1 {
				load = "phase " + part.Phase
			}
			missed = append(missed, finding.MissedRate{
				On:       format.If(len(w.Series) > 1, names.Series(shortName(s))),
				Load:     load,
				Achieved: achieved,
				Offered:  s.Load(part).Offered.Value,
				Repeated: s.Runs > 1,
			})
		}
		if len(missed) > 0 {
			all = append(all, slices.MinFunc(missed, byShare))
		}
	}
	slices.SortStableFunc(all, byShare)
	return all
}
