// Package imported matches the results of other tools with each other and with workloads: their phases and
// operations, the spellings of their numbers, and the setting "none". A history thereby continues across imports.
package imported

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
)

// CompletePhases renames each summary of a run that has only one name, which serves as its phase and its
// operation, to the phase and operation that it has in the workload. It returns why it could not, by index.
func CompletePhases(w record.Workload, params map[string]string, summaries []record.Summary) map[int]error {
	problems := map[int]error{}
	for i := range summaries {
		s := &summaries[i]
		if s.Warmup || s.Op != s.Phase && !strings.HasSuffix(s.Op, "/"+s.Phase) {
			continue
		}
		p, err := layoutOf(w, params).find(s, summaries)
		if err != nil {
			problems[i] = err
			continue
		}
		s.Phase, s.Op = p.phase, p.summaryOp()
	}
	return problems
}

// part is an operation of a measured phase.
type part struct{ phase, group, op string }

// summaryOp returns the operation as an imported summary names it.
func (p part) summaryOp() string { return strings.TrimPrefix(p.group+"/"+p.op, "/") }

// layout holds the results that benchctl's own runs of a workload have.
type layout struct {
	parts []part
	err   error
}

var layouts memo.Table[string, layout] // by hash and parameters

func layoutOf(w record.Workload, params map[string]string) layout {
	d, err := workload.ParseArchived(w.Name, w.Source, w.SHA256)
	if err != nil {
		return layout{err: err}
	}
	params = maps.Clone(params)
	maps.DeleteFunc(params, func(name, _ string) bool { return !d.Takes(name) })
	return layouts.Get(fmt.Sprint(w.SHA256, params), func() layout {
		l, _, err := d.Bind(params)
		if err != nil { // another tool may spell a value in its own way
			l, _, err = d.Bind(nil)
		}
		if err != nil {
			return layout{err: err}
		}
		return layout{parts: partsOf(l)}
	})
}

func partsOf(l *load.Load) (parts []part) {
	for _, phase := range l.Phases {
		if phase.Warmup {
			continue
		}
		for i, of := range phase.Each() {
			group := ""
			if len(phase.Groups) > 0 {
				group = phase.Groups[i].Name
			}
			for _, op := range opsOf(of) {
				parts = append(parts, part{phase.Name, group, op.String()})
			}
		}
	}
	return parts
}

// followedBy lists the operations that a recipe measures in addition to the one in the mix.
var followedBy = map[sample.Op]sample.Op{
	sample.OpLock:         sample.OpUnlock,
	sample.OpBarrierEnter: sample.OpBarrierLeave,
	sample.OpOpenSession:  sample.OpCloseSession,
	sample.OpRegister:     sample.OpCloseSession,
}

func opsOf(phase load.Phase) (ops []sample.Op) {
	for _, share := range phase.Mix {
		ops = append(ops, share.Op)
		if next, has := followedBy[share.Op]; has {
			ops = append(ops, next)
		}
	}
	if phase.Watchers > 0 {
		ops = append(ops, sample.OpWatch)
	}
	return ops
}

// find returns the part that a summary with only one name stands for. `all` holds the summaries of its run.
func (l layout) find(s *record.Summary, all []record.Summary) (part, error) {
	group := strings.TrimSuffix(strings.TrimSuffix(s.Op, s.Phase), "/")
	written := part{s.Phase, group, s.Phase}
	if slices.Contains(l.parts, written) {
		return written, nil
	}
	matches := moreslices.Filter(l.parts, func(p part) bool { return p.group == group && (p.op == s.Phase || p.phase == s.Phase) })
	taken := func(other record.Summary) bool {
		return other.Phase == matches[0].phase && (other.Op == matches[0].summaryOp() || other.Warmup)
	}
	switch {
	case l.err != nil:
		return part{}, fmt.Errorf("the workload's phases are unknown: %w", l.err)
	case len(matches) == 0:
		return part{}, fmt.Errorf("the workload measures only %s", describeParts(l.parts))
	case len(matches) > 1:
		return part{}, fmt.Errorf("it could be any of %s", describeParts(matches))
	case slices.ContainsFunc(all, taken):
		return part{}, fmt.Errorf("another row of its run already has %s", describeParts(matches))
	}
	return matches[0], nil
}

func describeParts(parts []part) string {
	var names []string
	for _, p := range parts {
		names = append(names, p.op+format.If(p.group != "", " of client_group "+p.group)+" in phase "+p.phase)
	}
	return format.JoinFew(names, ", ")
}
