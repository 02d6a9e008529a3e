package main

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/internal/values/warning"
)

// remedyFlags lists the flags of `run` that apply a warning's remedy. The warning
// catalogue describes remedies without naming flags, because only this package knows the
// flags.
var remedyFlags = map[*warning.Kind][]string{
	warning.BackgroundOrStoreLoad: {"--hosts"},
	warning.CPUSteal:              {"--paired"},
	warning.DataInMemory:          {"--data-dir", "--log-dir"},
	warning.LogOnDataDisk:         {"--log-dir"},
	warning.OnlyLogOnDisk:         {"--data-dir"},
	warning.DifferentTransports:   {"--option raftembed.placement=processes"},
	warning.Drift:                 {"--paired"},
	warning.EmulatedNetwork:       {"--node-hosts"},
	warning.EndpointsNotReady:     {"--endpoints"},
	warning.FaultCutShort:         {"--fault"},
	warning.FaultLateRecovery:     {"--fault"},
	warning.FaultNodesLost:        {"--ready-timeout"},
	warning.FaultSkipped:          {"--fault"},
	warning.FewRepeats:            {"--repeat 6"},
	warning.ColdStore:             {"--warmup auto"},
	warning.FixedWarmUp:           {"--warmup 30s"},
	warning.GeneratorSaturated:    {"--hosts"},
	warning.MachineSaturated:      {"--node-hosts"},
	warning.NotSteady:             {"--warmup auto:4s-5m"},
	warning.OutageIsTimeout:       {"--timeout"},
	warning.PairingDeferredWork:   {"--warmup"},
	warning.PairingShortSlices:    {"--threads"},
	warning.RateNotReached:        {"--threads"},
	warning.RoundAbandoned:        {"--resume"},
	warning.RunsIncomplete:        {"--resume"},
	warning.ThroughputRising:      {"--warmup 30s"},
	warning.WarmUpNotSteady:       {"--warmup auto:4s-5m"},
}

// explanation is the output of `explain` for one code.
type explanation struct {
	Code       string            `json:"code"`
	Scope      record.Scope      `json:"scope"`
	Severities []record.Severity `json:"severities"` // in ascending order
	Meaning    string            `json:"meaning"`
	Effect     string            `json:"effect"`
	Remedy     string            `json:"remedy"`
	Flags      []string          `json:"flags,omitempty"`

	severity string // the severity, with its thresholds
}

func explanationOf(k *warning.Kind) explanation {
	e := explanation{
		Code: k.Code, Scope: k.Scope, Severities: []record.Severity{k.Severity}, Meaning: k.Meaning, Effect: k.Effect, Remedy: k.Remedy,
		Flags: remedyFlags[k], severity: string(k.Severity),
	}
	raise := func(to record.Severity, from float64) {
		if from > 0 {
			e.Severities = append(e.Severities, to)
			e.severity += fmt.Sprintf("; %s if `%s` is at least %g", to, k.Grade.By, from)
		}
	}
	raise(record.SeverityCaution, k.Grade.Caution)
	raise(record.SeverityInvalid, k.Grade.Invalid)
	return e
}

// fields are the labelled paragraphs of the explanation.
func (e explanation) fields() [][2]string {
	remedy := e.Remedy
	if len(e.Flags) > 0 {
		remedy += " See `run " + strings.Join(e.Flags, "` and `") + "`."
	}
	return [][2]string{{"Severity", e.severity}, {"Scope", string(e.Scope)}, {"Meaning", e.Meaning}, {"Effect", e.Effect}, {"Remedy", remedy}}
}

func (a *app) explainCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "explain [CODE]",
		Short: "Explain a warning: its meaning, its effect on the result, and the remedy",
		Long: `Explain a warning code, or list all codes.

A warning ends with its severity and code, such as [note: cpu-steal]. The severities are:

  invalid  do not use the affected numbers
  caution  the numbers may be distorted
  note     the effect is small, or the warning only informs`,
		Example: "  benchctl explain cpu-steal",
		Args:    cobra.MaximumNArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return a.listWarnings(asJSON)
			}
			return a.explain(args[0], asJSON)
		},
	}
	jsonFlag(cmd, &asJSON)
	return cmd
}

func (a *app) explain(code string, asJSON bool) error {
	kind := warning.Lookup(code)
	if kind == nil {
		return usagef("unknown warning code %.80q%s: `benchctl explain` lists the codes", code, spelling.Meant(code, warning.Codes()))
	}
	e := explanationOf(kind)
	if asJSON {
		return json.NewEncoder(a.json).Encode(e)
	}
	fmt.Fprintf(a.stdout, "%s\n\n", e.Code)
	for _, field := range e.fields() {
		fmt.Fprintf(a.stdout, "%-9s %s\n", field[0]+":", field[1])
	}
	return nil
}

func (a *app) listWarnings(asJSON bool) error {
	var all []explanation
	t := report.Table{Columns: []report.Column{{Name: "code"}, {Name: "scope"}, {Name: "severity"}}}
	for _, code := range warning.Codes() {
		e := explanationOf(warning.Lookup(code))
		var severities []string
		for _, s := range e.Severities {
			severities = append(severities, string(s))
		}
		all, t.Rows = append(all, e), append(t.Rows, []string{code, string(e.Scope), strings.Join(severities, ", ")})
	}
	if asJSON {
		return json.NewEncoder(a.json).Encode(all)
	}
	return t.Write(a.stdout)
}

func warningCodes(_ *cobra.Command, _ []string, begun string) ([]string, cobra.ShellCompDirective) {
	return withPrefix(warning.Codes(), begun), cobra.ShellCompDirectiveNoFileComp
}
