package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
)

// errTargetsMissed marks the error for absolute targets that did not pass.
var errTargetsMissed = errors.New("did not pass")

func requireFlag(flags *pflag.FlagSet, targets *[]string) {
	flags.StringArrayVar(targets, "require", nil, "exit with code 6 unless every run meets `TARGET`, such as 'p99<50ms' or 'get:p99<10ms' (repeatable; see docs/metrics.md)")
}

// judgeTargets checks the selected runs against the given targets and the targets that
// their workloads define.
func judgeTargets(ctx context.Context, from *archive.Archive, c *comparison.Comparison, require []string) error {
	err := c.JudgeTargets(ctx, from, require)
	if errors.Is(err, comparison.ErrTarget) {
		return usagef("--require: %w", err)
	}
	return err
}

// missedTargets returns an error that names the targets that did not pass, or nil.
func missedTargets(results []comparison.TargetResult) error {
	var all, missed []string
	for _, r := range results {
		if !slices.Contains(all, r.Target) {
			all = append(all, r.Target)
		}
		if r.Result != comparison.TargetPass && !slices.Contains(missed, r.Target) {
			missed = append(missed, r.Target)
		}
	}
	switch {
	case len(missed) == 0:
		return nil
	case len(all) == 1:
		return fmt.Errorf("the target %s %w", missed[0], errTargetsMissed)
	}
	return fmt.Errorf("%d of %d targets %w: %s", len(missed), len(all), errTargetsMissed, strings.Join(missed, ", "))
}
