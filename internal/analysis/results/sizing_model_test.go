package results_test

import (
	"context"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/resultstest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/ramp"
)

// This file executes pooled sizing experiments on stores that are modelled request by request.

// sampledWorkload has 100 writes a second, and as many reads.
const sampledWorkload = `{name: w, version: 1, summary: s, source: s, keys: {space: shared, count: 10}, values: {size: 10}, phases: [
  {name: fill, warmup: true, mix: {create: 1}, fill: true}, {name: p, mix: {set: 1, get: 1}, rate: 200, for: 30s}]}`

// request is one request to a modelled store.
type request struct {
	run      int // of the store, from 0
	multiple float64
	op       sample.Op
	at       time.Duration // since the start of the phase
}

// timedOut is the latency of a request that fails.
const timedOut = 5 * time.Second

type sampledStore struct {
	name    string
	latency func(request) time.Duration
	machine float64                // above this multiple, the shared cores are saturated
	warned  map[int]record.Warning // by run
}

type sampledArchive struct {
	*resultstest.LawArchive
	definition *workload.Definition
	multiples  []float64
	raised     bool
	thorough   bool                          // four runs hold the load for ten minutes, and there may be six
	hosts      func(run int64) []record.Host // nil for local runs
	samples    map[int64][][]sample.Sample   // by run and phase
}

func newSampledArchive(t *testing.T, multiples ...float64) *sampledArchive {
	definition, err := workload.Parse("w.yaml", []byte(sampledWorkload))
	testenv.Must(t, err)
	return &sampledArchive{
		LawArchive: resultstest.NewLawArchive(t, metric.Of("p99"), "store"),
		definition: definition,
		multiples:  multiples,
		samples:    map[int64][][]sample.Sample{},
	}
}

func (*sampledArchive) Workloads(context.Context) ([]record.Workload, error) {
	return []record.Workload{{Name: "w", Version: 1, SHA256: "w", Source: sampledWorkload}}, nil
}

func (a *sampledArchive) Scan(_ context.Context, id int64, takers []func(sample.Header, []sample.Sample)) error {
	for phase, samples := range a.samples[id] {
		takers[0](sample.Header{Phase: phase, Count: len(samples)}, samples)
	}
	return nil
}

// execute archives one run of a store, without a failover. Like an older plugin, it skips no step.
func (a *sampledArchive) execute(t *testing.T, store sampledStore, repeat int, planned sizing.NeededRun) {
	account := record.Account{Run: a.Template}
	account.ID = int64(len(a.Archived) + 1)
	account.Experiment = 1
	account.Position = planned.Position
	account.Store = store.name
	account.Threads = 1000
	account.Params = map[string]string{ramp.Param: ramp.Format(a.multiples), ramp.MethodParam: ramp.Method{Enough: 5 * time.Second}.String()}
	if a.thorough {
		account.Params[ramp.MethodParam] = ramp.Method{Hold: 150 * time.Second, Runs: 4}.String()
	}
	if w, warned := store.warned[repeat]; warned {
		warning.Add(&account.Run, w)
	}
	l, _, err := a.definition.Bind(account.Params)
	testenv.Must(t, err)
	for _, phase := range (ramp.Choice{Multiples: planned.Multiples}).Of(l).Phases[1:] {
		multiple := ramp.RoleOf(phase.Name).Multiple
		if resultstest.Exceeds(multiple, store.machine) {
			account.PhaseValues = append(account.PhaseValues, record.PhaseValue{RunID: account.ID, Phase: phase.Name, Name: metric.CPUBusy, Value: 0.99})
		}
		samples := make([]sample.Sample, 0, int(phase.Rate*phase.For.Seconds()))
		for _, op := range []sample.Op{sample.OpSet, sample.OpGet} {
			summary := record.Summary{RunID: account.ID, Phase: phase.Name, Op: op.String(), Seconds: phase.For.Seconds(), Throughput: phase.Rate / 2}
			for at := time.Duration(0); at < phase.For; at += time.Duration(2e9 / phase.Rate) {
				s := sample.Sample{Op: op, Intended: int64(at), Start: int64(at), Latency: int64(store.latency(request{repeat, multiple, op, at}))}
				if s.Latency == int64(timedOut) {
					s.Status = sample.Timeout
					summary.Errors++
				} else {
					summary.Ops++
					summary.MeanNS += s.Latency
					summary.MaxNS = max(summary.MaxNS, s.Latency)
				}
				samples = append(samples, s)
			}
			summary.MeanNS /= max(summary.Ops, 1)
			account.Summaries = append(account.Summaries, summary)
		}
		account.Phases = append(account.Phases, record.Phase{RunID: account.ID, Name: phase.Name, Begun: true, Ended: phase.For})
		a.samples[account.ID] = append(a.samples[account.ID], samples)
	}
	a.Archived = append(a.Archived, account)
}

