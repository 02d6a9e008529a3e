package clusters_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/loadgen/failover"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/doozer"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/kine"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/postgres"
	"github.com/benchctl/benchctl/plugins/raftembed"
	"github.com/benchctl/benchctl/plugins/redis"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

const libraryEvents = "events where kind = 'library-clients'"

func TestLibraryClientsWorkBeforeACrashAndReturnAfterIt(t *testing.T) {
	t.Parallel()
	testenv.Quiet(t) // the clients need a core to keep their rate
	flags := map[string]string{"zookeeper": " --option zookeeper.jvm-flags=" + clitest.QuickCompiler}
	for _, d := range []driver.Driver{
		consul.Driver(), doozer.Driver(), etcd.Driver(), kine.Driver(), nats.Driver(),
		postgres.Driver(), raftembed.Driver(), redis.Driver(), zookeeper.Driver(),
	} {
		_, hasLibrary := d.(driver.LibraryOpener)
		if !hasLibrary {
			continue
		}
		name := d.Info().Name
		t.Run(name, func(t *testing.T) {
			drivertest.Needs(t, d)
			s := clitest.StartFailovers(t, "--store "+name+" --require outage<1m --timeout 2s"+clitest.FewClients+flags[name])
			clitest.Eventually(t, "the report on the crash", func() bool {
				return s.Is("exists (select 1 from " + libraryEvents + ") or exists (select 1 from events where kind = 'node-paused')" +
					" or exists (select 1 from runs where ended_at is not null)")
			})
			testenv.Must(t, s.Cmd.Process.Signal(os.Interrupt)) // the silent leader would take much longer
			s.Wait()
			details := clitest.PlainRows(t, s.Archive, "select detail from "+libraryEvents+" and at_ns in (select injected_ns from faults where action = 'kill')")
			if len(details) != 1 {
				t.Fatalf("the crash has %d reports, and the warnings are %s:\n%s", len(details), s.Ask("select warnings from runs"), &s.Stderr)
			}
			var report failover.LibraryReport
			testenv.Must(t, json.Unmarshal([]byte(details[0]), &report))
			expectClientsReturned(t, &report)
			if report.RemedyOption == "" {
				return
			}
			if report.Remedied == nil {
				t.Fatalf("the clients with the remedy have no report: %s", report.RemedyError)
			}
			expectClientsReturned(t, report.Remedied)
		})
	}
}

func expectClientsReturned(t *testing.T, r *failover.LibraryReport) {
	t.Helper()
	var before, after []int64
	for n, latency := range r.Latencies {
		switch due := r.Due(n); {
		case due >= -load.FailoverCalm && due < -load.FailoverStall:
			before = append(before, latency)
		case due > r.Back:
			after = append(after, latency)
		}
	}
	t.Logf("%s %s: back in %v, with %d requests before the crash and %d after the return", r.Name, r.Settings, r.Back, len(before), len(after))
	const round = 50 // one request of each client
	if !r.HasBaseline || r.Unmeasured() != "" || len(before) < round || slices.Contains(before, failover.NotServed) {
		t.Errorf("the clients did not work before the crash: %q, with the latencies %v", r.Unmeasured(), before)
	}
	if r.AtLeast || r.Back <= 0 || len(after) < round || slices.Contains(after, failover.NotServed) {
		t.Errorf("the clients are not back after %v, with the latencies %v", r.Back, after)
	}
}

func TestSpoiledResultsOfNATSLeaveTheStoredRows(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const rows = "select format('%s %s %s %d', failure, adapter, back_ns, error is not null) from sizing_libraries where experiment = 8 order by 1"
	file := clitest.ReleaseArchive(t, "3ae56f03")
	query := func() error {
		return exec.Command(filepath.Join(clitest.Installed(t), "benchctl"), "sql", "--archive", file, rows).Run()
	}
	want := clitest.PlainRows(t, file, rows)
	clitest.PlainRows(t, file, "update runs set store = 'nats' where experiment = 8 returning store")
	clitest.PlainRows(t, file, `update experiments set plan = replace(plan, '"zookeeper"', '"nats"') where id = 8 returning uid`)
	clitest.PlainRows(t, file, `update events set detail = json_set(detail, '$.name', 'nats.go 1.56.0') where kind = 'library-clients' returning kind`)
	testenv.Must(t, query()) // these results are not spoiled

	// In the crash, only every eleventh request, a write, is served from shortly before the fault on.
	clitest.PlainRows(t, file, `update events set detail = json_set(detail, '$.at_least', json('true'), '$.latencies_us', json((
			select json_group_array(iif(key % 11 and (detail ->> 'first_ns') + key * (detail ->> 'every_ns') > -40e6, -1, value))
			from json_each(detail, '$.latencies_us'))))
		where kind = 'library-clients' and (run_id, at_ns) in (select run_id, injected_ns from faults where action = 'kill') returning kind`)
	if query() == nil {
		t.Error("the spoiled rows can still be queried")
	}
	clitest.ArchiveOutput(t, file, "archive", "upgrade")
	testenv.Must(t, query())
	want[slices.IndexFunc(want, func(row string) bool { return strings.HasPrefix(row, "crash  ") })] = "crash   1"
	diff := cmp.Diff(want, clitest.PlainRows(t, file, rows))
	if diff != "" {
		t.Error(diff)
	}
	columns := clitest.PlainRows(t, file, `select format('%d %d %d', crash_outage_ns > 0, crash_clients_back_ns is null, silence_clients_back_ns > 0)
		from sizings where experiment = 8`)
	if !slices.Equal(columns, []string{"1 1 1"}) {
		t.Errorf("the outage is known, the crash's clients are not, and the silence's clients are: %q", columns)
	}
}
