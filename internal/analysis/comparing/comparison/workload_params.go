package comparison

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Param describes a workload parameter.
type Param struct {
	Help string
	Unit workload.Unit
}

// OnScale returns the number that a value of a key stands for, if the key is a parameter
// with a scale. The values of such a parameter can mix names and numbers.
func (w *Workload) OnScale(key, value string) (float64, bool) {
	name, isParam := strings.CutPrefix(key, selection.ParamPrefix)
	if !isParam || w.Definition == nil || w.Definition.ParamScale(name) == "" {
		return 0, false
	}
	return w.Definition.ParamNumber(name, value)
}

// Order is like [selection.Order], but orders the values of a parameter by its scale. In a chart or a report,
// the order in which the user listed stores, versions and labels comes first.
func (w *Workload) Order(keys, a, b []string) int {
	return w.OrderAs(storename.SidesOf(w.Runs), keys, a, b)
}

// OrderAs is like [Workload.Order], but values that the user typed keep the order in `typed`.
func (w *Workload) OrderAs(typed storename.Sides, keys, a, b []string) int {
	for i, key := range keys {
		if a[i] == b[i] {
			continue
		}
		x, _ := w.OnScale(key, a[i])
		y, _ := w.OnScale(key, b[i])
		if order := cmp.Or(typed.Compare(key, a[i], b[i]), cmp.Compare(x, y), selection.Order(keys[i:i+1], a[i:], b[i:])); order != 0 {
			return order
		}
	}
	return 0
}

// SetsOfferedLoad reports whether a key is a parameter whose values in the workload's runs
// offer different loads. Series that differ in it are points of a curve, not competitors.
func (w *Workload) SetsOfferedLoad(key string) bool {
	name, isParam := strings.CutPrefix(key, selection.ParamPrefix)
	if !isParam || w.Definition == nil {
		return false
	}
	var loads [][]float64
	for _, value := range selection.ValuesOf(w.Runs, key) {
		params := map[string]string{}
		maps.Copy(params, w.Runs[0].Params)
		params[name] = value
		if bound, _, err := w.Definition.Bind(params); err == nil {
			loads = append(loads, offeredLoad(bound))
		}
	}
	return len(slices.CompactFunc(loads, slices.Equal)) > 1
}

// offeredLoad lists the numbers that fix a load regardless of the store's speed: its live
// clients, and the rates of its measured open loops.
func offeredLoad(l *load.Load) []float64 {
	numbers := []float64{float64(l.LiveClients())}
	for _, phase := range l.Phases {
		for _, own := range phase.Each() {
			if !own.Warmup && !own.Searches() && own.Rate > 0 {
				numbers = append(numbers, own.Rate, own.RateTo)
			}
		}
	}
	return numbers
}
