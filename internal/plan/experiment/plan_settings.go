package experiment

import (
	"errors"
	"fmt"
	"slices"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

// workloadSettings reads the fields of a workload entry that override the experiment's
// settings.
func (r *reading) workloadSettings(w *Workload, fields map[string]yamlfile.Entry) {
	if e, ok := fields["threads"]; ok {
		w.Threads = list(r, e, r.upTo(limits.Threads))
	}
	if e, ok := fields["nodes"]; ok {
		w.Nodes = list(r, e, r.upTo(limits.Nodes))
	}
	r.Field(fields, "reads", func(e yamlfile.Entry) { w.Reads = list(r, e, r.consistency) })
	r.Field(fields, "repeat", func(e yamlfile.Entry) { w.Repeat = r.upTo(limits.Runs)(e) })
	r.Field(fields, "paired", func(e yamlfile.Entry) { w.Paired = new(r.Boolean(e)) })
	r.Field(fields, "raise", func(e yamlfile.Entry) { r.raise(w, e) })
	if e, ok := fields["fail_on"]; ok {
		if len(r.Setups) != 2 || r.Setups[0].Name == "" || r.Setups[1].Name == "" {
			r.Fail(e.At, "fail_on needs two named setups: the baseline, then the candidate")
		}
		if r.Gate == nil {
			r.Gate = &design.Gate{Baseline: r.Setups[0].Name, Candidate: r.Setups[1].Name, FailOn: map[string][]string{}}
		}
		ref := w.Definition.Ref()
		if r.Gate.FailOn[ref] != nil {
			r.Fail(e.At, "fail_on is set twice for %s: set it once, and it applies to all runs of the workload", ref)
		}
		r.Gate.FailOn[ref] = list(r, e, r.TextOf)
	}
}

func (w Workload) hasSettings() bool {
	return len(w.Threads) > 0 || len(w.Nodes) > 0 || len(w.Reads) > 0 || w.Repeat != 0 || w.Paired != nil
}

// of returns the spec with the overrides of one of its workloads applied.
func (s Spec) of(w Workload) Spec {
	if len(w.Threads) > 0 {
		s.Threads = w.Threads
		s.StatedThreads = true
	}
	if w.Repeat != 0 {
		s.Repeat = w.Repeat
	}
	if w.Paired != nil {
		s.Paired = *w.Paired
	}
	s.Setups = slices.Clone(s.Setups)
	for i := range s.Setups {
		if len(w.Nodes) > 0 {
			s.Setups[i].Nodes = w.Nodes
		}
		if len(w.Reads) > 0 {
			s.Setups[i].Reads = w.Reads
		}
	}
	return s
}

// checkWorkloads validates the settings that individual workloads override.
func (s Spec) checkWorkloads() error {
	for _, w := range s.Workloads {
		if !w.hasSettings() {
			continue
		}
		if err := s.checkWorkload(w); err != nil {
			return fmt.Errorf("workload %s: %w", w.Definition.Ref(), err)
		}
	}
	return nil
}

func (s Spec) checkWorkload(w Workload) error {
	if w.Repeat != 0 && s.UntilDecided > 0 {
		return errors.New("its own `repeat` cannot be combined with `until_decided`, which chooses the number of repeats")
	}
	own := s.of(w)
	if err := CheckRepeat(own.repeats()); err != nil {
		return err
	}
	return own.checkThreadsAndSetups()
}
