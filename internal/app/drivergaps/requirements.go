// Package drivergaps finds the rows of the review that a driver cannot fill, and names the interface or
// field for each. It puts the questions to the code that plans the suites and builds the rows.
package drivergaps

import (
	"cmp"
	"errors"
	"reflect"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
)

// Gap is a topic of the review for which a driver lacks something.
type Gap struct {
	Rows   string   `json:"rows"`
	Needs  []string `json:"needs"`            // in the Go names of package driver, or those of the frames protocol
	Detail string   `json:"detail,omitempty"` // a refusal, or why a need could not be checked
}

// A requirement is something that a driver needs for the rows on one topic.
type requirement struct {
	rows, needs string
	// frames replaces needs for a plugin in another language. It is empty if only Go can meet the requirement.
	frames string
	// replicated hides the requirement until the driver deploys a cluster that can fail over.
	replicated bool
	// check returns nil if the requirement is met. An error other than errMissing says why it is not.
	check func(*facts) error
}

var errMissing = errors.New("missing")

func require(met bool) error {
	if met {
		return nil
	}
	return errMissing
}

// requirements is in the order of the review. docs/reference/plugins.md has the same table.
var requirements = slices.Concat([]requirement{
	{
		rows: "the store's version", needs: "Versioner",
		frames: "`version` in the reply to `open`",
		check: func(f *facts) error {
			if f.description.StoreVersion != "" {
				return nil
			}
			return f.revealed(f.interfaces.Versioner)
		},
	},
	{
		rows: "speed on shared connections", needs: "ConnectionSharer",
		check: func(f *facts) error { return require(f.description.Has(driver.CapabilitySharedConnections)) },
	},
	{
		rows: "busiest node's CPU and memory", needs: "Provisioner with Node.Command",
		frames: "the capability `provision` with each node's `command`",
		check: func(f *facts) error {
			return require(len(f.nodes) > 0 && !slices.ContainsFunc(f.nodes, func(n driver.Node) bool { return len(n.Command) == 0 }))
		},
	},
	{
		rows: "watch delay", needs: "Watcher with EphemeralCreator",
		frames: "the capabilities `watch` and `create-ephemeral`",
		check:  func(f *facts) error { return require(f.runsSizing) },
	},
	{
		rows: "replication and leader failures", needs: "Provisioner for 3 nodes",
		frames: "the capability `provision` for 3 nodes",
		check:  func(f *facts) error { return cmp.Or(f.noCluster, require(len(f.nodes) > 1)) },
	},
	{
		rows: "leader failures", needs: "LeaderFinder or Node.Leads", replicated: true,
		frames: "each node's `leads`",
		check:  func(f *facts) error { return cmp.Or(f.noCrash, f.noLeader) },
	},
	{
		rows: "silent leader", needs: "Node.Command without Node.Cgroup", replicated: true,
		frames: "each node's `command` without `cgroup`",
		check:  func(f *facts) error { return f.noSilence },
	},
	{
		rows: "timeout for a silent leader", needs: "Guarantees.FailureTimeout", replicated: true,
		frames: "`guarantees.failure_timeout_ns`",
		check: func(f *facts) error {
			return require(finding.FailingStore{Detection: f.run.Guarantees.FailureTimeout}.StateTimeout(true) != "")
		},
	},
	{
		rows: "default clients in a failure", needs: "LibraryOpener", replicated: true,
		check: func(f *facts) error { return require(f.description.Has(driver.CapabilityLibraryClients)) },
	},
	{
		rows: "sessions lost in a failure", needs: "LibraryMember with EphemeralCreator and Watcher", replicated: true,
		check: (*facts).checkMembers,
	},
}, featureRequirements(), []requirement{
	{
		rows: "read consistency", needs: "Guarantees.Features.StrongestReads and .DefaultReads",
		frames: "`guarantees.features.strongest_reads` and `.default_reads`",
		check:  func(f *facts) error { return require(f.run.DeclaresReads()) },
	},
	{
		rows: "client library", needs: "Guarantees.ClientLibrary",
		frames: "`guarantees.client_library`",
		check:  func(f *facts) error { return require(f.run.Guarantees.ClientLibrary != "") },
	},
})

func featureRequirements() (all []requirement) {
	for _, row := range scorecard.FeatureRows() {
		name := strings.ToLower(row.Name)
		field, _ := reflect.TypeFor[driver.Features]().FieldByName(row.Field)
		key, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		all = append(all, requirement{
			rows: name, needs: row.Interface,
			frames: "the capability `" + string(row.Capability) + "`",
			check:  func(f *facts) error { return require(row.Offered(f.run)) },
		}, requirement{
			rows: name, needs: "Guarantees.Features." + row.Field,
			frames: "`guarantees.features." + key + "`",
			check:  func(f *facts) error { return require(row.Declared(f.run)) },
		})
	}
	return all
}

// checkMembers also needs the sizing's whole workload, because that sets the number of members.
func (f *facts) checkMembers() error {
	switch {
	case !f.runsSizing || !f.description.Has(driver.CapabilityLibraryClients):
		return errMissing
	case f.external:
		return errors.New("not checked on an existing cluster")
	}
	return f.revealed(f.interfaces.LibraryMember)
}

// revealed checks an interface that only a running store shows.
func (f *facts) revealed(found bool) error { return cmp.Or(f.noInterfaces, require(found)) }

// gaps returns one gap for each topic with unmet requirements. The result is never nil.
func (f *facts) gaps() []Gap {
	gaps := []Gap{}
	for _, r := range requirements {
		needs := r.needs
		if f.description.Engine != nil && !*f.description.Engine {
			needs = r.frames
		}
		err := r.check(f)
		tooFewNodes := r.replicated && len(f.nodes) < 2
		if err == nil || needs == "" || tooFewNodes {
			continue
		}
		if len(gaps) == 0 || gaps[len(gaps)-1].Rows != r.rows {
			gaps = append(gaps, Gap{Rows: r.rows})
		}
		gap := &gaps[len(gaps)-1]
		gap.Needs = append(gap.Needs, needs)
		if !errors.Is(err, errMissing) {
			gap.Detail = err.Error()
		}
	}
	return gaps
}
