package bisect

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/app/revision"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/gittest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// world simulates 32 commits, their runs and an archive. Each commit is named after its position.
type world struct {
	get, set  map[int]float64 // the factors of two results, each from its commit on; get may be nil
	noise     float64
	broken    []int // do not build
	crashing  []int
	failure   error // of the runs that crash
	rejected  []int
	lacking   []int       // have no value for set
	sameAs    map[int]int // the binaries
	invalid   bool        // a warning invalidates every run
	flakyRun  int64       // fails
	shortRun  int64       // has no value for get
	fullDisk  int64       // every run from this one on fails
	interrupt int64       // the run that is interrupted

	t        *testing.T
	random   *rand.Rand
	cancel   func()
	runs     int64
	archive  []archivedStep
	replayed map[int]bool
}

type archivedStep struct {
	key
	measurement
	sides []side
}

func (w *world) Revisions() (all []revision.Revision) {
	for i := range 32 {
		all = append(all, revision.Revision{ID: "hash" + strconv.Itoa(i), Short: strconv.Itoa(i), Subject: gittest.OddSubject, Date: gittest.Date(i)})
	}
	return all
}

func (w *world) Notes() []string { return nil }
func (w *world) Close() error    { return nil }

func (w *world) Binary(_ context.Context, i int) (revision.Binary, error) {
	if slices.Contains(w.broken, i) {
		return revision.Binary{}, &revision.BuildError{Err: errors.New("exit status 2")}
	}
	if other, same := w.sameAs[i]; same {
		i = other
	}
	return revision.Binary{SHA256: strconv.Itoa(i), Cached: true}, nil
}

func (w *world) replay(_ context.Context, s step) (*measurement, error) {
	for i, archived := range w.archive {
		if archived.key == s.key() && !w.replayed[i] {
			w.replayed[i] = true
			return &archived.measurement, nil
		}
	}
	return nil, nil
}

func position(s side) int {
	i, _ := strconv.Atoi(s.name)
	return i
}

func (w *world) check(_ context.Context, s step) error {
	if slices.ContainsFunc(s.sides, func(s side) bool { return slices.Contains(w.rejected, position(s)) }) {
		return &rejection{errors.New("unknown flag")}
	}
	return nil
}

func (w *world) measure(ctx context.Context, s step) (*measurement, error) {
	if err := w.check(ctx, s); err != nil {
		return nil, err
	}
	m := measurement{experiment: int64(len(w.archive) + 1), failure: w.failure}
	var factors []map[int]float64
	for i, f := range []map[int]float64{w.get, w.set} {
		if op := []string{"get", "set"}[i]; f != nil {
			p99, _ := comparison.FindMetric("p99")
			factors = append(factors, f)
			m.results = append(m.results, difference.RunValues{Metric: p99, Part: comparison.Part{Phase: "load", Op: op}, Name: op, Runs: map[int64]difference.RunValue{}})
		}
	}
	for len(m.rounds) < s.rounds && ctx.Err() == nil {
		round := make([]record.Run, len(s.sides))
		for i := 0; i < len(round) && ctx.Err() == nil; i++ {
			round[i] = w.execute(position(s.sides[i]), factors, m.results)
		}
		m.rounds = append(m.rounds, round)
	}
	w.replayed[len(w.archive)], w.archive = true, append(w.archive, archivedStep{s.key(), m, s.sides})
	return &m, nil
}

func (w *world) execute(commit int, factors []map[int]float64, into []difference.RunValues) record.Run {
	switch w.runs++; {
	case w.runs == w.interrupt:
		w.cancel()
		return record.Run{ID: w.runs, State: record.Interrupted}
	case slices.Contains(w.crashing, commit), w.runs == w.flakyRun, w.fullDisk > 0 && w.runs >= w.fullDisk:
		return record.Run{ID: w.runs, State: record.Failed, Error: "planted failure"}
	}
	for i, result := range into {
		v := difference.RunValue{Value: 1e6 * math.Exp(max(w.noise, 0.002)*w.random.NormFloat64())}
		for from, factor := range factors[i] {
			if commit >= from {
				v.Value *= factor
			}
		}
		if w.invalid {
			v.Invalid = "background load"
		}
		if result.Name == "get" && w.runs == w.shortRun {
			continue
		}
		if result.Name != "set" || !slices.Contains(w.lacking, commit) {
			result.Runs[w.runs] = v
		}
	}
	return record.Run{ID: w.runs, State: record.Complete}
}

