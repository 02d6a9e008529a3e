package workload

import (
	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/internal/values/sizing"
)

// withSizing adds the phases of a sizing run to a load, if its parameters ask for them.
func (d *Definition) withSizing(l *load.Load, params map[string]string) (*load.Load, error) {
	text, sized := params[sizing.Param]
	if !sized {
		return l, nil
	}
	multiples, err := sizing.Parse(text)
	if err == nil {
		l, err = expand(l, multiples, params[sizing.MethodParam])
	}
	if err != nil {
		return nil, d.errorf(place{Line: 1, Column: 1}, "workload %s cannot be sized: %v", d.Ref(), err)
	}
	return l, nil
}

func expand(l *load.Load, multiples []float64, method string) (*load.Load, error) {
	if method == "" {
		return sizing.Expand(l, multiples)
	}
	m, err := sizing.ParseMethod(method)
	if err != nil {
		return nil, err
	}
	return m.Expand(l, multiples)
}
