package bisect

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/archive"
	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/chart/kinds"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/core/report"
	"github.com/benchctl/benchctl/core/results"
	"github.com/benchctl/benchctl/core/selection"
	"github.com/benchctl/benchctl/core/stats"
	"github.com/benchctl/benchctl/internal/analysis/culprit"
	"github.com/benchctl/benchctl/internal/commands/revision"
	"github.com/benchctl/benchctl/internal/execution/nextcommand"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// Result is the answer of a bisection, and its JSON document. docs/format/json.md lists the values
// of Outcome and Reason.
type Result struct {
	Version  int    `json:"version"`
	ID       string `json:"bisection"` // identifies the bisection: see [Label]
	Headline string `json:"headline"`
	Outcome  string `json:"outcome"`
	Reason   string `json:"reason,omitempty"`
	// Direction is "regression" or "improvement" if the ends differ.
	Direction string `json:"direction,omitempty"`

	Workload string          `json:"workload"`
	Store    string          `json:"store"`
	Metric   string          `json:"metric,omitempty"`
	Unit     comparison.Unit `json:"unit,omitempty"`
	Phase    string          `json:"phase,omitempty"`
	Group    string          `json:"group,omitempty"`
	Op       string          `json:"op,omitempty"`

	Culprit  *Revision  `json:"culprit,omitempty"`
	Suspects []Revision `json:"suspects,omitempty"` // the revisions of a range
	// Ends is the change between the ends. Effect is the change across the culprit or the suspects,
	// in runs that had no part in finding them. Both intervals allow for the repeated looks.
	Ends     *stats.Difference     `json:"ends,omitempty"`
	Effect   *stats.Difference     `json:"effect,omitempty"`
	Evidence []comparison.Evidence `json:"evidence,omitempty"`

	Revisions   []Revision `json:"revisions"` // from the good end to the bad end
	Experiments []int64    `json:"experiments,omitempty"`
	Notes       []string   `json:"notes,omitempty"`
	Details     string     `json:"details,omitempty"` // a command that compares the runs behind Effect

	metric    comparison.Metric
	name      string // of the result that was followed
	good, bad int
	strict    bool

	unexplained float64 // see culprit.Result
	rejection   verdict // the gate's verdict, if it has overruled the search
}

// Revision is a commit or a ready binary.
type Revision struct {
	ID      string    `json:"id"` // the commit's hash, or the binary's SHA-256
	Name    string    `json:"name"`
	Subject string    `json:"subject"` // untrusted; the path of a ready binary
	Date    time.Time `json:"date,omitzero"`

	State   string `json:"state,omitempty"`
	Skipped string `json:"skipped,omitempty"` // does-not-build or not-measured
	Cause   string `json:"cause,omitempty"`   // of the skip, in words
	SameAs  string `json:"same_as,omitempty"` // the name of a revision with the same binary
	// Level is the metric's value, corrected for drift. Its N is the number of rounds.
	Level *stats.Estimate `json:"level,omitempty"`
}

func revisionOf(r revision.Revision) Revision {
	return Revision{ID: r.ID, Name: r.Short, Subject: r.Subject, Date: r.Date}
}

// The reasons that package culprit does not know.
const (
	reasonBudget      = "budget"
	reasonInterrupted = "interrupted"
)

const (
	regression  = "regression"
	improvement = "improvement"
)

// Run searches for the commit, beginning with the steps that are already archived. If ctx is
// cancelled, it returns the result so far together with an error. Use [Result.Err] for the verdict.
func (b *Bisection) Run(ctx context.Context) (*Result, error) {
	x, err := b.openExperiments(ctx)
	if err != nil {
		return nil, err
	}
	plan, s := b.Plan(), newSearch(b.request, b.source, x)
	s.progress("bisection %s: %s", x.id, plan)
	archived := 0
	for _, ids := range x.archived {
		archived += len(ids)
	}
	if archived > 0 && b.request.Resuming != nil {
		b.request.Resuming(archived)
	}
	if err := s.run(ctx); err != nil {
		return nil, err
	}
	r := s.result(ctx.Err() != nil)
	r.ID, r.Workload, r.Store = x.id, plan.Workload, plan.Store
	if s.followed != nil && r.Effect != nil {
		err = b.explain(context.WithoutCancel(ctx), r, s.followed.confirmations[[2]int{r.good, r.bad}])
	}
	if r.Reason == reasonInterrupted {
		err = errors.Join(errors.New("interrupted: the finished rounds are saved"), err)
	}
	return r, err
}