func (w *world) compare(_ context.Context, runs []int64, _ difference.Needs) (*comparison.Comparison, error) {
	var records []comparisontest.Record
	for _, step := range w.archive {
		for i, run := range slices.Concat(step.rounds...) {
			if !slices.Contains(runs, run.ID) {
				continue
			}
			for _, result := range step.results {
				r := recordOf(run.ID, step.experiment, i, step.sides)
				value, known := result.Runs[run.ID]
				r.State, r.Op, r.P99 = run.State, result.Name, time.Duration(value.Value)
				if !known {
					r.Ops = 5
				}
				if w.invalid {
					invalidate(&r)
				}
				records = append(records, r)
			}
		}
	}
	return comparisontest.Compare(w.t, records).Comparison, nil
}

func (w *world) bisect(t *testing.T, request Request) (*Result, error) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	w.t = t
	if w.cancel, w.replayed = cancel, map[int]bool{}; w.random == nil {
		w.random = rand.New(rand.NewPCG(1, 2))
	}
	s := newSearch(request, w, w)
	if err := s.run(ctx); err != nil {
		return nil, err
	}
	return s.result(ctx.Err() != nil), nil
}

// answer summarizes a result.
func answer(r *Result) string {
	words := []string{r.Outcome, r.Reason, r.Direction}
	if r.Direction != "" {
		words = append(words, fmt.Sprintf("%s %d..%d", r.Op, r.good, r.bad))
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}

var (
	slower    = map[int]float64{20: 1.5}
	unchanged = map[int]float64{}
)

func TestAnswers(t *testing.T) {
	const found = "culprit regression set 19..20"
	for name, c := range map[string]struct {
		world
		want string
	}{
		"a regression":                  {world{set: slower}, found},
		"an improvement":                {world{set: map[int]float64{7: 0.5}}, "culprit improvement set 6..7"},
		"no change":                     {world{set: unchanged}, "no-difference"},
		"noisy ends":                    {world{set: unchanged, noise: 0.5}, "ends-undecided too-noisy"},
		"identical ends":                {world{set: slower, sameAs: map[int]int{31: 0}}, "no-difference"},
		"identical commits":             {world{set: slower, sameAs: map[int]int{15: 0, 23: 31}}, found},
		"a commit does not build":       {world{set: slower, broken: []int{15}}, found},
		"the culprit does not build":    {world{set: slower, broken: []int{20}}, "range does-not-build regression set 19..21"},
		"a commit crashes":              {world{set: slower, crashing: []int{15}}, found},
		"the culprit crashes":           {world{set: slower, crashing: []int{20}}, "range not-measured regression set 19..21"},
		"the culprit is rejected":       {world{set: slower, rejected: []int{20}}, "range not-measured regression set 19..21"},
		"the culprit lacks the metric":  {world{set: slower, lacking: []int{20}}, "range not-measured regression set 19..21"},
		"one run of an end fails":       {world{set: slower, flakyRun: 2}, found},
		"one run of a commit fails":     {world{set: slower, flakyRun: 11}, found},
		"invalid runs that differ":      {world{set: slower, invalid: true}, found},
		"invalid runs that are alike":   {world{set: unchanged, invalid: true}, "ends-undecided invalid"},
		"invalid runs that improve":     {world{set: map[int]float64{7: 0.5}, invalid: true}, "ends-undecided invalid"},
		"one of two results changed":    {world{get: unchanged, set: slower}, found},
		"the clearer of two results":    {world{get: map[int]float64{9: 4}, set: slower}, "culprit regression get 8..9"},
		"an improvement hides nothing":  {world{get: map[int]float64{9: 0.1}, set: slower}, found},
		"neither result changed":        {world{get: unchanged, set: unchanged}, "no-difference"},
		"the only result that is there": {world{get: slower, set: slower, lacking: []int{0}}, "culprit regression get 19..20"},
		"an end lacks the other result": {world{get: unchanged, set: unchanged, lacking: []int{31}}, "ends-undecided not-measured"},
	} {
		t.Run(name, func(t *testing.T) {
			r, err := c.bisect(t, Request{FailOnInconclusive: true})
			if err != nil {
				t.Fatal(err)
			}
			if got := answer(r); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
			if errors.Is(r.Err(), results.ErrRegression) != strings.Contains(c.want, "regression") || errors.Is(r.Err(), results.ErrInconclusive) != strings.Contains(c.want, "undecided") {
				t.Errorf("the verdict is %v", r.Err())
			}
			runs := c.runs
			if again, err := c.bisect(t, Request{}); err != nil || again.Headline != r.Headline || c.runs != runs {
				t.Errorf("replaying took %d runs and gave %+v, %v", c.runs-runs, again, err)
			}
			var markdown strings.Builder
			if err := r.WriteMarkdown(&markdown); err != nil || strings.Contains(markdown.String(), " *bold* ") {
				t.Errorf("%v:\n%s", err, &markdown)
			}
		})
	}
}

func TestEndsMustBeMeasurable(t *testing.T) {
	for name, w := range map[string]world{
		"does not build":   {set: slower, broken: []int{31}},
		"crashes":          {set: slower, crashing: []int{31}},
		"is rejected":      {set: slower, rejected: []int{0}},
		"lacks the metric": {set: slower, lacking: []int{0}},
	} {
		if r, err := w.bisect(t, Request{}); err == nil {
			t.Errorf("an end %s, but the answer is %s", name, answer(r))
		}
	}
}

func TestUnjudgedResultNamesTheRemedy(t *testing.T) {
	for name, c := range map[string]struct {
		world
		want usererr.Remedy
	}{
		"the bad end is too slow":       {world{set: slower, lacking: []int{31}}, usererr.LongerRuns},
		"it is too slow for one result": {world{get: unchanged, set: slower, lacking: []int{31}}, usererr.LongerRuns},
		"its operations time out":       {world{set: slower, crashing: []int{31}, failure: errors.New("planted failure")}, usererr.WorkingEnd},
		"its start times out":           {world{set: slower, crashing: []int{31}, failure: usererr.With(usererr.LongerReadyTimeout, errors.New("planted failure"))}, usererr.LongerReadyTimeout},
		"invalid runs":                  {world{set: unchanged, invalid: true}, usererr.FreshBisection},
	} {
		r, err := c.bisect(t, Request{})
		if err == nil {
			err = r.Err()
		}
		if !slices.Contains(usererr.HintOf(err), usererr.Hint{Remedy: c.want}) {
			t.Errorf("%s: %v has the hints %v", name, err, usererr.HintOf(err))
		}
	}
}

// eachRun calls test for each run of a bisection, with a new world.
func eachRun(t *testing.T, w world, test func(w *world, run int64)) {
	testenv.WithoutRace(t)
	whole := w
	if _, err := whole.bisect(t, Request{}); err != nil {
		t.Fatal(err)
	}
	for run := int64(1); run < whole.runs; run++ {
		fresh := w
		test(&fresh, run)
	}
}

func TestInterruptedBisectionResumes(t *testing.T) {
	eachRun(t, world{get: unchanged, set: slower, crashing: []int{15}}, func(w *world, run int64) {
		w.interrupt = run
		if r, err := w.bisect(t, Request{}); err != nil || r.Reason != reasonInterrupted || !r.Resumable() || r.Effect != nil {
			t.Fatalf("interrupted in run %d: %+v, %v", run, r, err)
		}
		if r, err := w.bisect(t, Request{}); err != nil || answer(r) != "culprit regression set 19..20" {
			t.Fatalf("resumed after run %d: %+v, %v", run, r, err)
		}
	})
}

func TestBrokenEnvironmentBlamesNoCommit(t *testing.T) {
	eachRun(t, world{set: slower}, func(w *world, run int64) {
		w.fullDisk = run
		if r, err := w.bisect(t, Request{}); err == nil {
			t.Fatalf("runs fail from %d on, but the answer is %s", run, answer(r))
		}
		w.fullDisk = 0
		r, err := w.bisect(t, Request{})
		if err != nil || r.Culprit == nil || slices.ContainsFunc(r.Revisions, func(r Revision) bool { return r.Skipped != "" }) {
			t.Fatalf("resumed after run %d: %+v, %v", run, r, err)
		}
	})
}

func TestOneRunWithoutAPercentileLosesNoCulprit(t *testing.T) {
	eachRun(t, world{get: map[int]float64{20: 4}, set: slower}, func(w *world, run int64) {
		w.shortRun = run
		if r, err := w.bisect(t, Request{}); err != nil || r.Culprit == nil || r.Culprit.Name != "20" {
			t.Fatalf("run %d has no value: %+v, %v", run, r, err)
		}
	})
}

func TestChoosingAResultIsNoEvidenceForIt(t *testing.T) {
	one, two := world{set: slower}, world{get: unchanged, set: slower}
	var rounds []int
	for _, w := range []*world{&one, &two} {
		r, err := w.bisect(t, Request{})
		if err != nil {
			t.Fatal(err)
		}
		rounds = append(rounds, r.Revisions[0].Level.N)
	}
	if rounds[0] != rounds[1] || len(two.archive) != len(one.archive)+1 {
		t.Errorf("%d and %d steps gave the good end %v rounds", len(one.archive), len(two.archive), rounds)
	}
}
