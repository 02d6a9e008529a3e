package bisect

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/app/revision"
	"github.com/benchctl/benchctl/internal/execute/executor"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// failuresToSkip is the number of failed runs after which a revision without any result is given up.
const failuresToSkip = 2

func (s *search) build(ctx context.Context, i int) error {
	s.status("building " + s.revisions[i].Short)
	binary, err := s.source.Binary(ctx, i)
	if err != nil {
		return err
	}
	s.binaries[i] = binary
	if !binary.Cached {
		s.progress("%s: built in %s", s.revisions[i].Short, format.Duration(binary.Took))
	}
	return nil
}

func (s *search) buildEnd(ctx context.Context, i int) error {
	err := s.build(ctx, i)
	if failed, ok := errors.AsType[*revision.BuildError](err); ok {
		return fmt.Errorf("%s does not build: %w; see %s%s", s.describe(i), failed.Err, failed.Log, tail(failed.Log))
	}
	return err
}

// tail returns the last lines of a log, each after a line break.
func tail(path string) (text string) {
	const maxLines, maxBytes = 8, 4096
	f, err := os.Open(path)
	if err != nil {
		return "" // the message names the file
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return ""
	}
	end := make([]byte, min(info.Size(), maxBytes))
	n, _ := f.ReadAt(end, info.Size()-int64(len(end)))
	lines := strings.FieldsFunc(string(end[:n]), func(r rune) bool { return r == '\n' || r == '\r' })
	for _, line := range lines[max(0, len(lines)-maxLines):] {
		text += "\n  " + line
	}
	return text
}

// buildCandidate builds a revision between the ends, and reports whether it is worth measuring.
func (s *search) buildCandidate(ctx context.Context, t *track, i int) (distinct bool, err error) {
	if _, built := s.binaries[i]; built {
		return true, nil
	}
	err = s.build(ctx, i)
	if failed, ok := errors.AsType[*revision.BuildError](err); ok {
		s.skip(t, i, culprit.DoesNotBuild, fmt.Sprintf("does not build: %v; see %s", failed.Err, failed.Log))
		return false, nil
	} else if err != nil {
		return false, err
	}
	for other := range s.revisions {
		if binary, built := s.binaries[other]; built && other != i && binary.SHA256 == s.binaries[i].SHA256 {
			t.Identical(i, other)
			s.progress("%s: same binary as %s%s", s.revisions[i].Short, s.revisions[other].Short, s.remaining(t))
			return false, nil
		}
	}
	return true, nil
}

func (s *search) skip(t *track, i int, why culprit.Reason, cause string) {
	t.Skip(i, why)
	s.skipped[i] = cause
	s.progress("%s: skipped: %s", s.revisions[i].Short, cause)
}

// perform records a step, or skips the revision that cannot be measured. It does neither for an
// archived step that was interrupted or ended the bisection with an error, which is thus repeated.
func (s *search) perform(ctx context.Context, t *track, next culprit.Step) error {
	m, err := s.obtain(ctx, next)
	if rejected, ok := errors.AsType[*rejection](err); ok && !s.isEnd(next.Revision) {
		if err := s.measurer.check(ctx, s.stepOf("control", 1, next.Against[0], s.last)); err != nil {
			return err
		}
		s.skip(t, next.Revision, culprit.NotMeasured, "cannot be deployed: "+firstLine(rejected.Error()))
		return nil
	} else if err != nil {
		return err
	}
	sides := positions(next)
	v := m.valuesOf(t.part, t.name, len(sides))
	failing := v.worst()
	// Slow runs are the ones that lack a percentile, so the remaining runs are biased. The ends must
	// have it in every run. Between them, one exception costs only its round.
	switch i := v.lacking(); {
	case i < 0:
	case next.Kind == culprit.Ends && len(s.judged()) > 1:
		s.addEvidence(m, sides)
		s.giveUp(t, v.sides[i].cause)
		return nil
	case next.Kind == culprit.Ends, !s.isEnd(sides[i]) && v.sides[i].runs >= failuresToSkip:
		failing = i
		v.rounds = nil
	}
	switch {
	case len(v.rounds) > 0:
		s.record(t, next, m, v)
		s.report(t, next, m)
		return nil
	case failing >= 0 && !s.isEnd(sides[failing]) && v.sides[failing].runs >= min(failuresToSkip, next.Rounds):
		healthy, err := s.control(ctx, t, m)
		if healthy {
			s.skip(t, sides[failing], culprit.NotMeasured, v.sides[failing].cause)
		}
		return err
	}
	return s.unusable(ctx, m, v, sides, failing)
}

