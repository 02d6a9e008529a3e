package drivertest

import (
	"flag"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Run deploys a cluster and runs the conformance suite on it, or only the named cases.
// Each case is a subtest, which go test -run TestConformance/CASE runs alone. If the
// driver cannot deploy its store, setup must hold the endpoints of an existing cluster.
// Omitted options get their defaults; reads default to linearizable and the timeout to 5
// s.
//
// A failed case prints the operations that show the failure. With go test -artifacts it
// also draws them on an HTML page.
func Run(t *testing.T, d driver.Driver, setup driver.Setup, cases ...string) {
	t.Helper()
	suite := begin(t, d, setup, cases)
	conformance.Each(cases, func(name string) {
		t.Run(name, func(t *testing.T) {
			switch result := suite.Try(t.Context(), name); result.Verdict {
			case conformance.Lacking:
				testenv.Skip(t, testenv.Capability, "the driver does not support this capability")
			case conformance.Skipped:
				testenv.Skip(t, testenv.Capability, result.Detail)
			case conformance.Failed:
				t.Errorf("%s\nlook at %s\n%s%s", result.Detail, result.Suspect, conformance.Table(result.History), drawn(t, result))
			default:
				t.Logf("%s (%s)", result.Proven, result.Detail)
			}
		})
	})
}

// Results runs the conformance suite as Run does, and returns the results.
func Results(t testing.TB, d driver.Driver, setup driver.Setup, cases ...string) []conformance.Result {
	t.Helper()
	results, err := begin(t, d, setup, cases).Check(t.Context(), cases, func(*conformance.Result) {})
	if err != nil {
		t.Fatal(err)
	}
	return results
}

func begin(t testing.TB, d driver.Driver, setup driver.Setup, cases []string) *conformance.Suite {
	t.Helper()
	if err := conformance.Known(cases); err != nil {
		t.Fatal(err)
	}
	setup = Deploy(t, d, setup).Setup
	suite, err := conformance.Begin(t.Context(), conformance.Subject{Plugin: Serve(t, d), Setup: setup})
	if err != nil {
		t.Fatal(err)
	}
	return suite
}

// drawn draws the history of a failed case if go test keeps artifacts, and returns a line
// with the file's path.
func drawn(t testing.TB, result conformance.Result) string {
	if keeps := flag.Lookup("test.artifacts"); len(result.History) == 0 || keeps == nil || keeps.Value.String() != "true" {
		return ""
	}
	path := filepath.Join(t.ArtifactDir(), result.Case+".html")
	if err := result.Draw(path); err != nil {
		return "cannot visualize the history: " + err.Error()
	}
	return "history visualized in " + path
}

// Subsets of the suite. Use them when one setup already passes the whole suite, to test a
// variant that differs in only one respect.
var (
	// EveryRequest makes the driver send each kind of request once. Use it for another way
	// of connecting, such as TLS or a password.
	EveryRequest = []string{
		"create", "set", "delete", "list", "put", "compare-and-set", "transaction-contended", "ephemeral-vanishes",
		"ephemeral-sequence", "abandon", "sequence", "watch", "await", "sync", "cancellation", "close-twice",
		"range", "versioned-write", "multi", "share", "native-lock", "native-election",
	}
	// EveryRead lists the cases that depend on read consistency. Use it for a store's
	// other read modes.
	EveryRead = []string{
		"get", "list", "compare-and-set", "transaction-readers", "ephemeral-vanishes", "sequence",
		"await", "await-many", "await-recreated", "sync", "consistency", "isolation", "range", "range-snapshot", "versioned-write",
	}
)
