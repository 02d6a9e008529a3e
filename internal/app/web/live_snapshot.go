package web

import (
	"context"
	"fmt"
	"html/template"
	"math"
	"slices"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/workload"
)

// view is the live page's snapshot of a run in progress. It has a limited number of time columns
// and no raw samples.
type view struct {
	Run    int64         `json:"run"` // 0 if no run is in progress
	Name   string        `json:"name"`
	Said   string        `json:"said"`             // a one-sentence status
	Until  int64         `json:"until,omitempty"`  // the end of the run's data, in Unix milliseconds
	Link   page.Link     `json:"link"`             // relative to the page
	Result template.HTML `json:"result"`           // of the experiment that has ended
	Last   bool          `json:"last,omitempty"`   // the server exits after this view
	Exits  bool          `json:"-"`                // see [Server]
	Failed string        `json:"failed,omitempty"` // the error that prevented the snapshot

	timelineData
	Heat  heat           `json:"heat"`
	Table [][]string     `json:"table"`          // the latest columns as text
	Ends  *phaseProgress `json:"ends,omitempty"` // nil unless the current phase has a fixed duration
}

// phaseProgress is the progress of a phase with a fixed duration.
type phaseProgress struct {
	Said   string  `json:"said"`
	Lasted float64 `json:"lasted"` // elapsed seconds
	Lasts  float64 `json:"lasts"`  // total seconds
}

// heat is a latency heat map. Each column is a string with one character per latency bucket,
// from a space (no operations) to F (the most).
type heat struct {
	Low     float64  `json:"low"` // the first bucket's lower bound in ms; the bound doubles with each bucket
	Columns []string `json:"columns"`
}

// Limits on the size of a view and on the samples read per poll. For a fast store, a subset of
// the samples estimates latency well enough.
const (
	maxColumns   = 240
	maxSamples   = 80_000
	firstSamples = 400_000 // for the first poll, which has to catch up
)

// follower tracks the run in progress.
type follower struct {
	server  *Server
	archive *archive.Archive
	seen    activity
	ending  view // of the experiment in `seen`

	run   record.Run
	now   time.Time
	place string                   // describes the run's position in its experiment
	lasts map[string]time.Duration // the durations of timed phases
	chunk int64                    // the last chunk that was read

	ops, errors []int64 // by second
	nodes       map[string][]record.NodeSecond
	width       int               // the width of a latency column, in seconds
	latencies   []stats.Histogram // by column
}

// snapshot returns the current snapshot.
func (f *follower) snapshot(ctx context.Context) view {
	v, err := f.next(ctx)
	if err != nil {
		return view{Failed: err.Error()}
	}
	return v
}

func (f *follower) next(ctx context.Context) (view, error) {
	id, err := f.archive.UnderWay(ctx)
	if err != nil {
		return view{}, err
	}
	if id == 0 {
		return f.idle(ctx)
	}
	if id != f.run.ID {
		if err := f.begin(ctx, id); err != nil {
			return view{}, err
		}
	}
	if f.run.Zero.IsZero() { // the load had not begun
		if f.run, err = f.archive.Run(ctx, id); err != nil {
			return view{}, err
		}
	}
	if err := f.read(ctx); err != nil {
		return view{}, err
	}
	phases, err := f.archive.Phases(ctx, id)
	if err != nil {
		return view{}, err
	}
	events, err := f.archive.Events(ctx, id)
	if err != nil {
		return view{}, err
	}
	faults, err := f.archive.Faults(ctx, id)
	if err != nil {
		return view{}, err
	}
	f.now = time.Now()
	v := f.view(phases)
	v.Events = eventMarks(events, faults)
	return v, nil
}

// begin switches to another run.
func (f *follower) begin(ctx context.Context, id int64) error {
	run, err := f.archive.Run(ctx, id)
	if err != nil {
		return err
	}
	*f = follower{server: f.server, archive: f.archive, run: run, width: 1, nodes: map[string][]record.NodeSecond{}}
	if workloads, err := f.archive.Workloads(ctx); err == nil { // on error, the page omits the remaining time
		f.lasts = durations(run, workloads)
	}
	f.place = fmt.Sprintf("Run %d", id)
	e, err := f.archive.Experiment(ctx, run.Experiment)
	if planned := design.CountRuns(e.Plan); err == nil && run.Position >= 0 && planned > 1 {
		f.place += fmt.Sprintf(" (%d of %d in experiment %d)", run.Position+1, planned, run.Experiment)
	}
	return nil
}

