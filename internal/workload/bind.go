package workload

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// binder builds a load from a definition and collects the errors.
type binder struct {
	definition *Definition
	values     map[string]string // parameter values, by name
	errs       []*Error
	failed     map[place]bool // the positions that have an error, also from parsing
	partial    bool           // the load has a stand-in for invalid keys or a mix, or lacks a phase
}

// err returns the first error.
func (b *binder) err() error {
	if len(b.errs) == 0 {
		return nil
	}
	return b.errs[0]
}

func (b *binder) load() *load.Load {
	d := b.definition
	l := &load.Load{Name: d.Name, Version: d.Version}
	l.Values = b.bindValues(d.values, place{Line: 1, Column: 1})
	if d.keys != nil {
		l.Keys = b.validKeys(b.withCount(d.keys, l.Values), place{Line: 1, Column: 1})
	}
	l.Clients = int(b.integer(d.top, "clients", load.Limits.Watchers))
	l.LargeData = d.largeData
	l.SessionTimeout = b.duration(d.top, "session-timeout")
	if f := d.top["session-timeout"]; f.given && l.SessionTimeout <= 0 {
		b.fail(f.place, "%s: want a duration above 0, such as 18s", b.what("session-timeout", f))
	}
	b.groups(l)
	for _, p := range d.phases {
		if !b.included(p) {
			continue
		}
		phase := b.phase(p, l)
		if p.warmup && len(l.Groups) > 0 && len(phase.Groups) == 0 {
			continue // all groups of the phase are turned off, so there is nothing to warm up
		}
		if d.autoThreads && phase.Rate > 0 {
			l.Pool = defaultMaxThreads // deriveThreads lowers it
		}
		b.validatePhase(p, phase, l)
		if !b.turnedOff(p) {
			l.Phases = append(l.Phases, phase)
		}
	}
	measured := slices.IndexFunc(d.phases, func(p phaseDefinition) bool { return !p.warmup })
	if measured >= 0 && !slices.ContainsFunc(l.Phases, func(p load.Phase) bool { return !p.Warmup }) {
		b.keep(d.phases[measured].place, d.phases[measured].fields, &load.Breach{Field: "when", Problem: "`when` omits every measured phase"})
	}
	if len(l.Groups) > 0 {
		b.keep(d.groups[0].place, nil, l.GroupsBreach()) // validate again, now that the watchers are known
	}
	if len(b.failed) == 0 && len(l.Phases) > 0 {
		b.keep(d.phases[0].place, d.top, l.SessionsBreach())
	}
	return l
}

// keep records a validation error, unless it may be the consequence of an earlier error.
func (b *binder) keep(whole place, fs fields, broken *load.Breach) {
	if len(b.failed) == 0 && !b.partial {
		b.report(whole, fs, broken)
	}
}

// report records a validation error at the position of its field, or of the enclosing
// section if the field is absent.
func (b *binder) report(whole place, fs fields, broken *load.Breach) {
	if broken == nil {
		return
	}
	if f, ok := fs[broken.Field]; ok {
		whole = f.place
	}
	b.fail(whole, "%s", broken.Problem)
}

// violations returns the rules that the fields of a section violate. The function `first`
// returns only one, so each offending field is removed in turn. A rule that names a removed
// field, or one of the fields in `unknown`, cannot be judged.
func (b *binder) violations(fs fields, unknown []string, first func(fields) *load.Breach) (all []*load.Breach) {
	valid := maps.Clone(fs)
	for name, f := range fs {
		if b.invalid(f) {
			delete(valid, name)
			unknown = append(unknown, name)
		}
	}
	for broken := first(valid); broken != nil; broken = first(valid) {
		if !slices.ContainsFunc(unknown, func(name string) bool {
			return broken.Field == name || strings.Contains(broken.Problem, "`"+name) || name == "mix" && strings.Contains(broken.Problem, "the mix")
		}) {
			all = append(all, broken)
		}
		if !valid[broken.Field].given {
			break
		}
		delete(valid, broken.Field)
		unknown = append(unknown, broken.Field)
	}
	return all
}

