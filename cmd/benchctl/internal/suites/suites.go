// Package suites holds the experiments that benchctl ships. Each version of a suite has
// one experiment file per form, named NAME@VERSION.FORM.yaml. A released file never
// changes.
package suites

import (
	"crypto/sha256"
	"embed"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/spelling"
	"github.com/benchctl/benchctl/core/workload"
	"github.com/benchctl/benchctl/internal/commands/catalog"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/workloads"
)

//go:embed *.yaml
var files embed.FS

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
	// AddsWarmUp means that such a workload gets the suite's warm-up if it has none: see [Suite.AddWarmUp].
	AddsWarmUp bool
	// MixedWorkload, if set, replaces the suite's workload when the parameter [MixParam] is given.
	MixedWorkload string
	// WithoutDiskFaults, if set, is the version that the bare name means where disk faults
	// cannot be injected.
	WithoutDiskFaults int
}

// shipped lists the versions of each suite in ascending order.
var shipped = []Suite{
	{Name: "capacity", Version: 1},
	{Name: "choose-a-store", Version: 1},
	{Name: "choose-a-store", Version: 2},
	{Name: "choose-a-store", Version: 3},
	{Name: "compare-stores", Version: 1, TakesWorkload: true},
	{Name: "compare-stores", Version: 2, TakesWorkload: true, MixedWorkload: "put-get-mix@1"},
	{Name: "compare-stores", Version: 3, TakesWorkload: true, MixedWorkload: "put-get-mix@1"},
	{Name: "compare-stores", Version: 4, TakesWorkload: true, MixedWorkload: "put-get-mix@1"},
	{Name: "compare-stores", Version: 5, TakesWorkload: true, AddsWarmUp: true, MixedWorkload: "put-get-mix@1"},
	{Name: "etcd-release", Version: 1, Binaries: []string{"BASELINE", "CANDIDATE"}},
	{Name: "etcd-release", Version: 2, Binaries: []string{"BASELINE", "CANDIDATE"}},
	{Name: "etcd-release", Version: 3, Binaries: []string{"BASELINE", "CANDIDATE"}},
	{Name: "etcd-release", Version: 4, Binaries: []string{"BASELINE", "CANDIDATE"}, WithoutDiskFaults: 3},
	{Name: "sizing", Version: 1, TakesWorkload: true},
	{Name: "sizing", Version: 2, TakesWorkload: true},
	{Name: "sizing", Version: 3, TakesWorkload: true},
	{Name: "sizing", Version: 4, TakesWorkload: true},
	{Name: "sizing", Version: 5, TakesWorkload: true, AddsWarmUp: true},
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
	return Suite{}, fmt.Errorf("there is no suite %q%s: `benchctl suite list` shows the suites", ref, spelling.Meant(ref, Names()))
}

// Spec returns the experiment of one form of the suite.
func (s Suite) Spec(form string) (experiment.Spec, error) {
	file := s.Ref() + "." + form + ".yaml"
	source, err := files.ReadFile(file)
	if err != nil {
		return experiment.Spec{}, err
	}
	spec, err := experiment.ParseFile(file, source, workloads.Find)
	if err != nil {
		return spec, err
	}
	spec.Suite = &experiment.Suite{Ref: s.Ref(), Form: form, SHA256: fmt.Sprintf("%x", sha256.Sum256(source))}
	spec.Labels["suite"], spec.Labels["form"] = s.Ref(), form
	return spec, nil
}

// Arguments returns the names of the suite's command-line arguments.
func (s Suite) Arguments() []string {
	if s.TakesWorkload {
		return []string{"[WORKLOAD]"}
	}
	return s.Binaries
}