// durations returns the duration of each timed phase of a run, or nil if the workload cannot be
// parsed.
func durations(run record.Run, archived []record.Workload) map[string]time.Duration {
	i := slices.IndexFunc(archived, func(w record.Workload) bool { return w.SHA256 == run.WorkloadSHA256 })
	if i < 0 {
		return nil
	}
	d, err := workload.ParseArchived(archived[i].Name, archived[i].Source, archived[i].SHA256)
	if err != nil {
		return nil
	}
	bound, _, err := d.Bind(run.Params)
	if err != nil {
		return nil
	}
	lasts := map[string]time.Duration{}
	for _, p := range bound.Phases {
		if p.Auto == nil {
			lasts[p.Name] = p.Duration()
		}
	}
	return lasts
}

// progressOf returns the progress of phases[0], with the time remaining in that phase and in all
// phases together. It returns nil unless phases[0] has a fixed duration and is in
// progress.
func (f *follower) progressOf(phases []record.Phase) *phaseProgress {
	p := phases[0]
	lasts := f.lasts[p.Name]
	if lasts == 0 || p.Ended > 0 || f.run.Zero.IsZero() {
		return nil
	}
	lasted := min(max(f.now.Sub(f.run.Zero)-p.Started, 0), lasts).Truncate(time.Second)
	left := lasts - lasted
	text := fmt.Sprintf("Phase %s has run for %s of %s: %s left", p.Name, format.ExactDuration(lasted), format.ExactDuration(lasts), format.ExactDuration(left))
	progress := &phaseProgress{text, lasted.Seconds(), lasts.Seconds()}
	for _, later := range phases[1:] {
		if f.lasts[later.Name] == 0 { // the total remaining time is unknown
			left = 0
			break
		}
		left += f.lasts[later.Name]
	}
	if len(phases) > 1 && left > 0 {
		progress.Said += fmt.Sprintf(", and %s until all phases end", format.ExactDuration(left))
	}
	progress.Said += "."
	return progress
}

// read reads the data archived since the last poll.
func (f *follower) read(ctx context.Context) error {
	const lateSeconds = 30 // a thread reports a second only after its next operation, which may time out
	from := max(len(f.ops)-lateSeconds, 0)
	loads, err := f.archive.LoadSeconds(ctx, f.run.ID, from)
	if err != nil {
		return err
	}
	for _, s := range loads {
		if s.Second < 0 {
			continue
		}
		if missing := s.Second + 1 - len(f.ops); missing > 0 {
			f.ops, f.errors = append(f.ops, make([]int64, missing)...), append(f.errors, make([]int64, missing)...)
		}
		f.ops[s.Second] = max(f.ops[s.Second], s.Ops)
		f.errors[s.Second] = s.Errors
	}
	nodes, err := f.archive.NodeSecondsFrom(ctx, f.run.ID, from)
	if err != nil {
		return err
	}
	for _, n := range nodes {
		of := f.nodes[n.Node]
		if i := slices.IndexFunc(of, func(other record.NodeSecond) bool { return other.Second == n.Second }); i >= 0 {
			of[i] = n
		} else {
			f.nodes[n.Node] = append(of, n)
		}
	}
	sampleBudget := int64(maxSamples)
	if f.chunk == 0 {
		sampleBudget = firstSamples
	}
	f.chunk, err = f.archive.Glimpse(ctx, f.run.ID, f.chunk, sampleBudget, f.take)
	return err
}

// take adds the requests' latencies to the histograms, choosing the column by each
// operation's end time.
func (f *follower) take(samples []sample.Sample) {
	for i := range samples {
		s := &samples[i]
		if s.Status != sample.OK || s.End() < 0 || !s.Op.InTotal() {
			continue
		}
		column := int(s.End()/int64(time.Second)) / f.width
		for column >= maxColumns {
			f.halve()
			column = int(s.End()/int64(time.Second)) / f.width
		}
		if missing := column + 1 - len(f.latencies); missing > 0 {
			f.latencies = append(f.latencies, make([]stats.Histogram, missing)...)
		}
		f.latencies[column].Add(s.End() - s.Intended)
	}
}