// invalid reports whether a field has an error.
func (b *binder) invalid(f field) bool { return f.given && b.failed[f.place] }

// anyInvalid reports whether one of the fields has an error.
func (b *binder) anyInvalid(fs fields) bool {
	return len(b.failed) > 0 && slices.ContainsFunc(slices.Collect(maps.Values(fs)), b.invalid)
}

// fail records an error, unless its position already has one.
func (b *binder) fail(at place, format string, args ...any) {
	if !b.failed[at] {
		b.failed[at] = true
		b.errs = append(b.errs, yamlfile.Errorf(b.definition.file, at, format, args...))
	}
}

// value returns a field's value, resolving a parameter reference.
func (b *binder) value(f field) string {
	if name, ok := f.param(); ok {
		if param, setting, dotted := strings.Cut(name, "."); dotted {
			return b.definition.setting(param, b.values[param], setting)
		}
		return b.values[name]
	}
	return f.text
}

// what returns a field's name for error messages, together with the parameter that
// supplied its value.
func (b *binder) what(name string, f field) string {
	param, ok := f.param()
	if !ok {
		return name
	}
	return fmt.Sprintf("%s (parameter %s)", name, param)
}

// The methods below return a field's value, or zero if it is absent.

func (b *binder) integer(fs fields, name string, s load.Span[int64]) int64 {
	f := fs[name]
	if !f.given {
		return 0
	}
	n, ok := input.Int64(f.unit.plain(b.value(f)))
	if !ok {
		b.fail(f.place, "%s: %q is not an integer", b.what(name, f), b.value(f))
	} else if problem := s.Refuse(n); problem != "" {
		b.fail(f.place, "%s: %s", b.what(name, f), problem)
	}
	return n
}

func (b *binder) number(fs fields, name string, s load.Span[float64]) float64 {
	f := fs[name]
	if !f.given {
		return 0
	}
	x, err := strconv.ParseFloat(f.unit.plain(b.value(f)), 64)
	if err != nil {
		b.fail(f.place, "%s: %q is not a number", b.what(name, f), b.value(f))
	} else if problem := s.Refuse(x); problem != "" {
		b.fail(f.place, "%s: %s", b.what(name, f), problem)
	}
	return x
}

func (b *binder) duration(fs fields, name string) time.Duration {
	f := fs[name]
	if !f.given {
		return 0
	}
	d, err := input.Duration(b.value(f))
	if err != nil {
		b.fail(f.place, "%s: %q is not a duration such as 500ms, 10s or 2m", b.what(name, f), b.value(f))
	}
	return b.limited(name, f, d)
}

// limited returns the duration of a field, and fails if it exceeds the limit.
func (b *binder) limited(name string, f field, d time.Duration) time.Duration {
	if err := limits.Duration.Check(int64(d)); err != nil {
		b.fail(f.place, "%s: %v", b.what(name, f), err)
	}
	return d
}

func bindWord[T ~string](b *binder, fs fields, name string, allowed load.Words[T]) T {
	f := fs[name]
	if !f.given {
		return ""
	}
	word := T(b.value(f))
	if !slices.Contains(allowed, word) {
		b.fail(f.place, "%s: %q is not one of %s", b.what(name, f), word, allowed)
	}
	return word
}

// weight parses a non-negative weight for a random choice.
func (b *binder) weight(of string, f field) float64 {
	name := "the weight of " + of
	x, err := strconv.ParseFloat(b.value(f), 64)
	if err != nil || math.IsNaN(x) || math.IsInf(x, 0) {
		b.fail(f.place, "%s: %q is not a number", b.what(name, f), b.value(f))
	} else if x < 0 {
		b.fail(f.place, "%s: %g is negative", b.what(name, f), x)
	}
	return x
}
