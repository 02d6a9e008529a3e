package exchange

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/load"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/phrase"
)

// part is an operation of a measured phase.
type part struct{ phase, group, op string }

// summaryOp returns the operation as an imported summary names it.
func (p part) summaryOp() string { return strings.TrimPrefix(p.group+"/"+p.op, "/") }

// measuredParts returns the results that benchctl's own runs of a run's workload have.
func (c *collector) measuredParts(r *importedRun) ([]part, error) {
	d := c.definitions[r.Load.SHA256]
	if d == nil {
		var err error
		d, err = workload.ParseArchived(r.Load.Name, r.Load.Source, r.Load.SHA256)
		if err != nil {
			return nil, err
		}
		c.definitions[r.Load.SHA256] = d
	}
	params := maps.Clone(r.Params)
	maps.DeleteFunc(params, func(name, _ string) bool { return !d.Takes(name) })
	key := fmt.Sprint(r.Load.SHA256, params)
	if c.parts[key] == nil {
		l, _, err := d.Bind(params)
		if err != nil { // another tool may spell a value in its own way
			l, _, err = d.Bind(nil)
		}
		if err != nil {
			return nil, err
		}
		c.parts[key] = partsOf(l)
	}
	return c.parts[key], nil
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

// completeParts gives a result that has only one name, which serves as its phase and its operation,
// the names that it has in the workload. It must be called after the UID is derived.
func (c *collector) completeParts(r *importedRun) {
	if r.Load.Version == 0 { // the workload is unknown
		return
	}
	r.Phases = nil
	listed := map[string]bool{}
	for i := range r.Summaries {
		s := &r.Summaries[i]
		if !s.Warmup && (s.Op == s.Phase || strings.HasSuffix(s.Op, "/"+s.Phase)) {
			c.completePart(r, s)
		}
		if !listed[s.Phase] {
			listed[s.Phase] = true
			r.Phases = append(r.Phases, record.Phase{Name: s.Phase, Warmup: s.Warmup})
		}
	}
}

func (c *collector) completePart(r *importedRun, s *record.Summary) {
	parts, err := c.measuredParts(r)
	group := strings.TrimSuffix(strings.TrimSuffix(s.Op, s.Phase), "/")
	if slices.Contains(parts, part{s.Phase, group, s.Phase}) {
		return
	}
	matches := slices.DeleteFunc(slices.Clone(parts), func(p part) bool { return p.group != group || p.op != s.Phase && p.phase != s.Phase })
	taken := func(other record.Summary) bool {
		return other.Phase == matches[0].phase && (other.Op == matches[0].summaryOp() || other.Warmup)
	}
	var why string
	switch {
	case err != nil:
		why = "the workload's phases are unknown: " + err.Error()
	case len(matches) == 0:
		why = "the workload measures only " + describeParts(parts)
	case len(matches) > 1:
		why = "it could be any of " + describeParts(matches)
	case slices.ContainsFunc(r.Summaries, taken):
		why = "another row of its run already has " + describeParts(matches)
	default:
		s.Phase, s.Op = matches[0].phase, matches[0].summaryOp()
		return
	}
	text := fmt.Sprintf("%s: %s will not be compared with measured runs of %s, because %s; give each row its phase and op", c.file, input.Quote(s.Op), r.Workload, why)
	if !c.once[text] {
		c.once[text] = true
		c.warn("results without a phase", "%s", text)
	}
}

func describeParts(parts []part) string {
	var names []string
	for _, p := range parts {
		names = append(names, p.op+phrase.If(p.group != "", " of client_group "+p.group)+" in phase "+p.phase)
	}
	return phrase.JoinFew(names, ", ")
}