// halve merges each pair of adjacent columns.
func (f *follower) halve() {
	half := make([]stats.Histogram, (len(f.latencies)+1)/2)
	for i := range f.latencies {
		half[i/2].Merge(&f.latencies[i])
	}
	f.latencies, f.width = half, 2*f.width
}

// view bins the data read so far into columns. It omits the last second, which not all threads
// have reported yet.
func (f *follower) view(phases []record.Phase) view {
	nodes, threads := format.Count(f.run.Nodes, "node"), format.Count(f.run.Threads, "thread")
	v := view{Run: f.run.ID, Name: fmt.Sprintf("%s, %s, %s, %s@%d", f.run.Store, nodes, threads, f.run.Workload, f.run.WorkloadVersion)}
	v.Link = page.Link{Name: fmt.Sprintf("Details of run %d", v.Run), Address: fmt.Sprintf("./runs/%d", v.Run)}
	whole := max(len(f.ops)-1, 0)
	for whole > maxColumns*f.width {
		f.halve()
	}
	columns := whole / f.width
	v.timelineData = timelineData{
		Width:  float64(f.width),
		Ops:    unknown(columns),
		Errors: unknown(columns),
		P50:    unknown(columns),
		P99:    unknown(columns),
		Nodes:  usedByAll(f.nodes, f.width, columns),
		Phases: phaseMarks(phases),
	}
	for i := range columns {
		ops, errors := int64(0), int64(0)
		for second := i * f.width; second < (i+1)*f.width; second++ {
			ops, errors = ops+f.ops[second], errors+f.errors[second]
		}
		v.Ops[i], v.Errors[i] = float64(ops)/float64(f.width), float64(errors)/float64(f.width)
		if i < len(f.latencies) {
			v.P50[i], v.P99[i] = latencies(&f.latencies[i])
		}
	}
	v.Heat = f.heat(columns)
	now := "starting up"
	for i, p := range phases {
		if p.Begun {
			now = "in phase " + p.Name
			v.Ends = f.progressOf(phases[i:])
		}
	}
	v.Said = f.place + " is " + now + "."
	v.Until = f.now.UnixMilli()
	if columns > 0 {
		v.Said = fmt.Sprintf("%s is %s: %s ops/s after %s, %s.", f.place, now, format.Number(v.Ops[columns-1]), seconds(whole), f.stateFailures())
		v.Until = f.run.Zero.Add(time.Duration(whole) * time.Second).UnixMilli()
	}
	v.tabulate()
	return v
}

// stateFailures counts the failed operations of the whole run.
func (f *follower) stateFailures() string {
	var failed int64
	for _, n := range f.errors {
		failed += n
	}
	if failed == 0 {
		return "none failed so far"
	}
	return format.Integer(failed) + " failed so far"
}

// heat builds the latency heat map.
func (f *follower) heat(columns int) heat {
	const rows = 24
	low := int64(math.MaxInt64)
	columns = min(columns, len(f.latencies))
	for i := range columns {
		if f.latencies[i].N() > 0 {
			low = min(low, max(f.latencies[i].Percentile(0), 1))
		}
	}
	h := heat{Columns: []string{}}
	if low == math.MaxInt64 {
		return h
	}
	low = 1 << int(math.Log2(float64(low)))
	h.Low = float64(low) / 1e6
	counts, maxCount := make([][rows]int64, columns), int64(1)
	for i := range columns {
		f.latencies[i].Each(func(from, _, n int64) {
			row := min(max(int(math.Log2(float64(max(from, 1))/float64(low))), 0), rows-1)
			counts[i][row] += n
			maxCount = max(maxCount, counts[i][row])
		})
	}
	for i := range columns {
		digits := make([]byte, rows)
		for row, n := range counts[i] {
			digits[row] = ' '
			if n > 0 {
				shade := int(14 * math.Log(float64(n)) / math.Log(float64(max(maxCount, 2)))) // from 0 to 14, on a logarithmic scale
				digits[row] = "123456789ABCDEF"[shade]
			}
		}
		h.Columns = append(h.Columns, string(digits))
	}
	return h
}
