package bisect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/culprit"
	"github.com/benchctl/benchctl/internal/commands/revision"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// search builds and measures the revisions that a culprit.Search asks for.
type search struct {
	request   Request
	source    revision.Source
	measurer  measurer
	revisions []revision.Revision
	last      int // the bad end

	binaries    map[int]revision.Binary
	skipped     map[int]string // the causes
	notes       []string
	experiments []int64

	tracks   []*track // one for each result in the metric's scope
	followed *track   // nil until a result is chosen

	scope      []comparison.RunValues // the results that the metric names
	evidence   map[[2]int][]int64     // the runs for the gate, by the positions that they compare
	verdict    verdict
	redirected *track // the search for a result that the gate has rejected; may be nil
}

func newSearch(request Request, source revision.Source, m measurer) *search {
	revisions := source.Revisions()
	return &search{
		request: request, source: source, measurer: m, revisions: revisions, last: len(revisions) - 1,
		binaries: map[int]revision.Binary{}, skipped: map[int]string{}, notes: slices.Clone(source.Notes()),
		evidence: map[[2]int][]int64{},
	}
}

// run searches until there is an answer, or until ctx or the budget ends. Neither is an error here.
func (s *search) run(ctx context.Context) error {
	err := s.buildEnd(ctx, 0)
	if unlessStopped(ctx, err) != nil {
		return err
	}
	if s.request.Budget > 0 {
		var cancel func()
		ctx, cancel = context.WithTimeout(ctx, s.request.Budget)
		defer cancel()
	}
	if err == nil {
		err = s.buildEnd(ctx, s.last)
	}
	if s.endsIdentical() {
		return nil
	}
	if err == nil {
		err = s.followResults(ctx)
	}
	if unlessStopped(ctx, err) != nil && !errors.Is(err, errOtherResult) {
		return err
	}
	return s.applyGate(ctx)
}

// unlessStopped drops an error that the end of ctx explains.
func unlessStopped(ctx context.Context, err error) error {
	if ctx.Err() != nil && !errors.Is(err, archive.ErrArchive) {
		return nil
	}
	return err
}

func (s *search) endsIdentical() bool {
	bad, built := s.binaries[s.last]
	return built && bad.SHA256 == s.binaries[0].SHA256
}

func (s *search) isEnd(i int) bool { return i == 0 || i == s.last }

// describe names a revision in an error.
func (s *search) describe(i int) string {
	switch i {
	case 0:
		return "the good end " + s.revisions[i].Short
	case s.last:
		return "the bad end " + s.revisions[i].Short
	}
	return s.revisions[i].Short
}

func (s *search) progress(format string, args ...any) {
	if s.request.Progress != nil {
		s.request.Progress(fmt.Sprintf(format, args...))
	}
}

func (s *search) status(text string) {
	if s.request.Status != nil {
		s.request.Status(text)
	}
}

// note adds a note to the result, once.
func (s *search) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.notes, text) {
		s.notes = append(s.notes, text)
	}
}

