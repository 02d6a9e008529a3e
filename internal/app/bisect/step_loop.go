package bisect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/culprit"
	"github.com/benchctl/benchctl/internal/app/revision"
	"github.com/benchctl/benchctl/internal/archive"
)

// search builds and measures the revisions that a culprit.Search asks for.
type search struct {
	request   Request
	source    revision.Source
	measurer  measurer
	revisions []revision.Revision
	last      int // the index of the bad end

	binaries    map[int]revision.Binary
	skipped     map[int]string // why each revision was skipped
	notes       []string
	experiments []int64

	tracks   []*track // one for each result in the metric's scope
	followed *track   // nil until a result is chosen

	scope      []difference.RunValues // the results that the metric names
	evidence   map[[2]int][]int64     // the runs for the gate, by the positions that they compare
	verdict    gateAnswer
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

// note adds a note to the result, once.
func (s *search) note(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(s.notes, text) {
		s.notes = append(s.notes, text)
	}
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

func firstLine(text string) string {
	line, _, _ := strings.Cut(text, "\n")
	return line
}
