package history_test

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/tracking/history"
)

// sized describes a candidate whose headroom is a bracket, unless it is 0.
type sized struct {
	side, meets, version string
	p99, headroom        float64
	atLeast              bool
}

func sizingOf(id int64, candidates ...sized) *history.Measurement {
	r := &history.Measurement{Experiment: id, Started: time.Unix(id*1e6, 0), Workload: "w@1"}
	for _, s := range candidates {
		c := history.Candidate{
			Cells:   history.CandidateCells{Meets: s.meets},
			Subject: history.Subject{Side: s.side, Store: "etcd", Version: s.version, Conditions: map[string]string{history.VersionKey: s.version}},
		}
		if s.p99 > 0 {
			c.Metrics = []history.CandidateMetric{{Name: "p99", Value: s.p99, AtLeast: s.atLeast, Text: strconv.Itoa(int(s.p99)) + " ms"}}
		}
		if s.headroom > 0 {
			c.Headroom = &s.headroom
			c.MissedAt = new(2 * s.headroom)
		}
		r.Candidates = append(r.Candidates, c)
	}
	return r
}

func TestWhatMovedBetweenSizings(t *testing.T) {
	first := sized{meets: "yes", p99: 100, headroom: 2}
	stuck := sized{meets: "yes", p99: 100, atLeast: true}
	for name, c := range map[string]struct {
		before, after sized
		want          []string
	}{
		"the same":            {first, first, nil},
		"up by a half":        {first, sized{meets: "yes", p99: 150}, nil},
		"up by more":          {first, sized{meets: "yes", p99: 151}, []string{"p99"}},
		"down by a half":      {first, sized{meets: "yes", p99: 50}, nil},
		"down by more":        {first, sized{meets: "yes", p99: 49}, []string{"p99"}},
		"unknown":             {first, sized{meets: "yes"}, nil},
		"a verdict":           {first, sized{meets: "no", p99: 300}, []string{history.MovedVerdict, "p99"}},
		"more headroom":       {first, sized{meets: "yes", p99: 100, headroom: 4}, []string{history.MovedHeadroom}},
		"a wait that ends":    {stuck, sized{meets: "yes", p99: 90}, []string{"p99"}},
		"a longer time limit": {stuck, sized{meets: "yes", p99: 300, atLeast: true}, nil},
	} {
		table := history.TablesOf([]*history.Measurement{sizingOf(1, c.before), sizingOf(2, c.after)})[0]
		if got := table.MovedSubjects(); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q moved, want %q", name, got, c.want)
		}
	}
}

func TestACandidateIsComparedWithItsLastCompleteSizing(t *testing.T) {
	small := sized{side: "etcd (3 nodes)", meets: "yes", version: "1.1", p99: 10}
	large := sized{side: "etcd (5 nodes)", meets: "yes", version: "1.1", p99: 20}
	slower := sized{side: large.side, meets: "yes", version: "1.2", p99: 45}
	stopped := sizingOf(3, small, slower)
	stopped.Incomplete = true
	table := history.TablesOf([]*history.Measurement{sizingOf(1, small, large), sizingOf(2, small), stopped, sizingOf(4, small, slower)})[0]
	var got [][3]int
	for _, r := range table.Repeats() {
		got = append(got, [3]int{r.Row, r.Earlier, len(r.Moves)})
	}
	if want := [][3]int{{3, 1, 0}, {3, 0, 1}, {1, 0, 0}}; !slices.Equal(got, want) {
		t.Errorf("the rows, earlier rows and moves are %v, want %v", got, want)
	}
	for _, fact := range []string{"experiment 1", "experiment 2", "20 ms", "45 ms", large.side, "1.2"} {
		if !strings.Contains(table.SincePrevious, fact) {
			t.Errorf("%q lacks %q", table.SincePrevious, fact)
		}
	}
}
