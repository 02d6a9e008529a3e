package historygate_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/tracking/historygate"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/workloads"
)

// meaning is the effect of a job's command in one release of benchctl.
type meaning struct {
	command, suite, hardware string
	workload                 string
	fsync, disk, keys, quota string
	threads                  int // added to each thread count
}

// measureNights returns a job of three series with one night for each meaning.
func measureNights(t *testing.T, nights []meaning, plant func(int, *comparisontest.Record)) comparison.Measured {
	t.Helper()
	n := comparisontest.Nightly{Nights: len(nights), Series: 3, Plant: func(night int, r *comparisontest.Record) {
		r.Fsync = nights[night].fsync
		r.Disk = nights[night].disk
		r.Threads += nights[night].threads
		r.Params = map[string]string{"keys": nights[night].keys}
		r.Options = map[string]string{"quota": nights[night].quota}
		if plant != nil {
			plant(night, r)
		}
	}}
	m := comparisontest.Measured(t, n.Records())
	for i, night := range nights {
		m.Invocations = append(m.Invocations, record.Invocation{Experiment: int64(i + 1), Command: night.command, Suite: night.suite, Hardware: night.hardware})
	}
	for i := range m.Runs {
		r := &m.Runs[i]
		if ref := nights[r.Experiment-1].workload; ref != "" {
			d, err := workloads.Find(ref)
			if err != nil {
				t.Fatal(err)
			}
			r.Workload = d.Name
			r.WorkloadVersion = d.Version
			r.WorkloadSHA256 = d.SHA256()
		}
	}
	return m
}

func (m meaning) times(n int) []meaning { return slices.Repeat([]meaning{m}, n) }

var (
	formerCloud = meaning{hardware: "fsync", fsync: "1.4ms"}
	cloud       = meaning{hardware: "disk", disk: "1.4ms"}
)

func TestAnUpgradeIsAChangeOfConditions(t *testing.T) {
	for _, c := range []struct {
		name, advice string
		old, next    meaning
	}{
		{"hardware", "`--fsync 1.4ms`", formerCloud, cloud},
		{"suite's parameter", "`suite run s@2`", meaning{suite: "s@2", keys: "500"}, meaning{suite: "s@3", keys: "200"}},
		{"suite's threads", "`suite run s@2`", meaning{suite: "s@2"}, meaning{suite: "s@3", threads: 1}},
		{"suite's option", "`suite run s@3`", meaning{suite: "s@3"}, meaning{suite: "s@4", quota: "1"}},
		{"suite's workload", "`suite run s@1`", meaning{suite: "s@1", workload: "election@1"}, meaning{suite: "s@2", workload: "election@2"}},
		{"workload's default", "`election@1`", meaning{workload: "election@1", keys: "1"}, meaning{workload: "election@2", keys: "2"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			tryOut := c.old
			tryOut.command = "try-out"
			tryOut.keys = "2"
			pinned := c.old
			pinned.command = "pinned"
			pinned.hardware = ""
			before := append(tryOut.times(1), c.old.times(15)...)
			failNewest := func(night int, r *comparisontest.Record) {
				if night == len(before) {
					r.State = record.Failed
				}
			}
			for _, step := range []struct {
				name    string
				after   []meaning
				plant   func(int, *comparisontest.Record)
				want    verdict.Status
				advises bool
			}{
				{"no upgrade", nil, nil, verdict.Pass, false},
				{"first night", c.next.times(1), nil, verdict.NotJudged, true},
				{"first night fails", c.next.times(1), failNewest, verdict.NotJudged, false},
				{"seventh night", c.next.times(7), nil, verdict.NotJudged, true},
				{"new reference", c.next.times(12), nil, verdict.Pass, false},
				{"advice followed", []meaning{c.next, pinned}, nil, verdict.Pass, false},
				{"both measured", slices.Repeat([]meaning{c.next, pinned}, 12), nil, verdict.Pass, false},
				{"open regression", c.next.times(1), slowNights(10, 99, nil), verdict.Regression, true},
				{"lasting regression", c.next.times(12), slowNights(10, 99, nil), verdict.Regression, false},
			} {
				m := measureNights(t, slices.Concat(before, step.after), step.plant)
				h := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%")
				advises := strings.Contains(strings.Join(h.Verdict.Notes, "\n"), c.advice)
				if h.Verdict.Status != step.want || advises != step.advises || len(h.Absent) > 0 {
					t.Errorf("%s: %s, want %s: %q %q", step.name, h.Verdict.Status, step.want, h.Verdict.Obstacles, h.Verdict.Notes)
				}
			}
		})
	}
}