func (s *search) build(ctx context.Context, i int) error {
	s.status("building " + s.revisions[i].Short)
	binary, err := s.source.Binary(ctx, i)
	if err != nil {
		return err
	}
	if s.binaries[i] = binary; !binary.Cached {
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
	const mostLines, mostBytes = 8, 4096
	f, err := os.Open(path)
	if err != nil {
		return "" // the message names the file
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return ""
	}
	end := make([]byte, min(info.Size(), mostBytes))
	n, _ := f.ReadAt(end, info.Size()-int64(len(end)))
	lines := strings.FieldsFunc(string(end[:n]), func(r rune) bool { return r == '\n' || r == '\r' })
	for _, line := range lines[max(0, len(lines)-mostLines):] {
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

// follow performs the steps of one result's search until that search ends.
func (s *search) follow(ctx context.Context, t *track) error {
	checked := false
	for next, ok := t.Next(); ok; next, ok = t.Next() {
		if next.Kind != culprit.Ends && !checked { // an improvement may not be worth locating
			checked = true
			if err := s.checkOtherResults(ctx, s.evidence[s.ends()]); err != nil {
				return err
			}
		}
		distinct, err := s.buildCandidate(ctx, t, next.Revision)
		if err == nil && distinct {
			err = s.perform(ctx, t, next)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func positions(next culprit.Step) []int { return append(slices.Clone(next.Against), next.Revision) }

func (s *search) stepOf(name string, rounds int, positions ...int) step {
	planned := step{name: name, rounds: rounds}
	if s.followsGate() {
		planned.name += " by " + s.redirected.metric.Name
	}
	for _, i := range positions {
		planned.sides = append(planned.sides, side{s.revisions[i].Short, s.binaries[i]})
	}
	return planned
}

var kindNames = map[culprit.Kind]string{culprit.Ends: "ends", culprit.Probe: "probe", culprit.Confirm: "confirm"}

// obtain replays a step, or else measures it.
func (s *search) obtain(ctx context.Context, next culprit.Step) (*measurement, error) {
	planned := s.stepOf(kindNames[next.Kind]+" "+s.revisions[next.Revision].Short, next.Rounds, positions(next)...)
	m, err := s.replay(ctx, planned)
	if m == nil && err == nil {
		m, err = s.measure(ctx, planned)
	}
	return m, err
}

// replay ignores the end of the budget, because the archived steps cost no time.
func (s *search) replay(ctx context.Context, planned step) (*measurement, error) {
	m, err := s.measurer.replay(context.WithoutCancel(ctx), planned)
	if m == nil {
		return nil, err
	}
	m.replayed = true
	return m, s.addStep(ctx, m)
}

// followsGate reports whether the gate, instead of the request, has chosen the followed result.
func (s *search) followsGate() bool { return s.redirected != nil && s.followed == s.redirected }

// addStep lists a step's experiment, and reads the followed result if the request does not name it.
func (s *search) addStep(ctx context.Context, m *measurement) (err error) {
	s.experiments = append(s.experiments, m.experiment)
	if s.followsGate() {
		m.results, err = s.readResults(ctx, s.redirected.metric.Name, m.completeRuns())
	}
	return err
}

func (s *search) measure(ctx context.Context, planned step) (*measurement, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	began := time.Now()
	m, err := s.measurer.measure(ctx, planned)
	if m == nil {
		return nil, err
	}
	m.took = time.Since(began)
	return m, s.addStep(ctx, m)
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
		failing, v.rounds = i, nil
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

func (s *search) record(t *track, next culprit.Step, m *measurement, v values) {
	t.Record(next, v.rounds)
	s.addEvidence(m, positions(next))
	t.invalid = cmp.Or(t.invalid, v.invalid)
	if next.Kind == culprit.Confirm {
		pair := [2]int{next.Against[0], next.Revision}
		t.confirmations[pair] = append(t.confirmations[pair], m.experiment)
	}
	if i := v.worst(); i >= 0 {
		s.note("some rounds of experiment %d were left out: %s", m.experiment, v.sides[i].cause)
	}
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
		return hint.With(hint.LongerRuns, errors.New(text))
	}
	if m.failure == nil {
		return hint.With(hint.InspectRun, errors.New(text))
	}
	err := errkind.Errorf(m.failure, "%s", text)
	if cause := m.failure.Error(); strings.HasSuffix(text, firstLine(cause)) {
		err = fmt.Errorf("%s%w", strings.TrimSuffix(text, firstLine(cause)), m.failure) // with the node's log and the remedy
	}
	if len(hint.Of(err)) > 0 || errors.Is(err, experiment.ErrViolated) {
		return err
	}
	return hint.With(hint.WorkingEnd, err)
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

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}

// report prints the outcome of a step.
func (s *search) report(t *track, done culprit.Step, m *measurement) {
	r, name := t.Result(), s.revisions[done.Revision].Short
	switch done.Kind {
	case culprit.Ends:
		state := "not yet known"
		switch {
		case r.Outcome == culprit.Range:
			state = "they differ"
		case r.Outcome == culprit.NoDifference:
			state = "no difference"
		case r.Reason != culprit.Unfinished:
			state = "inconclusive"
		}
		s.progress("ends: %s%s (%s)%s", state, changed(t.name, r.Ends), m, s.remaining(t))
	case culprit.Probe:
		s.progress("%s: %s (%s)%s", name, stateNames[r.Revisions[done.Revision].State], m, s.remaining(t))
	case culprit.Confirm:
		state := "not confirmed"
		if next, more := t.Next(); more && next.Kind == culprit.Confirm && next.Revision == done.Revision {
			state = "not yet known"
		} else if !more && r.Effect != nil && r.Reason != culprit.NotConfirmed {
			state = "confirmed"
		}
		s.progress("%s against %s: %s%s (%s)", name, s.revisions[done.Against[0]].Short, state, changed(t.name, r.Effect), m)
	}
}

// remaining says how much of the search is left.
func (s *search) remaining(t *track) string {
	r := t.Result()
	if r.Outcome != culprit.Range || r.Reason != culprit.Unfinished {
		return ""
	}
	suspects := r.Bad - r.Good
	return fmt.Sprintf("; %s, about %s left", format.Count(suspects, "suspect"), format.Count(halvings(suspects)+1, "step"))
}

// fewestRuns returns the number of runs of a search for a large change in the last of some revisions.
func fewestRuns(revisions int) (runs int) {
	s := culprit.New(revisions)
	for next, ok := s.Next(); ok; next, ok = s.Next() {
		rounds := make([][]float64, next.Rounds)
		for i := range rounds {
			for _, position := range positions(next) {
				runs++
				value := 1 + 1e-6*float64(runs%7) // a test needs some variance
				if position == revisions-1 {
					value *= 2
				}
				rounds[i] = append(rounds[i], value)
			}
		}
		s.Record(next, rounds)
	}
	return runs
}
