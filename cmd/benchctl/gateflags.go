package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/internal/values/target"
)

// checkGateFlags rejects combinations of the flags that `compare` and `history` share.
func checkGateFlags(failOn, accept []string, strict bool, layout string, asJSON bool) error {
	switch {
	case len(accept) > 0 && len(failOn) == 0:
		return usagef("--accept needs --fail-on")
	case strict && len(failOn) == 0:
		return usagef("--fail-on-inconclusive needs --fail-on")
	}
	return checkFormat(layout, asJSON)
}

// formatFlag adds the --format flag of a command that prints an answer.
func formatFlag(cmd *cobra.Command, layout *string) {
	cmd.Flags().StringVar(layout, "format", "", "output `FORMAT`: text or markdown")
}

func checkFormat(layout string, asJSON bool) error {
	switch {
	case asJSON && layout != "":
		return usagef("--json cannot be used with --format")
	case layout != "" && layout != "text" && layout != "markdown":
		return usagef("invalid --format %q: want text or markdown", layout)
	}
	return nil
}

// gateCriteria parses --margin, --metric, --fail-on and --accept.
func gateCriteria(margin string, metrics, failOn, accept []string) (comparison.Criteria, error) {
	criteria, err := criteriaOf(margin)
	if err != nil {
		return criteria, err
	}
	if criteria.Metrics, err = parseMetrics(metrics); err != nil {
		return criteria, err
	}
	for _, text := range failOn {
		threshold, err := comparison.ParseThreshold(text)
		if err != nil {
			return criteria, &usageError{err}
		}
		criteria.Thresholds = append(criteria.Thresholds, threshold)
	}
	if err := comparison.CheckAccept(accept); err != nil {
		return criteria, usagef("--accept: %w", err)
	}
	criteria.Accept = accept
	return criteria, nil
}

func marginFlag(cmd *cobra.Command, margin *string) {
	cmd.Flags().StringVar(margin, "margin", "", "call two groups equivalent if the confidence interval of their difference lies within `PERCENT` (default 5%)")
}

// criteriaOf parses --margin.
func criteriaOf(margin string) (comparison.Criteria, error) {
	criteria, err := comparison.WithMargin(margin)
	if err != nil {
		return criteria, &usageError{err}
	}
	return criteria, nil
}

func acceptFlag(flags *pflag.FlagSet, into *[]string) {
	flags.StringSliceVar(into, "accept", nil,
		"apply the thresholds even if the sides differ in these `ASPECTS`: "+
			"durability, held-by (how many nodes hold a write), reads (their consistency), transport (in-process, sockets or TLS)")
}

func inconclusiveFlag(flags *pflag.FlagSet, into *bool) {
	flags.BoolVar(into, "fail-on-inconclusive", false, "also exit with code 6 if a confidence interval includes its threshold")
}

// warnOfThresholds warns about the thresholds that have no clear result.
func (a *app) warnOfThresholds(v *comparison.FinalVerdict) {
	var notes []string
	for _, c := range v.Gate.Checked {
		for _, what := range c.Unsure {
			notes = append(notes, fmt.Sprintf("beyond %s, but not significantly: %s", c.Threshold, what))
		}
		if c.Unjudged != "" && v.Status == comparison.StatusRegression { // otherwise the command's error reports it
			notes = append(notes, fmt.Sprintf("%s cannot be judged: %s", c.Threshold, c.Unjudged))
		}
		if c.Blind() {
			notes = append(notes, fmt.Sprintf("%s is not exceeded, but the test has low power: %s", c.Threshold, c.Hidden()))
		}
	}
	report.Notes(a.stderr, "!", notes)
}

func requireFlag(flags *pflag.FlagSet, targets *[]string) {
	flags.StringArrayVar(targets, "require", nil,
		"exit with code 6 unless every run meets `TARGET`, such as 'p99<50ms' or 'get:p99<10ms' (repeatable; see docs/results/metrics.md)")
}

// checkTargetUnits checks the targets that were typed for --require, unlike those that a plan or a chart has stored.
func checkTargetUnits(cmd *cobra.Command) error {
	if !cmd.Flags().Changed("require") {
		return nil
	}
	targets, err := cmd.Flags().GetStringArray("require")
	if err != nil {
		return err
	}
	for _, text := range targets {
		err := target.CheckUnit(text)
		if err != nil {
			return usagef("--require: %w", err)
		}
	}
	return nil
}

// asRequireError turns the error for an invalid target into a usage error, and returns any other as it is.
func asRequireError(err error) error {
	if errors.Is(err, comparison.ErrTarget) {
		return usagef("--require: %w", err)
	}
	return err
}
