package cmdenv

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/target"
)

// CheckGateFlags rejects combinations of the flags that `compare` and `history` share.
func CheckGateFlags(failOn, accept []string, strict bool, layout string, asJSON bool) error {
	switch {
	case len(accept) > 0 && len(failOn) == 0:
		return Usagef("--accept needs --fail-on")
	case strict && len(failOn) == 0:
		return Usagef("--fail-on-inconclusive needs --fail-on")
	}
	return CheckFormat(layout, asJSON)
}

// FormatFlag adds the --format flag of a command that prints an answer.
func FormatFlag(cmd *cobra.Command, layout *string) {
	cmd.Flags().StringVar(layout, "format", "", "output `FORMAT`: text or markdown")
}

// CheckFormat rejects an unknown --format, and one that is given with --json.
func CheckFormat(layout string, asJSON bool) error {
	switch {
	case asJSON && layout != "":
		return Usagef("--json cannot be used with --format")
	case layout != "" && layout != "text" && layout != "markdown":
		return Usagef("invalid --format %q: want text or markdown", layout)
	}
	return nil
}

// GateCriteria parses --margin, --metric, --fail-on and --accept.
func GateCriteria(margin string, metrics, failOn, accept []string) (difference.Criteria, error) {
	criteria, err := CriteriaOf(margin)
	if err != nil {
		return criteria, err
	}
	if criteria.Metrics, err = ParseMetrics(metrics); err != nil {
		return criteria, err
	}
	for _, text := range failOn {
		threshold, err := difference.ParseThreshold(text)
		if err != nil {
			return criteria, &UsageError{err}
		}
		criteria.Thresholds = append(criteria.Thresholds, threshold)
	}
	if err := gate.CheckAccept(accept); err != nil {
		return criteria, Usagef("--accept: %w", err)
	}
	criteria.Accept = accept
	return criteria, nil
}

// MarginFlag adds the --margin flag.
func MarginFlag(cmd *cobra.Command, margin *string) {
	cmd.Flags().StringVar(margin, "margin", "", "call two groups equivalent if the confidence interval of their difference lies within `PERCENT` (default 5%)")
}

// CriteriaOf parses --margin.
func CriteriaOf(margin string) (difference.Criteria, error) {
	criteria, err := difference.WithMargin(margin)
	if err != nil {
		return criteria, &UsageError{err}
	}
	return criteria, nil
}

// AcceptFlag adds the --accept flag.
func AcceptFlag(flags *pflag.FlagSet, into *[]string) {
	flags.StringSliceVar(into, "accept", nil,
		"apply the thresholds even if the sides differ in these `ASPECTS`: "+
			"durability, held-by (how many nodes hold a write), reads (their consistency), transport (in-process, sockets or TLS)")
}

// InconclusiveFlag adds the --fail-on-inconclusive flag.
func InconclusiveFlag(flags *pflag.FlagSet, into *bool) {
	flags.BoolVar(into, "fail-on-inconclusive", false, "also exit with code 6 if a confidence interval includes its threshold")
}

// WarnOfThresholds warns about the thresholds that have no clear result.
func (a *App) WarnOfThresholds(v *verdict.Verdict) {
	var notes []string
	for _, c := range v.Gate.Checked {
		for _, what := range c.Unsure {
			notes = append(notes, fmt.Sprintf("beyond %s, but not significantly: %s", c.Threshold, what))
		}
		if c.Unjudged != "" && v.Status == verdict.Regression { // otherwise the command's error reports it
			notes = append(notes, fmt.Sprintf("%s cannot be judged: %s", c.Threshold, c.Unjudged))
		}
		if c.Blind() {
			notes = append(notes, fmt.Sprintf("%s is not exceeded, but the test has low power: %s", c.Threshold, c.Hidden()))
		}
	}
	tables.WriteNotes(a.Stderr, "!", notes)
}

// RequireFlag adds the --require flag.
func RequireFlag(flags *pflag.FlagSet, targets *[]string) {
	flags.StringArrayVar(targets, "require", nil,
		"exit with code 6 unless every run meets `TARGET`, such as 'p99<50ms' or 'get:p99<10ms' (repeatable; see docs/reference/metrics.md)")
}

// CheckTargetUnits checks the targets that were typed for --require, unlike those that a plan or a chart has stored.
func CheckTargetUnits(cmd *cobra.Command) error {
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
			return Usagef("--require: %w", err)
		}
	}
	return nil
}

// AsRequireError turns the error for an invalid target into a usage error, and returns any other as it is.
func AsRequireError(err error) error {
	if errors.Is(err, difference.ErrTarget) {
		return Usagef("--require: %w", err)
	}
	return err
}
