package compose

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/answerchoice"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/answer"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file archives experiments with known results, and asks about them as the commands do.

// flaw is something that an answer must not hide.
type flaw int

const (
	flawless flaw = iota
	failsRequests
	isInvalid
	violates
	flawCount
)

// The phases of the planted workloads. One thread writes, and the other reads.
const (
	mixedPhase   = "{name: load, for: 9s, mix: {set: 1, get: 1}}"
	faultyPhase  = "{name: load, for: 9s, mix: {set: 1, get: 1}, faults: [{do: kill, to: leader, at: 3s, for: 1s}]}"
	groupedPhase = "{name: load, for: 9s, groups: [{name: writers, threads: 1, mix: {set: 1}}, {name: readers, threads: 1, mix: {get: 1}}]}"
)

// plantedExperiment has a run for each repeat, cluster size and side whose speed is not 0.
type plantedExperiment struct {
	workload, phase string
	key             string // "store" or "option.mode"
	speeds          []float64
	nodes           []int
	repeats         int
	paired          bool
	flaw            flaw // of the last side
}

var sideNames = []string{"alpha", "beta", "delta", "gamma", "kappa", "omega", "sigma", "theta"}

type plantedArchive struct {
	*archive.Archive
	random *rand.Rand
}

func newPlantedArchive(t *testing.T, seed int) plantedArchive {
	a, err := archive.Open(t.Context(), filepath.Join(t.TempDir(), "planted.db"))
	testenv.Must(t, err)
	t.Cleanup(func() { testenv.Must(t, a.Close()) })
	return plantedArchive{a, rand.New(rand.NewPCG(uint64(seed), 1))}
}

func (a plantedArchive) add(t *testing.T, e plantedExperiment) {
	const template = "{name: %s, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10}, phases: [%s]}"
	source := fmt.Sprintf(template, e.workload, e.phase)
	d, err := workload.Parse(e.workload, []byte(source))
	testenv.Must(t, err)
	testenv.Must(t, a.Workload(t.Context(), record.Workload{Name: d.Name, Version: 1, SHA256: d.SHA256(), Definition: d.Canonical(), Source: source}))
	environment, err := a.Environment(t.Context(), record.Environment{CPU: "a CPU", Cores: 8})
	testenv.Must(t, err)
	r := comparisontest.Record{Workload: d.Name, WorkloadSHA256: d.SHA256(), Threads: 2, Connections: 1, Paired: e.paired}
	r.Experiment, err = a.BeginExperiment(t.Context(), record.Experiment{Plan: json.RawMessage(`{"version":1,"runs":[]}`), Command: "benchctl run " + d.Name})
	testenv.Must(t, err)
	for r.Repeat = range e.repeats {
		for _, r.Nodes = range e.nodes {
			for side, speed := range e.speeds {
				if speed == 0 {
					continue
				}
				r.Store = sideNames[side]
				if e.key != "store" {
					r.Store = "etcd"
					r.Options = map[string]string{"mode": sideNames[side]}
				}
				run := comparisontest.Measured(t, []comparisontest.Record{r}).Runs[0]
				run.Environment = environment
				f := e.flaw
				if side < len(e.speeds)-1 || f == violates && r.Repeat > 0 {
					f = flawless
				}
				a.addRun(t, run, e.phase, speed*math.Exp(0.03*a.random.NormFloat64()), f)
				r.Position++
			}
		}
	}
}

