package workload

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
)

// The search of [Definition.LongerFault] lengthens a phase in steps, and leaves time for the recovery.
const (
	phaseStep     = 5 * time.Second
	maxSteps      = 1000
	afterRecovery = 10 * time.Second
)

// LongerFault returns the parameters to change so that a fault, such as kill:leader, lasts for a given
// time and still ends within its phase. It returns nil if no parameters achieve that.
func (d *Definition) LongerFault(params map[string]string, phase, fault string, lasts time.Duration) map[string]string {
	i := slices.IndexFunc(d.phases, func(p phaseDefinition) bool { return p.name == phase })
	if i < 0 {
		return nil
	}
	changed := map[string]string{}
	action, _, _ := strings.Cut(fault, ":")
	for _, f := range d.phases[i].faults {
		if name, isParam := f.fields["for"].param(); isParam && f.fields["do"].text == action {
			changed[name] = lasts.String()
		}
	}
	added := strings.Fields(params[ParamFaults])
	for j, word := range added {
		if strings.HasPrefix(word, fault+"@") || strings.HasPrefix(word, fault+"/") {
			start, _, _ := strings.Cut(word, "+")
			added[j] = start + "+" + lasts.String()
			changed[ParamFaults] = strings.Join(added, " ")
		}
	}
	if len(changed) == 0 {
		return nil
	}
	length, adjustable := d.phases[i].fields["for"].param()
	for step := range maxSteps {
		tried := map[string]string{}
		maps.Copy(tried, params)
		maps.Copy(tried, changed)
		if d.outlastsFaults(tried, phase) {
			return changed
		}
		if !adjustable {
			break
		}
		changed[length] = (lasts + time.Duration(step+1)*phaseStep).String()
	}
	return nil
}

// outlastsFaults reports whether some parameters are valid, and leave a phase time to recover from its faults.
func (d *Definition) outlastsFaults(params map[string]string, phase string) bool {
	l, _, err := d.Bind(params)
	return err == nil && !slices.ContainsFunc(l.Phases, func(p load.Phase) bool {
		late := func(f load.PlannedFault) bool { return max(f.At, f.Every)+f.For+afterRecovery > p.For+p.UntilRecovered }
		return p.Name == phase && slices.ContainsFunc(p.Faults, late)
	})
}
