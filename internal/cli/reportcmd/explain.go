package reportcmd

import (
	"encoding/json"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/view/tables"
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
	warning.ColdStore:             {"--warmup"},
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
	warning.StillImproving:        {"--warmup 2m"},
	warning.ThroughputRising:      {"--warmup 30s"},
	warning.WarmUpNotSteady:       {"--warmup auto:4s-5m"},
}

// Explanation is the output of `explain` for one code.
type Explanation struct {
	Code       string            `json:"code"`
	Scope      record.Scope      `json:"scope"`
	Severities []record.Severity `json:"severities"` // in ascending order
	Meaning    string            `json:"meaning"`
	Effect     string            `json:"effect"`
	Remedy     string            `json:"remedy"`
	Flags      []string          `json:"flags,omitempty"`

	severity string // the severity, with its thresholds
}

func explanationOf(k *warning.Kind) Explanation {
	e := Explanation{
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
func (e Explanation) fields() [][2]string {
	remedy := e.Remedy
	if len(e.Flags) > 0 {
		remedy += " See `run " + strings.Join(e.Flags, "` and `") + "`."
	}
	return [][2]string{{"Severity", e.severity}, {"Scope", string(e.Scope)}, {"Meaning", e.Meaning}, {"Effect", e.Effect}, {"Remedy", remedy}}
}

// Explain returns the command `benchctl explain`.
func Explain(a *cmdenv.App) *cobra.Command {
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
				return listWarnings(a, asJSON)
			}
			return explain(a, args[0], asJSON)
		},
	}
	cmdenv.JSONFlag(cmd, &asJSON)
	return cmd
}

func explain(a *cmdenv.App, code string, asJSON bool) error {
	kind := warning.Lookup(code)
	if kind == nil {
		return cmdenv.Usagef("unknown warning code %.80q%s: `benchctl explain` lists the codes", code, usererr.DidYouMean(code, warning.Codes()))
	}
	e := explanationOf(kind)
	if asJSON {
		return json.NewEncoder(a.JSON).Encode(e)
	}
	fmt.Fprintf(a.Stdout, "%s\n\n", e.Code)
	for _, field := range e.fields() {
		fmt.Fprintf(a.Stdout, "%-9s %s\n", field[0]+":", field[1])
	}
	return nil
}

func listWarnings(a *cmdenv.App, asJSON bool) error {
	var all []Explanation
	t := tables.Table{Columns: []tables.Column{{Name: "code"}, {Name: "scope"}, {Name: "severity"}}}
	for _, code := range warning.Codes() {
		e := explanationOf(warning.Lookup(code))
		var severities []string
		for _, s := range e.Severities {
			severities = append(severities, string(s))
		}
		all = append(all, e)
		t.Rows = append(t.Rows, []string{code, string(e.Scope), strings.Join(severities, ", ")})
	}
	if asJSON {
		return json.NewEncoder(a.JSON).Encode(all)
	}
	return t.Write(a.Stdout)
}