func TestOtherChangesAreNoUpgrade(t *testing.T) {
	for name, c := range map[string]struct{ old, next meaning }{
		"other hardware":          {formerCloud, meaning{hardware: "disk", disk: "3ms"}},
		"job with a fixed delay":  {meaning{fsync: "1.4ms"}, cloud},
		"other suite":             {meaning{suite: "a@1", keys: "1"}, meaning{suite: "b@2", keys: "2"}},
		"unchanged part of suite": {meaning{suite: "a@1"}, meaning{suite: "a@2"}},
	} {
		m := measureNights(t, append(c.old.times(12), c.next), nil)
		h := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%")
		want, series := verdict.NotJudged, 6 // the newest night begins new series
		if name == "unchanged part of suite" {
			want, series = verdict.Pass, 3
		}
		if h.Verdict.Status != want || len(h.Series) != series {
			t.Errorf("%s: %d series, and %#v", name, len(h.Series), h.Verdict)
		}
	}
}

func TestASelectionCannotHideAnUpgrade(t *testing.T) {
	threshold, err := difference.ParseThreshold("p99>+20%")
	if err != nil {
		t.Fatal(err)
	}
	for selected, c := range map[string]struct {
		old  meaning
		next record.Invocation
	}{
		"fsync:1.4ms":         {formerCloud, record.Invocation{Experiment: 13, Hardware: "disk"}},
		"label.suite:s@1":     {meaning{suite: "s@1"}, record.Invocation{Experiment: 13, Suite: "s@2"}},
		"workload:election@1": {meaning{workload: "election@1"}, record.Invocation{Experiment: 13}},
	} {
		c.old.command = "job"
		c.next.Command = "job"
		m := measureNights(t, c.old.times(12), nil)
		expect := func(selected string, want verdict.Status) {
			t.Helper()
			h, err := historygate.OfMeasured(difference.Criteria{Thresholds: []comparison.Threshold{threshold}}, m, selected)
			if err != nil {
				t.Fatal(err)
			}
			if h.Verdict.Status != want {
				t.Errorf("%s: %s, want %s", selected, h.Verdict.Status, want)
			}
		}
		expect(selected, verdict.Pass)
		m.Invocations = append(m.Invocations, c.next)
		expect(selected, verdict.NotJudged)
		expect(selected+" until:2026-11-12", verdict.Pass)
	}
}

func TestAGateNeedsTheNewestNightOfItsJob(t *testing.T) {
	// Each letter is an experiment. Only "a" is selected, and "b" has another command. "c" has the same
	// command, and "n" also has a new version of the suite.
	unselected := map[rune]record.Invocation{'b': {Command: "other", Suite: "s@1"}, 'c': {Command: "job", Suite: "s@1"}, 'n': {Command: "job", Suite: "s@2"}}
	for name, c := range map[string]struct {
		experiments string
		want        verdict.Status
	}{
		"up to date":                  {"aaaaaaaaa", verdict.Pass},
		"another job":                 {"aaaaaaaaabbb", verdict.Pass},
		"an unselected night":         {"aaaaaaaaac", verdict.NotJudged},
		"a new version":               {"aaaaaaaaanb", verdict.NotJudged},
		"back at the old version":     {"aaaaaaaanna", verdict.Pass},
		"the new version again":       {"aaaaaaaanan", verdict.NotJudged},
		"two jobs take turns":         {"aaaaaaacacac", verdict.Pass},
		"both versions take turns":    {"aaaaaaananan", verdict.Pass},
		"a missed turn":               {"aaaaaaacacacc", verdict.NotJudged},
		"a new version takes no turn": {"aaaaaaacacan", verdict.NotJudged},
	} {
		m := measureNights(t, meaning{command: "job", suite: "s@1"}.times(strings.Count(c.experiments, "a")), nil)
		selected := m.Invocations
		m.Invocations = nil
		for i, letter := range c.experiments {
			invocation := unselected[letter]
			invocation.Experiment = int64(100 + i)
			if letter == 'a' {
				invocation = selected[0]
				selected = selected[1:]
			}
			m.Invocations = append(m.Invocations, invocation)
		}
		h := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%")
		if h.Verdict.Status != c.want || (len(h.Absent) > 0) != (c.want == verdict.NotJudged) {
			t.Errorf("%s: %s with %d missing series, want %s: %q", name, h.Verdict.Status, len(h.Absent), c.want, h.Verdict.Obstacles)
		}
	}
}

func TestAGateDoesNotMissTheThreadsThatASuiteAdded(t *testing.T) {
	own := meaning{command: "job", suite: "s@3"}
	more := meaning{command: "job with more threads", suite: "s@3", threads: 100}
	nights := slices.Concat(slices.Repeat([]meaning{own, more}, 9), own.times(3))
	for added, want := range map[bool]verdict.Status{true: verdict.Pass, false: verdict.NotJudged} {
		m := measureNights(t, nights, nil)
		for i, night := range nights {
			m.Invocations[i].Continues = added && night == more
		}
		h := comparisontest.HistoryOf(t, m, difference.Criteria{}, "p99>+20%")
		if h.Verdict.Status != want {
			t.Errorf("added by the suite: %v; got %s, want %s: %q", added, h.Verdict.Status, want, h.Verdict.Obstacles)
		}
	}
}