// SetWorkload replaces the workload of the suite's experiment by the one that its arguments name, if
// any. Of the suite's parameters, another workload gets only the duration. It returns the unused
// arguments.
func (s Suite) SetWorkload(spec *experiment.Spec, args []string, from catalog.Catalog) (rest []string, err error) {
	if !s.TakesWorkload || len(args) == 0 {
		return args, nil
	}
	if len(args) > 1 {
		return nil, errkind.Usagef("suite %s takes one workload, but got %q too", s.Name, args[1])
	}
	definition, err := from.FindWorkload(args[0])
	if err != nil {
		return nil, err
	}
	w := &spec.Workloads[0]
	isOther := definition.Name != w.Definition.Name
	w.Definition = definition
	w.Unversioned = args[0] == definition.Name
	maps.DeleteFunc(w.Params, func(name string, _ []string) bool {
		return !declares(definition, name) || isOther && name != "duration"
	})
	spec.Seed = definition.Seed
	return nil, nil
}

func declares(d *workload.Definition, param string) bool {
	return slices.ContainsFunc(d.Params, func(p workload.Param) bool { return p.Name == param })
}

// AddWarmUp gives a workload without a warm-up that of the suite's own workload, unless the user has chosen
// one. An existing cluster gets no load that the user has not asked for.
func (s Suite) AddWarmUp(spec *experiment.Spec) error {
	const param = "warmup"
	w := &spec.Workloads[0]
	if !s.AddsWarmUp || !w.Definition.Takes(param) || declares(w.Definition, param) || w.Params[param] != nil {
		return nil
	}
	if len(spec.Setups[0].Endpoints) > 0 {
		spec.NoteAdaptation("no warm-up, because the workload has none and a running cluster gets one only with --warmup auto")
		return nil
	}
	own, err := s.Spec(spec.Suite.Form)
	if err != nil {
		return err
	}
	w.Params[param] = own.Workloads[0].Params[param]
	if w.Params[param] == nil {
		w.Params[param] = []string{workload.Auto}
	}
	spec.NoteAdaptation("a warm-up for each kind of operation, because the workload has none")
	return nil
}

// MixParam is the parameter that asks for a mix with a percentage of reads.
const MixParam = "reads"

// SetMix gives the suite's experiment its mixed workload if one of the user's parameters, each in the
// form NAME=VALUE, asks for that.
func (s Suite) SetMix(spec *experiment.Spec, params []string) error {
	asksForMix := func(param string) bool {
		name, _, _ := strings.Cut(param, "=")
		return input.Trim(name) == MixParam
	}
	if s.MixedWorkload == "" || !slices.ContainsFunc(params, asksForMix) {
		return nil
	}
	definition, err := workloads.Find(s.MixedWorkload)
	if err != nil {
		return err
	}
	spec.Workloads[0].Definition = definition
	return nil
}

// bundled is the argument that stands for the plugin's own server.
const bundled = "bundled"

// SetBinaries gives each setup of the suite's experiment its server binary.
func (s Suite) SetBinaries(spec *experiment.Spec, binaries []string) error {
	switch {
	case len(binaries) > 0 && len(s.Binaries) == 0:
		return fmt.Errorf("suite %s takes no further arguments, but got %q", s.Name, binaries[0])
	case len(binaries) != len(s.Binaries):
		return fmt.Errorf("suite %s needs %d server binaries (%s), but got %d", s.Name, len(s.Binaries), strings.Join(s.Binaries, " "), len(binaries))
	case slices.Contains(binaries, ""):
		return errors.New("the path of a server binary is empty")
	}
	for i, binary := range binaries {
		setup, store := &spec.Setups[i], spec.Stores[0]
		if setup.Options == nil {
			setup.Options = map[string]map[string][]string{}
		}
		if setup.Options[store] == nil {
			setup.Options[store] = map[string][]string{}
		}
		if setup.Options[store]["binary"] != nil {
			return fmt.Errorf("suite %s takes its binaries as arguments: omit the option %s.binary", s.Name, store)
		}
		if binary != bundled {
			setup.Options[store]["binary"] = []string{binary}
		}
	}
	return nil
}
