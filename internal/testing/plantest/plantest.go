// Package plantest builds small specs and plans for tests.
package plantest

import (
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// Spec returns a spec with two stores, thread counts and value sizes, and four repeats.
func Spec(t *testing.T) experiment.Spec {
	t.Helper()
	d, err := workloads.Find("create-set-delete@1")
	testenv.Must(t, err)
	s := experiment.Defaults()
	s.Workloads = []experiment.Workload{{Definition: d, Params: map[string][]string{"size": {"1", "2"}}}}
	s.Stores = []string{"a", "b"}
	s.Threads = []int{1, 10}
	s.Repeat = 4
	s.Seed = 9
	return s
}

// Plan returns the plan of one run on three nodes of the store "a", after a change to its spec.
func Plan(t *testing.T, change func(*experiment.Spec)) *experiment.Plan {
	t.Helper()
	s := Spec(t)
	s.Stores = []string{"a"}
	s.Threads = []int{1}
	s.Repeat = 1
	s.Setups[0].Nodes = []int{3}
	s.Workloads[0].Params = nil
	s.DataDir = "/data"
	s.Timeout = time.Second
	change(&s)
	return PlanOf(t, s)
}

// Repeated returns a change that sets the number of repeats.
func Repeated(n int) func(*experiment.Spec) { return func(s *experiment.Spec) { s.Repeat = n } }

// Paired returns a paired plan for the stores "a" and "b", with a warm-up and one measured phase.
func Paired(t *testing.T, change func(*experiment.Spec)) *experiment.Plan {
	t.Helper()
	definition, err := workload.Parse("w.yaml", []byte(`{name: w, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 1},
  phases: [{name: warm, warmup: true, mix: {create: 1}, for: 1s}, {name: create, mix: {create: 1}, for: 260ms}]}`))
	testenv.Must(t, err)
	return Plan(t, func(s *experiment.Spec) {
		s.Paired = true
		s.Stores = []string{"a", "b"}
		s.Workloads = []experiment.Workload{{Definition: definition}}
		change(s)
	})
}

// Matrix is like [Paired], but with two cluster sizes and three thread counts.
func Matrix(t *testing.T, change func(*experiment.Spec)) *experiment.Plan {
	t.Helper()
	return Paired(t, func(s *experiment.Spec) {
		s.Setups[0].Nodes = []int{1, 3}
		s.Threads = []int{1, 16, 4}
		s.Repeat = 1
		change(s)
	})
}

// Parse parses an experiment file that names built-in workloads.
func Parse(source string) (experiment.Spec, error) {
	return experiment.ParseFile("x.yaml", []byte(source), workloads.Find)
}

// ParseAndPlan returns the plan of an experiment file.
func ParseAndPlan(source string) (*experiment.Plan, error) {
	spec, err := Parse(source)
	if err != nil {
		return nil, err
	}
	return experiment.NewPlan(spec)
}

// WithFaults returns a workload whose first phase has the faults, which are the items of a YAML list.
func WithFaults(t *testing.T, faults string) *workload.Definition {
	t.Helper()
	d, err := workload.Parse("w.yaml", []byte("name: w\nversion: 1\nsummary: s\nsource: t\nkeys: {space: thread}\nvalues: {size: 1}\nphases:\n"+
		"  - {name: bad, mix: {set: 1}, for: 10s, faults: ["+faults+"]}\n  - {name: good, mix: {set: 1}, for: 1s}\n"))
	testenv.Must(t, err)
	return d
}

// CacheSizing returns a sizing of cache-directory@2. `params` has the form "name=value name=value".
func CacheSizing(t *testing.T, params string) experiment.Spec {
	t.Helper()
	d, err := workloads.Find("cache-directory@2")
	testenv.Must(t, err)
	spec := experiment.Defaults()
	spec.Stores = []string{"etcd"}
	spec.Sizing = []float64{1, 4}
	spec.Require = []string{"p99<50ms"}
	spec.Workloads = []experiment.Workload{{Definition: d, Params: map[string][]string{}}}
	for param := range strings.FieldsSeq(params) {
		name, value, _ := strings.Cut(param, "=")
		spec.Workloads[0].Params[name] = []string{value}
	}
	return spec
}

// PlanOf returns the plan of a spec, or fails the test.
func PlanOf(t *testing.T, spec experiment.Spec) *experiment.Plan {
	t.Helper()
	plan, err := experiment.NewPlan(spec)
	testenv.Must(t, err)
	return plan
}
