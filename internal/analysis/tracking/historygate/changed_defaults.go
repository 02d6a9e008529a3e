package historygate

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/format"
)

// changedDefaults says why a newer experiment has other defaults than that of a run, and how to measure as before.
// It returns empty clauses if the defaults are the same. All series of the run's experiment get the same flags.
func (h *History) changedDefaults(last *comparison.ComparedRun, newer record.Invocation) (reason, pin string) {
	earlier := h.earlierChoice(last, newer)
	var reasons, flags []string
	if !maps.Equal(earlier, newer.FairChoice) {
		reasons = append(reasons, describeChoice(newer.FairChoice))
		reads := earlier[record.ReadsSetting]
		delete(earlier, record.ReadsSetting)
		flags = append(flags, nextcommand.OnlySettings(reads, earlier))
	}
	if newer.RepeatsByDefault && !last.Invocation.RepeatsByDefault {
		reasons = append(reasons, "repeats a comparison until it is decided")
		flags = append(flags, nextcommand.OneRepeat)
	}
	if len(flags) == 0 {
		return "", ""
	}
	return "benchctl now " + strings.Join(reasons, " and "), "add `" + strings.Join(flags, " ") + "`" + andWorkload(last)
}

func describeChoice(choice map[string]string) string {
	if len(choice) == 0 {
		return "chooses no fair settings"
	}
	return "chooses fair settings (" + format.Pairs(choice) + ")"
}

// earlierChoice returns the fair settings of a run's experiment. An old plan does not record them, so those of a newer
// experiment count too if the earlier runs had them.
func (h *History) earlierChoice(last *comparison.ComparedRun, newer record.Invocation) map[string]string {
	choice := map[string]string{}
	maps.Copy(choice, last.Invocation.FairChoice)
	for name, value := range newer.FairChoice {
		store, option, _ := strings.Cut(name, ".")
		hadOption := func(r *comparison.ComparedRun) bool {
			return r.Experiment == last.Experiment && r.Store == store && r.Setup != nil && r.Setup.Option(option) == value
		}
		if name == record.ReadsSetting && string(last.Setup.Reads) == value || slices.ContainsFunc(h.selected, hadOption) {
			choice[name] = value
		}
	}
	return choice
}
