package workload

import (
	"cmp"
	"fmt"
	"strconv"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// Defaults for absent fields. The skew is YCSB's (Cooper et al., "Benchmarking Cloud
// Serving Systems with YCSB", SoCC 2010), and the hotspot follows the 80/20 rule.
const (
	defaultSkew    = 0.99
	defaultHotKeys = 20.0
	defaultHotOps  = 80.0
	defaultFanOut  = 10
)

var keyFields = []fieldType{
	{"space", ParamString, UnitNone}, {"choose", ParamString, UnitNone}, {"count", ParamInt, UnitNone},
	{"skew", ParamFloat, UnitNone}, {"hot-keys", ParamFloat, UnitPercent}, {"hot-ops", ParamFloat, UnitPercent},
	{"depth", ParamInt, UnitNone}, {"fan-out", ParamInt, UnitNone}, {"length", ParamInt, UnitBytes}, {"total-size", ParamInt, UnitBytes},
}

func (r *reading) readKeys(e yamlfile.Entry) fields {
	keys := r.scalars(e.Value, "keys", keyFields)
	if !keys["space"].given {
		r.Report(e.At, "`keys` needs `space`: thread (each thread has its own keys) or shared (all use the same keys)")
		keys["space"] = r.unreadField(e.At)
	}
	return keys
}

// validKeys binds keys that are declared in the section at `whole`. If their space is
// unknown, it returns keys that suit every phase.
func (b *binder) validKeys(fs fields, whole place) load.Keys {
	k := b.bindKeys(fs)
	if b.invalid(fs["space"]) {
		b.partial = true
		return load.Keys{Space: load.SpaceShared, Choose: load.ChooseSequential, Count: int(load.Limits.Count.Max)}
	}
	if k.Breach() == nil && !b.anyInvalid(fs) {
		return k
	}
	var unknown []string
	if b.invalid(fs["choose"]) {
		unknown = []string{"skew", "hot-keys", "hot-ops"}
	}
	if k.Space == load.SpaceShared && (b.invalid(fs["count"]) || k.Count == 0) {
		if !fs["count"].given {
			b.report(whole, fs, load.Keys{Space: k.Space, Choose: load.ChooseSequential}.Breach())
		}
		k.Count = int(load.Limits.Count.Max) // suits every phase
	}
	for _, broken := range b.violations(fs, unknown, func(valid fields) *load.Breach {
		reduced := b.bindKeys(valid)
		reduced.Space = k.Space
		if k.Space == load.SpaceShared {
			reduced.Count = k.Count
		}
		return reduced.Breach()
	}) {
		b.report(whole, fs, broken)
	}
	return k
}

func (b *binder) bindKeys(fs fields) load.Keys {
	k := load.Keys{
		Space:   bindWord(b, fs, "space", load.Spaces),
		Choose:  cmp.Or(bindWord(b, fs, "choose", load.Choices), load.ChooseSequential),
		Count:   int(b.integer(fs, "count", load.Limits.Count)),
		Skew:    b.number(fs, "skew", load.Limits.Skew),
		HotKeys: b.number(fs, "hot-keys", load.Limits.HotShare),
		HotOps:  b.number(fs, "hot-ops", load.Limits.HotShare),
		Depth:   int(b.integer(fs, "depth", load.Limits.Depth)),
		FanOut:  int(b.integer(fs, "fan-out", load.Limits.FanOut)),
		Length:  int(b.integer(fs, "length", load.Span[int64]{Max: load.MaxKeyLength})),
	}
	if k.Choose.Ranked() {
		k.Skew = cmp.Or(k.Skew, defaultSkew)
	}
	if k.Choose == load.ChooseHotspot {
		k.HotKeys = cmp.Or(k.HotKeys, defaultHotKeys)
		k.HotOps = cmp.Or(k.HotOps, defaultHotOps)
	}
	switch {
	case k.Depth > 0:
		k.FanOut = cmp.Or(k.FanOut, defaultFanOut)
	case fs["depth"].given: // so that a sweep over depth can begin with 0
		k.FanOut = 0
	}
	return k
}

// canonicalKeys holds later additions to the canonical form, which are omitted when
// unused.
type canonicalKeys struct {
	Skew    string `json:"skew,omitempty"`
	HotKeys string `json:"hot_keys,omitempty"`
	HotOps  string `json:"hot_ops,omitempty"`
	Depth   string `json:"depth,omitempty"`
	FanOut  string `json:"fan_out,omitempty"`
	Length  string `json:"length,omitempty"`
	Total   string `json:"total_size,omitempty"`
}

func (fs fields) canonicalKeys() canonicalKeys {
	var skew, hotKeys, hotOps string
	switch choice := load.Choice(fs["choose"].text); {
	case choice.Ranked():
		skew = fmt.Sprint(defaultSkew)
	case choice == load.ChooseHotspot:
		hotKeys, hotOps = fmt.Sprint(defaultHotKeys), fmt.Sprint(defaultHotOps)
	}
	form := canonicalKeys{
		Skew:    fs.text("skew", skew),
		HotKeys: fs.text("hot-keys", hotKeys),
		HotOps:  fs.text("hot-ops", hotOps),
		Length:  fs.used("length", "0"),
		Total:   fs.text("total-size", ""),
	}
	form.Depth = fs.used("depth", "0")
	if form.Depth != "" {
		form.FanOut = fs.text("fan-out", strconv.Itoa(defaultFanOut))
	}
	return form
}
