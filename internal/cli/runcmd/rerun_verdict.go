package runcmd

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/runner"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// warnOfNoVerdict returns a warning if a rerun adds a store with too few runs for a verdict against its origin's stores.
func warnOfNoVerdict(origin *runner.Origin, spec experiment.Spec, flags *pflag.FlagSet, archive string) []string {
	var earlier []string
	for _, run := range origin.Plan.Runs {
		earlier = append(earlier, run.Store)
	}
	slices.Sort(earlier)
	earlier = slices.Compact(earlier)
	added := moreslices.Filter(spec.Stores, func(store string) bool { return !slices.Contains(earlier, store) })
	all := slices.Concat(earlier, added)
	kind := origin.Plan.Kind()
	if len(added) == 0 || len(spec.Stores) == len(all) || kind.Search || kind.OnePager { // the last two judge each store by itself
		return nil
	}
	repeats := origin.Repeats
	if spec.Repeat > 0 && spec.Budget == 0 {
		repeats = spec.Repeat
	}
	if difference.CanJudgeApart(origin.Repeats, repeats) {
		return nil
	}
	command := jointCommand(origin, all, flags)
	if budget := origin.Plan.Budget; origin.Plan.HasBudgetOfFlag() {
		command = nextcommand.WithBudget(command, design.BudgetFor(budget*time.Duration(len(all))/time.Duration(len(earlier))))
	}
	return []string{fmt.Sprintf("expect no verdict against experiment %d: runs of different experiments are not paired, "+
		"and %s against its %d cannot give one. For a verdict, measure the stores together: %s",
		origin.ID, format.Count(repeats, "repeat"), origin.Repeats, nextcommand.OnArchive(command, archive))}
}

// repeatsBeside returns the repeats of a rerun that has no headline to decide. They are those of its origin, unless only
// more allow a verdict on an added store.
func repeatsBeside(origin *runner.Origin, addsStores bool) int {
	n := origin.Repeats
	if addsStores && !difference.CanJudgeApart(n, n) && difference.CanJudgeApart(n, stats.Enough) {
		return stats.Enough
	}
	return n
}

// jointCommand returns the rerun that measures all stores in one experiment, with enough repeats.
func jointCommand(origin *runner.Origin, stores []string, flags *pflag.FlagSet) string {
	words := slices.Concat([]string{"benchctl", "rerun", strconv.FormatInt(origin.ID, 10)}, stores)
	flags.Visit(func(flag *pflag.Flag) {
		if !slices.Contains([]string{"store", "repeat", "dry-run", "archive"}, flag.Name) {
			words = append(words, wordsOfFlag(flag)...)
		}
	})
	if !origin.Plan.Kind().StopsEarly && origin.Repeats < stats.Enough {
		words = append(words, "--repeat", strconv.Itoa(stats.Enough))
	}
	return strings.Join(moreslices.Map(secret.Input.Args(words), escape.Shell), " ")
}
