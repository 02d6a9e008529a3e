package exchange_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/HdrHistogram/hdrhistogram-go"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/wallclock"
)

// withPairedRun returns an archive whose third run is paired. On that run's clock, the phase mix
// lasts from 0.6 s to 1.2 s.
func withPairedRun(t *testing.T, event record.Event) (*archive.Archive, record.Run) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	a := measured(t, 1)
	runs, err := a.Runs(t.Context(), 1)
	check(err)
	first := runs[0]
	w, err := a.BeginRun(t.Context(), record.Run{
		Experiment: first.Experiment, Position: 2, Store: "paired", Nodes: 3, Threads: 2,
		Setup: json.RawMessage(`{"nodes":3,"paired":true}`), Guarantees: first.Guarantees, Environment: first.Environment,
		Workload: first.Workload, WorkloadVersion: first.WorkloadVersion, WorkloadSHA256: first.WorkloadSHA256,
	}, []record.Phase{{Name: "warm-up", Warmup: true}, {Name: "mix"}})
	check(err)
	check(w.Event(event))
	execute(t, w, int64(time.Millisecond))
	runs, err = a.Runs(t.Context(), w.ID())
	check(err)
	return a, runs[0]
}

// expectIntervals checks the start and end of each interval of the paired run's gets, in milliseconds.
func expectIntervals(t *testing.T, a *archive.Archive, of exchange.Of, zero time.Time, want ...int64) {
	t.Helper()
	log := hdrhistogram.NewHistogramLogReader(strings.NewReader(written(t, a, of, exchange.HDRLog)))
	var got []int64
	for {
		h, err := log.NextIntervalHistogram()
		if err != nil {
			t.Fatal(err)
		}
		if h == nil {
			break
		}
		if h.Tag() == "3/mix/get" {
			got = append(got, h.StartTimeMs()-zero.UnixMilli(), h.EndTimeMs()-zero.UnixMilli())
		}
	}
	// The reader truncates floating-point seconds.
	if !slices.EqualFunc(got, want, func(got, want int64) bool { return got == want || got == want-1 }) {
		t.Errorf("%s: the intervals are %v, want %v", of, got, want)
	}
}

func TestPairedRunsHaveWallClockTimes(t *testing.T) {
	const detail = `[{"at_ns":600000000,"paused_ns":52000000000},{"at_ns":1100000000,"paused_ns":53000000000}]`
	a, run := withPairedRun(t, record.Event{Kind: wallclock.Event, Detail: detail})
	expectIntervals(t, a, exchange.Summaries, run.Zero, 52_600, 54_200)
	expectIntervals(t, a, exchange.Seconds, run.Zero, 52_600, 53_000, 53_000, 54_200)

	line := regexp.MustCompile(`benchctl_second_operations\{run="3".*op="get",thread="0"\} \d+ (.*)`)
	var got []string
	for _, match := range line.FindAllStringSubmatch(written(t, a, exchange.Seconds, exchange.OpenMetrics), -1) {
		got = append(got, match[1])
	}
	want := []string{"1772366453.000", "1772366454.200"}
	if !slices.Equal(got, want) {
		t.Errorf("the timestamps are %v, want %v", got, want)
	}
}

func TestNoTimeIsInventedForUnrecordedTurns(t *testing.T) {
	for _, event := range []record.Event{{Kind: "slices"}, {Kind: wallclock.Event, Detail: "[{"}} {
		a, run := withPairedRun(t, event)
		expectIntervals(t, a, exchange.Summaries, run.Zero, 600, 1200) // on the run's own clock
		expectIntervals(t, a, exchange.Seconds, run.Zero, 0, 1000, 1000, 2000)
		text := written(t, a, exchange.Seconds, exchange.OpenMetrics)
		end := strconv.FormatFloat(float64(run.EndedAt.UnixMilli())/1e3, 'f', 3, 64)
		line := regexp.MustCompile(`benchctl_second_operations\{run="3".*op="get",thread="0"(.*)\} \d+ (.*)`)
		var got []string
		for _, match := range line.FindAllStringSubmatch(text, -1) {
			got = append(got, match[1:]...)
		}
		want := []string{`,second="0"`, end, `,second="1"`, end}
		if !slices.Equal(got, want) {
			t.Errorf("the seconds have the labels and times %v, want %v", got, want)
		}
	}
}
