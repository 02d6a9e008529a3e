package drivertest

import (
	"flag"
	"path/filepath"
	"testing"

	"github.com/benchctl/benchctl/core/conformance"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/testenv"
)

// Run puts a driver through the conformance suite, or those of its cases that are
// named, on a cluster that it deploys for the test. Each case is a subtest, which go
// test -run TestConformance/CASE carries out alone. A driver that cannot deploy its
// store needs the endpoints of one in the setup. Options that are left out have their
// defaults, as have reads (linearizable) and the timeout (5 s).
//
// A case that fails shows the operations that prove it, and with go test -artifacts
// draws them as a page for a browser.
func Run(t *testing.T, d driver.Driver, setup driver.Setup, cases ...string) {
	t.Helper()
	suite := begin(t, d, setup, cases)
	conformance.Each(cases, func(name string) {
		t.Run(name, func(t *testing.T) {
			switch result := suite.Try(t.Context(), name); result.Verdict {
			case conformance.Lacking:
				testenv.Skip(t, testenv.Capability, "the driver does not offer it")
			case conformance.Failed:
				t.Errorf("%s\n%s%s", result.Detail, conformance.Table(result.History), drawn(t, result))
			default:
				t.Logf("%s (%s)", result.Proven, result.Detail)
			}
		})
	})
}

// Results puts a driver through the suite as Run does, and returns what came of it.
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

// drawn draws the history of a failure if go test keeps files, and says where.
func drawn(t testing.TB, result conformance.Result) string {
	if keeps := flag.Lookup("test.artifacts"); len(result.History) == 0 || keeps == nil || keeps.Value.String() != "true" {
		return ""
	}
	path := filepath.Join(t.ArtifactDir(), result.Case+".html")
	if err := result.Draw(path); err != nil {
		return "it could not be drawn: " + err.Error()
	}
	return "drawn in " + path
}

// Cases for setups that differ from one that passes them all in one thing alone.
var (
	// EveryRequest are those in which a driver asks of its store whatever it can, once:
	// for another way to connect, such as by TLS or with a password.
	EveryRequest = []string{
		"create", "set", "delete", "list", "put", "compare-and-set", "transaction-contended", "ephemeral-vanishes",
		"ephemeral-sequence", "abandon", "sequence", "watch", "await", "sync", "cancellation", "close-twice",
	}
	// EveryRead are those in which it shows what reads promise: for the other reads of a
	// store.
	EveryRead = []string{
		"get", "list", "compare-and-set", "transaction-readers", "ephemeral-vanishes", "sequence",
		"await", "await-many", "await-recreated", "sync", "consistency", "isolation",
	}
)