// size executes the runs that the experiment still needs, and returns them with their verdict.
func (a *sampledArchive) size(t *testing.T, stores []sampledStore, targets ...string) *concluded.Comparison {
	t.Helper()
	var names []string
	for _, store := range stores {
		names = append(names, store.name)
	}
	for {
		s := resultstest.PlannedSizing(names, a.multiples)
		s.Pooled = true
		if a.thorough {
			s.Candidates[0].Positions = []int{0, 1, 2, 3, 4, 5}
			s.MinRuns = 4
		}
		if a.raised {
			s.Writes = 0.1
			s.RaisedWrites = 100
		}
		c := resultstest.JudgePlanned(t, a, a.Archived, s, targets)
		needed := s.Needed(func(int) bool { return true })
		if len(needed) == 0 {
			c.Verdict = verdict.OfSizing(s, 0)
			return c
		}
		next := needed[0]
		a.execute(t, stores[next.Position%len(stores)], next.Position/len(stores), next)
	}
}

// shape is a distribution of write latencies: a log-normal time, plus the rest of the stall in which a
// request arrives. Times are in seconds.
type shape struct {
	median      float64
	deployments float64 // the standard deviation of a deployment's log speed
	hiccups     float64 // per second; their median length is five times the median latency
	spread      float64 // of their log length
	period      float64 // of a stall that makes 0.5 % of the requests exceed shapeLimit
}

const shapeLimit = 0.05

// deploy returns the latency of a fresh deployment at ascending times.
func (s shape) deploy(random *rand.Rand) func(at float64) float64 {
	median := s.median * math.Exp(s.deployments*random.NormFloat64())
	offset := s.period * random.Float64()
	next := random.ExpFloat64() / s.hiccups
	resumes := 0.0
	return func(at float64) float64 {
		for ; next <= at; next += random.ExpFloat64() / s.hiccups {
			resumes = max(resumes, next+5*median*math.Exp(s.spread*random.NormFloat64()))
		}
		wait := max(resumes-at, 0)
		if s.period > 0 {
			wait = max(wait, shapeLimit+0.005*s.period-math.Mod(at+offset, s.period))
		}
		return wait + median*math.Exp(0.55*random.NormFloat64())
	}
}

// withP99 scales a shape until it has a p99 over many deployments.
func (s shape) withP99(p99 float64) shape {
	s.median = p99 / 4
	for range 2 { // the periodic stall does not scale
		random := rand.New(rand.NewPCG(76, 2))
		var latencies []float64
		for range 500 {
			latency := s.deploy(random)
			for at := 0.0; at < 300; at += 0.7 {
				latencies = append(latencies, latency(at))
			}
		}
		slices.Sort(latencies)
		s.median *= p99 / latencies[len(latencies)*99/100]
	}
	return s
}

// store returns a store whose writes have the shape, and whose reads are fast.
func (s shape) store(random *rand.Rand) sampledStore {
	var deployment func(float64) float64
	return sampledStore{name: "alpha", latency: func(r request) time.Duration {
		if r.op == sample.OpGet {
			return time.Millisecond
		}
		if r.at == 0 {
			deployment = s.deploy(random)
		}
		return time.Duration(1e9 * deployment(r.at.Seconds()))
	}}
}

// scaled returns the store with its latencies multiplied by a factor.
func (s sampledStore) scaled(factor func(request) float64) sampledStore {
	latency := s.latency
	s.latency = func(r request) time.Duration { return time.Duration(float64(latency(r)) * factor(r)) }
	return s
}