// result concludes a search.
func (s *search) result(interrupted bool) *Result {
	t, found := s.conclusion()
	overruled := s.verdict.rejects() && !s.foundRegression()
	if overruled {
		found = s.overrule(t, found)
	}
	r := &Result{
		Version: report.DocumentVersion, Outcome: string(found.Outcome), Reason: string(found.Reason), Ends: found.Ends,
		Metric: t.metric.Name, Unit: t.metric.Unit, Phase: t.part.Phase, Group: t.part.Group, Op: t.part.Op,
		Experiments: slices.Sorted(slices.Values(s.experiments)),
		metric:      t.metric, name: t.name, good: found.Good, bad: found.Bad, strict: s.request.FailOnInconclusive,
		unexplained: found.Unexplained,
	}
	if overruled {
		r.rejection = s.verdict
	}
	switch {
	case found.Reason == culprit.Unfinished && interrupted:
		r.Reason = reasonInterrupted
	case found.Reason == culprit.Unfinished:
		r.Reason = reasonBudget
	}
	for i, known := range found.Revisions {
		r.Revisions = append(r.Revisions, s.revisionAt(i, known, t.metric.Unit))
	}
	if found.Outcome == culprit.Culprit || found.Outcome == culprit.Range {
		r.Direction = improvement
		if t.regressed() || overruled {
			r.Direction = regression
		}
		if found.Reason != culprit.Unfinished { // or the confirmation has not ended
			r.Effect = found.Effect
		}
		if found.Outcome == culprit.Culprit {
			r.Culprit = &r.Revisions[found.Bad]
		} else {
			r.Suspects = r.Revisions[found.Good+1 : found.Bad+1]
		}
	}
	s.noteScope(t, r)
	s.noteVerdict(t, r)
	if t.invalid != "" && !overruled {
		s.note("a warning invalidates some runs, so they can show a difference but not its absence: %s", t.invalid)
	}
	r.Notes, r.Headline = s.notes, r.headline(found.Identical)
	return r
}

// overrule replaces the answer of a search that has found no regression in runs that the gate rejects.
func (s *search) overrule(t *track, found culprit.Result) culprit.Result {
	if found.Outcome == culprit.Culprit {
		s.note("%s changed in %s, but these runs cannot show an improvement", t.name, s.revisions[found.Bad].Short)
	}
	r := culprit.Result{Outcome: culprit.EndsUndecided, Reason: culprit.Invalid, Bad: s.last, Ends: found.Ends, Revisions: found.Revisions}
	if i := slices.IndexFunc(s.verdict.regressions, t.follows); i >= 0 {
		r.Outcome, r.Reason, r.Ends = culprit.Range, culprit.TooNoisy, s.verdict.regressions[i].Difference
	}
	if found.Reason == culprit.Unfinished || t.missing {
		r.Reason = found.Reason
	}
	return r
}

// noteVerdict adds the gate's objections that the headline omits, and the remedy for an open answer.
func (s *search) noteVerdict(t *track, r *Result) {
	for i, cause := range s.verdict.causes {
		followed := i < len(s.verdict.regressions) && t.follows(s.verdict.regressions[i])
		switch {
		case followed, i == 0 && r.unjudged():
		case i < len(s.verdict.regressions):
			s.note("also regressed between the ends: %s", cause)
		case r.unjudged(), s.verdict.status != comparison.StatusNotJudged:
			s.note("not judged: %s", cause)
		}
	}
	if remedy := remedies[r.Reason]; remedy != "" {
		s.note("%s", remedy)
	}
}

// unjudged reports whether the gate has rejected the runs, although no regression is known.
func (r *Result) unjudged() bool { return r.rejection.rejects() && r.Direction == "" }

// conclusion returns the result that the bisection followed. If there is none, it returns the one
// whose ends are furthest from being shown alike.
func (s *search) conclusion() (*track, culprit.Result) {
	t := s.followed
	switch {
	case t != nil:
	case len(s.tracks) == 0:
		t = s.newTrack(comparison.Metric{}, comparison.Part{}, cmp.Or(s.request.Metric, "the primary metric"))
		if s.endsIdentical() {
			t.Identical(s.last, 0)
		}
	default:
		doubt := func(t *track) (rank int, effect float64) {
			r := t.Result()
			if r.Ends != nil {
				effect = math.Abs(r.Ends.Effect)
			}
			switch {
			case r.Reason == culprit.Unfinished:
				return 2, effect
			case r.Outcome != culprit.NoDifference:
				return 1, effect
			}
			return 0, effect
		}
		t = slices.MaxFunc(s.tracks, func(a, b *track) int {
			rankA, effectA := doubt(a)
			rankB, effectB := doubt(b)
			return cmp.Or(rankA-rankB, cmp.Compare(effectA, effectB))
		})
	}
	return t, t.Result()
}

// noteScope says how several results were handled.
func (s *search) noteScope(t *track, r *Result) {
	var others []string
	for _, other := range s.judged() {
		if other != t {
			others = append(others, other.name)
		}
	}
	switch list := strings.Join(others, ", "); {
	case s.followsGate():
		s.note("followed %s because the bad end has regressed in it", t.name)
	case len(others) == 0:
	case t.chosen && s.followed != nil:
		s.note("followed %s because it differed most clearly in the first runs, which count for nothing else; not followed: %s", t.name, list)
	case r.Outcome == string(culprit.NoDifference):
		s.note("there is no difference in these results either: %s", list)
	default:
		s.note("other results, in which no difference was confirmed: %s", list)
	}
}