// unusable returns the error for a step without a usable round, or nil if the step was replayed.
func (s *search) unusable(ctx context.Context, m *measurement, v values, sides []int, failing int) error {
	if failing >= 0 && [2]int(sides) == s.ends() { // failed operations may be why there is no value
		if err := s.checkOtherResults(ctx, withRuns(s.evidence[s.ends()], m)); err != nil {
			return err
		}
	}
	switch {
	case m.replayed:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	case failing < 0:
		return fmt.Errorf("experiment %d has no complete round", m.experiment)
	}
	text := fmt.Sprintf("cannot measure %s: %s", s.describe(sides[failing]), v.sides[failing].cause)
	if m.failure == nil && v.sides[failing].lacking {
		return usererr.With(usererr.LongerRuns, errors.New(text))
	}
	if m.failure == nil {
		return usererr.With(usererr.InspectRun, errors.New(text))
	}
	err := usererr.Errorf(m.failure, "%s", text)
	if cause := m.failure.Error(); strings.HasSuffix(text, firstLine(cause)) {
		err = fmt.Errorf("%s%w", strings.TrimSuffix(text, firstLine(cause)), m.failure) // with the node's log and the remedy
	}
	if len(usererr.HintOf(err)) > 0 || errors.Is(err, experiment.ErrViolated) {
		return err
	}
	return usererr.With(usererr.WorkingEnd, err)
}

// control reports whether the ends could still be measured directly after a revision's runs had
// failed. If they could not, the environment is to blame.
func (s *search) control(ctx context.Context, t *track, failed *measurement) (healthy bool, err error) {
	planned := s.stepOf(fmt.Sprintf("control of experiment %d", failed.experiment), 1, 0, s.last)
	obtain := s.measure
	if failed.replayed {
		obtain = s.replay
	}
	m, err := obtain(ctx, planned)
	if m == nil || err != nil {
		return false, err
	}
	v := m.valuesOf(t.part, t.name, 2)
	if len(v.rounds) > 0 {
		return true, nil
	}
	return false, s.unusable(ctx, m, v, []int{0, s.last}, v.worst())
}

// failureWatcher stops a step once a revision has only failed, because each further attempt may
// wait for a timeout.
type failureWatcher struct {
	executor.Observer
	stop func()

	mu       sync.Mutex
	failed   map[string]int // by setup
	complete map[string]bool
}

var _ executor.RoundObserver = (*failureWatcher)(nil)

func (w *failureWatcher) RoundStarted(runs []experiment.PlannedRun) {
	if o, ok := w.Observer.(executor.RoundObserver); ok {
		o.RoundStarted(runs)
		return
	}
	for _, run := range runs {
		w.RunStarted(run)
	}
}

func (w *failureWatcher) RunEnded(run experiment.PlannedRun, id int64, state record.State, took time.Duration, failure error) {
	w.Observer.RunEnded(run, id, state, took, failure)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch state {
	case record.Complete:
		w.complete[run.Setup] = true
	case record.Failed:
		w.failed[run.Setup]++
		if w.failed[run.Setup] >= failuresToSkip && !w.complete[run.Setup] {
			w.stop()
		}
	}
}
