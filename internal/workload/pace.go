package workload

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
)

const defaultTries = 10 // default number of steps in a rate search

var boundPattern = regexp.MustCompile(`^([a-z0-9]+)\s*<\s*(\S.*)$`)

// parseBound parses a latency target such as "p99 < 10ms".
func parseBound(text string) (*load.Bound, error) {
	parts := boundPattern.FindStringSubmatch(text)
	if parts == nil {
		return nil, fmt.Errorf("invalid latency target %q: want a form such as p99 < 10ms", text)
	}
	of := load.Statistic(parts[1])
	if !slices.Contains(load.Statistics, of) {
		return nil, fmt.Errorf("%q is not one of %s", of, load.Statistics)
	}
	below, err := input.Duration(parts[2])
	if err != nil || below <= 0 {
		return nil, fmt.Errorf("invalid duration %q: want a positive value such as 10ms", parts[2])
	}
	return &load.Bound{Of: of, Below: below}, nil
}

var paceFields = []fieldType{
	{"think", ParamDuration, UnitDuration},
	{"rate", ParamFloat, UnitRate}, {"rate-to", ParamFloat, UnitRate}, {"per", ParamString, UnitNone}, {"arrivals", ParamString, UnitNone},
	{"steps", ParamInt, UnitNone}, {"active", ParamInt, UnitNone}, {"active-to", ParamInt, UnitNone}, {"until", ParamString, UnitNone},
}

// readPace puts the latency target in "until" into canonical form.
func (r *reading) readPace(fs fields) {
	f := fs["until"]
	if !f.given {
		return
	}
	r.typedTargets = append(r.typedTargets, f)
	if _, ok := f.param(); ok {
		return
	}
	bound, err := parseBound(f.text)
	if err != nil {
		r.reject(f, "until: %v", err)
		return
	}
	f.text = bound.String()
	fs["until"] = f
}

func (b *binder) pace(fs fields, p *load.Phase) {
	p.Think = b.duration(fs, "think")
	if p.Think < 0 {
		b.fail(fs["think"].place, "%s: %v is negative", b.what("think", fs["think"]), p.Think)
	}
	p.Rate = b.number(fs, "rate", load.Limits.Rate)
	p.RateTo = b.number(fs, "rate-to", load.Limits.Rate)
	p.Per = bindWord(b, fs, "per", load.Pers)
	p.Arrivals = bindWord(b, fs, "arrivals", load.Processes)
	p.Steps = int(b.integer(fs, "steps", load.Limits.Steps))
	p.Active = int(b.integer(fs, "active", load.Limits.Active))
	p.ActiveTo = int(b.integer(fs, "active-to", load.Limits.Active))
	if p.Rate != 0 {
		p.Per = cmp.Or(p.Per, load.PerTotal)
		p.Arrivals = cmp.Or(p.Arrivals, load.ProcessConstant)
	}
	if f := fs["until"]; f.given {
		var err error
		if p.Until, err = parseBound(b.value(f)); err != nil {
			b.fail(f.place, "%s: %v", b.what("until", f), err)
		}
		p.Steps = cmp.Or(p.Steps, defaultTries)
	}
}

// canonicalPace holds later additions to the canonical form, which are omitted when
// unused.
type canonicalPace struct {
	Think    string `json:"think,omitempty"`
	Rate     string `json:"rate,omitempty"`
	RateTo   string `json:"rate_to,omitempty"`
	Per      string `json:"per,omitempty"`
	Arrivals string `json:"arrivals,omitempty"`
	Steps    string `json:"steps,omitempty"`
	Active   string `json:"active,omitempty"`
	ActiveTo string `json:"active_to,omitempty"`
	Until    string `json:"until,omitempty"`
}

func (fs fields) canonicalPace() canonicalPace {
	form := canonicalPace{
		Think:    fs.used("think", "0s"),
		Rate:     fs.text("rate", ""),
		RateTo:   fs.text("rate-to", ""),
		Steps:    fs.text("steps", ""),
		Active:   fs.text("active", ""),
		ActiveTo: fs.text("active-to", ""),
		Until:    fs.text("until", ""),
	}
	if form.Rate != "" {
		form.Per = fs.text("per", string(load.PerTotal))
		form.Arrivals = fs.text("arrivals", string(load.ProcessConstant))
	}
	if form.Until != "" {
		form.Steps = cmp.Or(form.Steps, strconv.Itoa(defaultTries))
	}
	return form
}
