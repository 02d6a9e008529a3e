package drivergaps

import (
	"errors"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// complete returns the facts of a driver that fills every row.
func complete() *facts {
	features := driver.Features{
		EphemeralKeys: driver.BuiltIn, SequentialKeys: driver.ByDriver, Watches: driver.BuiltIn,
		CompareAndSet: driver.BuiltIn, Transactions: driver.BuiltIn, Locks: driver.ByDriver,
		StrongestReads: driver.Linearizable, DefaultReads: driver.Stale,
	}
	return &facts{
		description: protocol.Description{Capabilities: []driver.Capability{driver.CapabilitySharedConnections, driver.CapabilityLibraryClients}},
		run: &scorecard.DeclaredRun{
			Run:        &record.Run{Capabilities: []string{"create-ephemeral", "create-sequential", "watch", "compare-and-set", "transaction", "ephemeral-sequential"}},
			Guarantees: &driver.Guarantees{Features: features, FailureTimeout: time.Second, ClientLibrary: "client 1"},
		},
		nodes:      slices.Repeat([]driver.Node{{Command: []string{"server"}}}, 3),
		runsSizing: true,
		interfaces: protocol.Interfaces{Versioner: true, LibraryMember: true},
	}
}

func needsOf(f *facts) (needs []string) {
	for _, gap := range f.gaps() {
		needs = append(needs, gap.Needs...)
	}
	return needs
}

func without(capability driver.Capability) func(*facts) {
	return func(f *facts) {
		f.description.Capabilities = slices.DeleteFunc(f.description.Capabilities, func(c driver.Capability) bool { return c == capability })
		f.run.Capabilities = slices.DeleteFunc(f.run.Capabilities, func(c string) bool { return c == string(capability) })
	}
}

func TestEachRequirementIsNamedOnlyIfItIsUnmet(t *testing.T) {
	if gaps := complete().gaps(); gaps == nil || len(gaps) > 0 {
		t.Fatalf("a complete driver has the gaps %#v", gaps)
	}
	const members = "LibraryMember with EphemeralCreator and Watcher"
	removals := map[string]func(*facts){
		"Versioner":                        func(f *facts) { f.interfaces.Versioner = false },
		"ConnectionSharer":                 without(driver.CapabilitySharedConnections),
		"Provisioner with Node.Command":    func(f *facts) { f.nodes[1].Command = nil },
		"Watcher with EphemeralCreator":    func(f *facts) { f.runsSizing = false },
		"Provisioner for 3 nodes":          func(f *facts) { f.nodes = f.nodes[:1] },
		"LeaderFinder or Node.Leads":       func(f *facts) { f.noLeader = errors.New("no leader") },
		"Node.Command without Node.Cgroup": func(f *facts) { f.noSilence = errors.New("in a container") },
		"Guarantees.FailureTimeout":        func(f *facts) { f.run.Guarantees.FailureTimeout = 0 },
		"LibraryOpener":                    without(driver.CapabilityLibraryClients),
		members:                            func(f *facts) { f.interfaces.LibraryMember = false },
		"EphemeralCreator":                 without(driver.CapabilityCreateEphemeral),
		"SequentialCreator":                without(driver.CapabilityCreateSequential),
		"Watcher":                          without(driver.CapabilityWatch),
		"CompareAndSetter":                 without(driver.CapabilityCompareAndSet),
		"Transactor":                       without(driver.CapabilityTransaction),
		"EphemeralSequentialCreator":       without(driver.CapabilityEphemeralSequential),
		"Guarantees.ClientLibrary":         func(f *facts) { f.run.Guarantees.ClientLibrary = "" },

		"Guarantees.Features.StrongestReads and .DefaultReads": func(f *facts) { f.run.Guarantees.Features.DefaultReads = "" },
	}
	for _, row := range scorecard.FeatureRows() {
		removals["Guarantees.Features."+row.Field] = func(f *facts) {
			reflect.ValueOf(&f.run.Guarantees.Features).Elem().FieldByName(row.Field).SetZero()
		}
	}
	for _, r := range requirements {
		t.Run(r.needs, func(t *testing.T) {
			if removals[r.needs] == nil {
				t.Fatal("the test does not remove this requirement")
			}
			f := complete()
			removals[r.needs](f)
			want := []string{r.needs}
			if r.needs == "LibraryOpener" || r.needs == "Watcher with EphemeralCreator" {
				want = append(want, members)
			}
			if got := needsOf(f); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

func TestASingleNodeHasOneGapForAllFailures(t *testing.T) {
	f := complete()
	f.nodes = f.nodes[:1]
	f.noCrash = errors.New("there is no other node")
	f.run.Guarantees.FailureTimeout = 0
	without(driver.CapabilityLibraryClients)(f)
	if got := needsOf(f); len(got) != 1 {
		t.Errorf("got %q", got)
	}
}

func TestAnotherLanguageIsNotAskedForGo(t *testing.T) {
	f := complete()
	f.description = protocol.Description{Engine: new(false)}
	if got := needsOf(f); len(got) > 0 {
		t.Errorf("a complete plugin needs %q", got)
	}
	without(driver.CapabilityCreateSequential)(f)
	f.run.Guarantees.Features.CompareAndSet = ""
	want := []string{"the capability `create-sequential`", "`guarantees.features.compare_and_set`"}
	if got := needsOf(f); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnUncheckedInterfaceIsAGap(t *testing.T) {
	f := complete()
	f.noInterfaces = errors.New("too old")
	gaps := f.gaps()
	if len(gaps) != 2 || gaps[0].Detail != "too old" || gaps[1].Detail != "too old" {
		t.Errorf("got %+v", gaps)
	}
}

func TestEveryNameIsInTheSDKAndInTheManual(t *testing.T) {
	read := func(pattern string) (text string) {
		files, _ := filepath.Glob(testenv.Path(pattern))
		for _, file := range files {
			content, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			text += string(content)
		}
		return text
	}
	sdk := read("core/driver/*.go")
	_, section, _ := strings.Cut(read("docs/reference/plugins.md"), "## Filling the review")
	section, _, _ = strings.Cut(section, "\n## ")
	for _, r := range requirements {
		for _, name := range regexp.MustCompile(`[A-Z]\w+`).FindAllString(r.needs, -1) {
			if !regexp.MustCompile(`(?m)^(type |\t)` + name + ` `).MatchString(sdk) {
				t.Errorf("package driver has no %s", name)
			}
			ofFeatures := slices.ContainsFunc(scorecard.FeatureRows(), func(row scorecard.FeatureRow) bool { return row.Field == name })
			if !ofFeatures && !regexp.MustCompile(`\b`+name+`\b`).MatchString(section) {
				t.Errorf("docs/reference/plugins.md does not say that %s fills the rows on %s", name, r.rows)
			}
		}
	}
}