func (a plantedArchive) addRun(t *testing.T, run record.Run, phase string, speed float64, f flaw) {
	const perThread = 1100 // enough for a p99
	latency := time.Duration(8e6 / speed)
	p := record.Phase{Name: "load"}
	if phase == groupedPhase {
		p.Groups = []record.Group{{Name: "writers", Threads: 1}, {Name: "readers", FirstThread: 1, Threads: 1}}
	}
	w, err := a.BeginRun(t.Context(), run, []record.Phase{p})
	testenv.Must(t, err)
	testenv.Must(t, w.Started(time.Now(), ""))
	testenv.Must(t, w.PhaseStarted(0, 0))
	var end int64
	for thread, op := range []sample.Op{sample.OpSet, sample.OpGet} {
		end = 0
		samples := make([]sample.Sample, perThread<<thread)
		for i := range samples {
			samples[i] = sample.Sample{Op: op, Intended: end, Start: end, Latency: int64(latency) >> thread}
			if phase == faultyPhase && i == len(samples)/2 {
				samples[i].Latency = 100 * int64(latency)
			}
			end = samples[i].End()
		}
		if f == failsRequests {
			samples[9].Status = sample.Timeout
		}
		testenv.Must(t, w.Chunk(sample.Header{Thread: thread, Count: len(samples)}, sample.NewEncoder().Append(nil, samples)))
	}
	if phase == faultyPhase {
		at := perThread / 2 * latency
		over := at + 100*latency
		testenv.Must(t, w.Fault(record.Fault{Phase: "load", Action: "kill", Target: "leader", Nodes: []string{"node-1"}, Injected: at, Lifted: over, Undone: over}))
	}
	testenv.Must(t, w.PhaseEnded(0, time.Duration(end), 3*perThread, 0))
	if f == isInvalid {
		testenv.Must(t, w.AddWarnings(warning.GeneratorLimit.New(warning.Phase("load"), warning.String("resource", "CPU"), warning.Detail("it stalled"))))
	}
	verdict := record.Verdict{Phase: "load", Property: "read-back", Result: record.Held, Checked: 10}
	state, failure := record.Complete, ""
	if f == violates {
		verdict.Result = record.Violated
		state, failure = record.Failed, "a write was lost"
	}
	testenv.Must(t, w.Verdict(verdict))
	testenv.Must(t, w.Finish(t.Context(), state, failure))
}

// reply is the answer to a query, in all its forms.
type reply struct {
	answer.Answer
	notes  answer.Answer
	result *results.Result
	json   []byte
	views  []view
}

// view is an answer in one format and width.
type view struct {
	columns int
	text    string
}

func (v view) String() string { return fmt.Sprintf("at %d columns:\n%s", v.columns, v.text) }

// prose returns the words of the view, without line breaks and markup.
func (v view) prose() string {
	return strings.Join(strings.Fields(strings.NewReplacer("`", "", `\`, "", "*", "", "|", " ").Replace(v.text)), " ")
}

func selecting(t *testing.T, text string) *selection.Expression {
	expression, err := selection.Parse(text)
	testenv.Must(t, err)
	return expression
}

func (a plantedArchive) ask(t *testing.T, q results.Query) reply {
	q.OverTime = true
	r, err := results.Of(t.Context(), a.Archive, q)
	testenv.Must(t, err)
	encoded, err := json.Marshal(jsondoc.NewDifferences(r.Differences, r.ForJSON()))
	testenv.Must(t, err)
	choice, err := answerchoice.Lead(t.Context(), r, a.Archive, q)
	testenv.Must(t, err)
	scope, err := ScopeOf(t.Context(), a.Archive, q, r, choice)
	testenv.Must(t, err)
	build := func(p Printer) answer.Answer {
		p.Scope = scope
		return p.NewBuilder(tables.WithOneVerdict(r.Comparison), r.Differences).build()
	}
	short := build(Printer{More: "--notes"})
	return reply{short, build(Printer{}), r, encoded, viewsOfAnswer(t, short)}
}

func viewsOfAnswer(t *testing.T, a answer.Answer) (views []view) {
	for _, columns := range []int{40, 80, 200} {
		text := &fixedWidth{columns: columns}
		testenv.Must(t, a.Document().Write(text, document.Text))
		markdown := &fixedWidth{columns: columns}
		testenv.Must(t, a.Document().Write(markdown, document.Markdown))
		views = append(views, view{columns, text.String()}, view{columns, markdown.String()})
	}
	return views
}
