// Package suites makes the experiments that benchctl ships from [design.SuiteFiles].
package suites

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/workloads"
)

// The forms of a suite.
const (
	Quick    = "quick"
	Thorough = "thorough"
)

// Suite is one version of a built-in experiment.
type Suite struct {
	Name    string
	Version int
	// Binaries names the suite's command-line arguments. Each argument is the server
	// binary of one setup, in the order of the setups.
	Binaries []string
	// TakesWorkload means that an optional argument replaces the suite's workload.
	TakesWorkload bool
	// MixedWorkload, if set, replaces the suite's workload when the parameter [MixParam] is given.
	MixedWorkload string
	// WithoutDiskFaults, if set, is the version that the bare name means where disk faults
	// cannot be injected.
	WithoutDiskFaults int
}

// shipped lists the versions of each suite in ascending order.
var shipped = []Suite{
	{Name: "capacity", Version: 1},
	{Name: "choose-a-store", Version: 3},
	{Name: "choose-a-store", Version: 4},
	{Name: "compare-stores", Version: 5, TakesWorkload: true, MixedWorkload: "put-get-mix@1"},
	{Name: "etcd-release", Version: 3, Binaries: []string{"BASELINE", "CANDIDATE"}},
	{Name: "etcd-release", Version: 4, Binaries: []string{"BASELINE", "CANDIDATE"}, WithoutDiskFaults: 3},
	{Name: "sizing", Version: 5, TakesWorkload: true},
}

// Ref returns name@version.
func (s Suite) Ref() string { return fmt.Sprintf("%s@%d", s.Name, s.Version) }

// Names returns the names of all suites.
func Names() (names []string) {
	for _, s := range shipped {
		names = append(names, s.Name)
	}
	return slices.Compact(names)
}

// Find returns the current version of a suite by its name, or any version by name@version.
func Find(ref string) (Suite, error) {
	for _, s := range slices.Backward(shipped) {
		if ref == s.Name || ref == s.Ref() {
			return s, nil
		}
	}
	if successor := design.SuiteSuccessor(ref); successor != "" {
		return Suite{}, fmt.Errorf("suite %s has been removed: name %s instead", ref, successor)
	}
	return Suite{}, fmt.Errorf("there is no suite %q%s: `benchctl suite list` shows the suites", ref, usererr.DidYouMean(ref, Names()))
}

// Spec returns the experiment of one form of the suite.
func (s Suite) Spec(form string) (experiment.Spec, error) {
	file := s.Ref() + "." + form + ".yaml"
	source, err := design.SuiteFiles.ReadFile("suites/" + file)
	if err != nil {
		return experiment.Spec{}, err
	}
	spec, err := experiment.ParseFile(file, source, workloads.Find)
	if err != nil {
		return spec, err
	}
	spec.Suite = &design.Suite{Ref: s.Ref(), Form: form, SHA256: fmt.Sprintf("%x", sha256.Sum256(source))}
	spec.Fair = spec.FairAlways // a released version keeps its runs, so only its file can turn fair settings on
	spec.MarkAsDefaults()
	for i := range spec.Workloads {
		spec.Workloads[i].SuiteWarmUp = true
	}
	maps.Copy(spec.Labels, spec.Suite.Labels())
	return spec, nil
}

// Arguments returns the names of the suite's command-line arguments.
func (s Suite) Arguments() []string {
	if s.TakesWorkload {
		return []string{"[WORKLOAD]"}
	}
	return s.Binaries
}
