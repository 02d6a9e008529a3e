package executor

import (
	"cmp"
	"errors"
	"fmt"
	"strings"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Verdict archives a verification result. A violation fails the run, because a store that
// violates its guarantees cannot be compared fairly.
func (s *sink) Verdict(phase int, v record.Verdict) error {
	v.Phase = s.stages[phase].Name
	switch v.Result {
	case record.Violated:
		err := s.contact.confirm()
		if err != nil { // the store may have lost its nodes with their hosts
			return err
		}
		if s.evicted() {
			v.Result = record.Undecided
			v.Detail = "the servers evicted keys, which may explain this: " + v.Detail
			break
		}
		s.violations = append(s.violations, usererr.Errorf(experiment.ErrViolated, "%s, phase %s: %s violated: %s", s.run, v.Phase, v.Property, v.Detail))
		s.storeFailures.addViolation(s.violations[0])
	case record.Undecided:
		if couldNotCheck(v) {
			w := warning.Unverified.New(warning.Phase(v.Phase), warning.String("property", v.Property), warning.Detail(v.Detail))
			s.warn(w)
			s.unverified = append(s.unverified, errors.New(warning.Named(s.run.String(), w).Text))
			break
		}
		s.warn(warning.VerificationUndecided.New(warning.Phase(v.Phase), warning.String("property", v.Property), warning.Detail(v.Detail)))
	}
	return s.writer.Verdict(v)
}

// couldNotCheck reports whether an undecided verification checked nothing, or could not read the store. The
// plugins of all releases give the reason only as text.
func couldNotCheck(v record.Verdict) bool {
	if v.Checked == 0 {
		return !strings.Contains(v.Detail, "no checkable operation") // there was nothing to check
	}
	return strings.Contains(v.Detail, " could not be read: ") || strings.Contains(v.Detail, "not all sessions could be synced")
}

// failure returns the error, if any, that fails a run whose load ran to completion.
func (s *sink) failure() error {
	if len(s.violations) > 0 {
		return s.several(s.violations, "other violation")
	}
	empty := s.several(s.empty, "other phase")
	unverified := s.several(s.unverified, "other check")
	if empty != nil && unverified != nil {
		return fmt.Errorf("%w; %w", empty, unverified)
	}
	return cmp.Or(empty, unverified)
}

// several returns the first error with a count of the others.
func (s *sink) several(errs []error, other string) error {
	if len(errs) < 2 {
		return errors.Join(errs...)
	}
	return fmt.Errorf("%w; and %s: `benchctl show %d` lists them all", errs[0], format.Count(len(errs)-1, other), s.writer.ID())
}
