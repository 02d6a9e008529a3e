package conformance_test

import (
	"slices"
	"strings"
	"sync"
	"testing"

	"go.uber.org/goleak"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func TestCorrectDriverPasses(t *testing.T) {
	t.Parallel()
	var group sync.WaitGroup
	for name, test := range map[string]struct {
		driver driver.Driver
		reads  driver.Consistency
		lacks  []string
	}{
		"linearizable reads":        {wholeDriver(""), driver.Linearizable, nil},
		"sequential reads, a sync":  {wholeDriver(""), driver.Sequential, nil},
		"sequential reads, no sync": {lateDriver("", driver.Sequential), driver.Sequential, []string{"sync"}},
		"stale reads, no sync":      {lateDriver("", driver.Stale), driver.Sequential, []string{"sync"}},
	} {
		group.Go(func() { // these mostly wait, so run them concurrently
			results := drivertest.Results(t, test.driver, driver.Setup{Reads: test.reads})
			for _, r := range results {
				want := conformance.Passed
				if slices.Contains(test.lacks, r.Case) || r.Case == "failover" {
					want = conformance.Lacking
				}
				if r.Verdict != want || want == conformance.Passed && r.Proven+r.Detail == "" {
					t.Errorf("%s: %s: %s: %s\n%s", name, r.Case, r.Verdict, r.Detail, conformance.Table(r.History))
				}
			}
			if len(results) != len(conformance.Cases()) {
				t.Errorf("%s: %d of %d cases", name, len(results), len(conformance.Cases()))
			}
		})
	}
	group.Wait()
}

func TestLockNeedsNoFencingTokens(t *testing.T) {
	t.Parallel()
	results := drivertest.Results(t, wholeDriver("has no fencing tokens"), driver.Setup{}, "native-lock")
	if len(results) != 1 || results[0].Verdict != conformance.Passed {
		t.Errorf("got %+v", results)
	}
}

// faults lists, for each case, the driver bugs that it must detect.
var faults = map[string][]fault{
	"create":                    {"creates what is present", "classes an error wrongly"},
	"set":                       {"sets what is absent"},
	"delete":                    {"deletes what is absent", "deletes neighbours"},
	"get":                       {"returns nothing for what is absent"},
	"values":                    {"keeps the caller's slice"},
	"list":                      {"lists without order", "lists neighbours"},
	"put":                       {"puts nothing where nothing is"},
	"compare-and-set":           {"sets without comparing"},
	"compare-and-set-contended": {"compares before it sets"},
	"transaction":               {"sets what is there of a transaction"},
	"transaction-readers":       {"shows half of a transaction"},
	"transaction-contended":     {"mixes transactions"},
	"range":                     {"ignores the limit of a range", "lists neighbours"},
	"range-snapshot":            {"reads each page at a new revision"},
	"versioned-write":           {"returns no version with a conflict", "takes version 0 for any version"},
	"versioned-write-contended": {"compares before it updates"},
	"create-leased":             {"never expires a lease", "ends a lease with its session"},
	"update-leased":             {"keeps the old lifetime in an update", "drops the lease in an update"},
	"multi":                     {"ignores the checks of a multi", "executes a multi up to its failure"},
	"compact-history":           {"compacts current values", "never compacts"},
	"share":                     {"opens a session for each handle", "closes a session with its handle"},
	"ephemeral-vanishes":        {"leaves ephemeral keys behind", "makes an ephemeral key last when it is set", "takes ephemeral keys of others away"},
	"ephemeral-replaced":        {"takes what replaced an ephemeral key"},
	"ephemeral-stays":           {"gives up an idle session"},
	"ephemeral-sequence":        {"leaves numbered ephemeral keys behind"},
	"ephemeral-sequence-shared": {"gives an ephemeral number twice"},
	"abandon": {
		"tells the store that a session is abandoned", "gives signs of life for an abandoned session",
		"takes others down with an abandoned session", "closes an abandoned session in order", "takes what replaced an ephemeral key",
	},
	"sequence":            {"numbers by session", "numbers without zeros in front"},
	"sequence-concurrent": {"gives a number twice"},
	"watch":               {"watches neighbours"},
	"watch-values":        {"gives the value before a change", "gives no value of a change"},
	"watch-burst":         {"drops an event of a watch", "swaps events of a watch"},
	"watch-ends":          {"never closes the channel of a watch"},
	"await":               {"waits for what is so already", "does not wait"},
	"await-many":          {"wakes one of many"},
	"await-recreated":     {"looks for a key now and then"},
	"await-cancelled":     {"waits on when it is cancelled", "does not survive a cancelled wait", "calls a cancelled wait unavailable"},
	"await-long":          {"gives up a wait"},
	"sync":                {"does not wait for a sync"},
	"consistency":         {"serves stale reads"},
	"isolation":           {"mixes sessions up"},
	"cancellation":        {"does not survive a cancelled operation"},
	"close-twice":         {"fails when a session is closed twice", "fails when its store is closed twice"},
	"reopen":              {"empties the store when it is opened", "empties the store when it is closed"},
	"clean":               {"cleans nothing", "cleans neighbours"},
	"guarantees":          {"declares no durability", "does not say what it is"},
	"counting":            {"loses an acknowledged create"},

	"native-lock":               {"locks nothing", "admits all waiters", "repeats a fencing token", "releases the lock of another session"},
	"native-lock-cancelled":     {"grants a cancelled lock", "waits on when it is cancelled"},
	"native-lock-scope":         {"has one lock for all prefixes", "leaves ephemeral keys behind"},
	"native-election":           {"elects everyone"},
	"native-election-cancelled": {"grants a cancelled lock"},
	"native-election-scope":     {"leaves ephemeral keys behind"},
}

func TestBrokenDriverFailsMatchingCase(t *testing.T) {
	t.Parallel()
	var group sync.WaitGroup
	for _, name := range conformance.Cases() {
		if len(faults[name]) == 0 && name != "failover" { // see TestFailoverCase
			t.Errorf("no driver is broken so that %s fails", name)
		}
		for _, broken := range faults[name] {
			group.Go(func() { // these mostly wait, so run them concurrently
				fails(t, name, string(broken), wholeDriver(broken))
			})
		}
	}
	for name, broken := range map[string]fault{
		"create": "creates what is present", "transaction": "sets what is there of a transaction", "counting": "loses an acknowledged create",
	} {
		group.Go(func() { fails(t, name, string(broken)+", and its reads are late", lateDriver(broken, driver.Stale)) })
	}
	group.Wait()
}

// fails checks that the driver fails the case with an explanation, and not by timing out.
func fails(t *testing.T, name, broken string, d driver.Driver) {
	for _, r := range drivertest.Results(t, d, driver.Setup{}, name) {
		t.Logf("%s: %s: %s\n%s", broken, r.Case, r.Detail, conformance.Table(r.History))
		if r.Verdict != conformance.Failed || r.Detail == "" || r.Suspect == "" || strings.Contains(r.Detail, "did not end within") {
			t.Errorf("%s: %s: %s: %s", broken, r.Case, r.Verdict, r.Detail)
		}
	}
}
