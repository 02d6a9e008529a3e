package workload

import (
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// withSizing adds the phases of a sizing run to a load, if its parameters ask for them.
func (d *Definition) withSizing(l *load.Load, params map[string]string) (*load.Load, error) {
	text, sized := params[ramp.Param]
	if !sized {
		return l, nil
	}
	multiples, err := ramp.Parse(text)
	if err == nil {
		l, err = expand(l, multiples, params[ramp.MethodParam])
	}
	if err != nil {
		return nil, d.errorf(place{Line: 1, Column: 1}, "workload %s cannot be sized: %v", d.Ref(), err)
	}
	return l, nil
}

func expand(l *load.Load, multiples []float64, method string) (*load.Load, error) {
	if method == "" {
		return ramp.Expand(l, multiples)
	}
	m, err := ramp.ParseMethod(method)
	if err != nil {
		return nil, err
	}
	return m.Expand(l, multiples)
}