func (s *search) revisionAt(i int, known culprit.Revision, unit comparison.Unit) Revision {
	r := revisionOf(s.revisions[i])
	if r.State = string(known.State); known.State == culprit.Skipped {
		r.Skipped, r.Cause = string(known.Skipped), cmp.Or(s.skipped[i], s.skipped[known.SameAs])
	}
	if known.SameAs != i {
		r.SameAs = s.revisions[known.SameAs].Short
	}
	if known.Rounds > 0 {
		r.Level = &stats.Estimate{N: known.Rounds, Value: clamp(known.Level, unit), Low: known.Low, High: known.High}
		if r.Level.Known() && known.Level >= 0 {
			r.Level.Low, r.Level.High = clamp(max(known.Low, 0), unit), clamp(known.High, unit)
		}
	}
	return r
}

// clamp limits an estimate of a fraction to its possible values.
func clamp(value float64, unit comparison.Unit) float64 {
	if unit == comparison.Fraction {
		return min(max(value, 0), 1)
	}
	return value
}

// explain ranks the server metrics that differ in the experiments of a confirmation.
func (b *Bisection) explain(ctx context.Context, r *Result, experiments []int64) error {
	var numbers []string
	for _, id := range experiments {
		numbers = append(numbers, strconv.FormatInt(id, 10))
	}
	selected, baseline := "experiment:"+strings.Join(numbers, ","), r.Revisions[r.good].Name
	expression, err := selection.Parse(selected)
	if err != nil {
		return err
	}
	from, err := archive.OpenReadOnly(ctx, b.runner.Archive)
	if err != nil {
		return err
	}
	defer from.Close()
	compared, err := results.Of(ctx, from, results.Query{Selection: expression, By: []string{results.SetupKey}, Versus: baseline, Explain: true})
	if err != nil {
		return fmt.Errorf("explain the change: %w", err)
	}
	for _, d := range compared.Differences {
		for _, x := range d.Explanations {
			if r.Evidence = append(r.Evidence, x.Evidence...); x.Note != "" {
				r.Notes = append(r.Notes, x.Note)
			}
		}
	}
	r.Details = nextcommand.Explain(results.SetupKey, baseline, selected, r.Metric)
	return nil
}

// Resumable reports whether running the same bisection again would continue it.
func (r *Result) Resumable() bool { return r.Reason == reasonBudget || r.Reason == reasonInterrupted }

// Err returns an error that matches [results.ErrRegression] if the bad end is worse than the good
// end. With [Request.FailOnInconclusive], undecided ends give [results.ErrInconclusive]. If a gate
// would reject the runs as failing, invalid or too few, the error matches [results.ErrNotJudged].
func (r *Result) Err() error {
	switch {
	case r.unjudged():
		return r.notJudged()
	case r.Direction == regression && r.Culprit != nil:
		return errkind.Errorf(results.ErrRegression, "%s regressed in %s", r.name, r.Culprit.Name)
	case r.Direction == regression:
		return errkind.Errorf(results.ErrRegression, "%s regressed after %s, up to %s", r.name, r.Revisions[r.good].Name, r.Revisions[r.bad].Name)
	case r.Outcome == string(culprit.EndsUndecided) && r.strict:
		return errkind.Errorf(results.ErrInconclusive, "it is not known whether the ends differ in %s", r.name)
	}
	return nil
}

func (r *Result) notJudged() error {
	kind := results.ErrNotJudged
	switch {
	case r.rejection.status == comparison.StatusViolated:
		kind = errors.Join(kind, experiment.ErrViolated)
	case r.strict:
		kind = errors.Join(kind, results.ErrInconclusive)
	}
	err := errkind.Errorf(kind, "%s cannot be judged: %s", r.name, r.rejection.firstCause())
	switch {
	case r.Resumable():
		return err
	case r.Reason == string(culprit.NotMeasured):
		return hint.With(hint.LongerRuns, err)
	}
	return hint.With(hint.FreshBisection, err)
}

// Figure draws the metric over the measured revisions. It returns [chart.ErrEmpty] if there are none.
func (r *Result) Figure() (chart.Figure, error) {
	part := comparison.Part{Group: r.Group, Op: r.Op}.Label()
	b := kinds.Bisection{
		Store: r.Store, Workload: r.Workload, Metric: r.metric, Part: part, Binaries: r.Revisions[0].isBinary(),
		Outcome: r.Outcome, Reason: r.Reason, Good: r.good, Bad: r.bad, Ends: r.Ends, Effect: r.Effect,
	}
	if r.Resumable() {
		b.Reason = string(culprit.Unfinished)
	}
	if r.unjudged() {
		b.Reason = string(culprit.Invalid)
	}
	for _, known := range r.Revisions {
		drawn := kinds.BisectionRevision{Name: known.Name, Subject: known.Subject, State: known.State, Skipped: known.Skipped}
		if known.Level != nil {
			drawn.Level = *known.Level
		}
		b.Revisions = append(b.Revisions, drawn)
	}
	return b.Figure()
}

func (r Revision) isBinary() bool { return r.Date.IsZero() }

// count counts revisions of the same kind as the example.
func count(n int, example Revision) string {
	switch {
	case !example.isBinary():
		return format.Count(n, "commit")
	case n == 1:
		return "1 binary"
	}
	return format.Integer(n) + " binaries"
}
