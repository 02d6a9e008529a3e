package usage_test

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

// The runs are measured once and then given each setup, because not every machine can emulate them all.
func TestDimensionsTellArchivedRunsApart(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	dir := t.TempDir()
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=a.db", "TMPDIR="+dir)}
	output := func(t *testing.T, command string) string {
		t.Helper()
		stdout, stderr, code, err := s.Run("benchctl " + command)
		if err != nil || code != cmdenv.ExitDone {
			t.Fatalf("%s: exit code %d, %v\n%s", command, code, err, stderr)
		}
		return stdout
	}
	output(t, "run create-latency --nodes 1 --threads 1 --repeat 2 --duration 200ms --warmup 10ms")
	db, err := sql.Open("sqlite3", filepath.Join(dir, "a.db"))
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	tellApart := func(t *testing.T, d *dimension.Dimension) {
		for i, spellings := range d.Examples[:2] {
			setup, _ := json.Marshal(archivedSetup(t, "--"+d.Key, spellings[0]))
			if _, err := db.Exec("update runs set setup = ? where id = ?", string(setup), i+1); err != nil {
				t.Fatal(err)
			}
		}
		first, second := d.Examples[0][0], d.Examples[1][0]
		spelling := d.Examples[1][min(1, len(d.Examples[1])-1)]
		for _, command := range []string{"runs", "report -v", "history", "export --format csv", "export --format benchfmt", "compare --by " + d.Key + " --vs " + spelling} {
			out := strings.ReplaceAll(output(t, command), d.Field(), d.Key)
			for word := range strings.SplitSeq(d.Key+","+first+","+second, ",") {
				omitted := d.Implied && word == d.Default && strings.HasSuffix(command, "csv") // it has the setup as archived
				if !omitted && !strings.Contains(out, word) {
					t.Errorf("%s does not show %s:\n%s", command, word, out)
				}
			}
		}
		if out := output(t, "show 2"); !strings.Contains(strings.Join(strings.Fields(out), " "), d.Describe(second)) {
			t.Errorf("show lacks %q:\n%s", d.Describe(second), out)
		}
		for i, value := range []string{first, spelling} {
			out := output(t, "runs "+d.Key+":"+value)
			rows := strings.Split(strings.TrimSpace(out), "\n")[2:] // without the heading
			if len(rows) != 1 || strings.Fields(rows[0])[0] != fmt.Sprint(i+1) {
				t.Errorf("%s should select only run %d:\n%s", value, i+1, out)
			}
		}
	}
	for _, d := range dimension.All {
		t.Run(d.Key, func(t *testing.T) { tellApart(t, d) })
	}
}

// archivedSetup returns the setup with which a resumed `benchctl run read-write --nodes 3` with more flags is archived.
func archivedSetup(t *testing.T, flags ...string) driver.Setup {
	t.Helper()
	tried, err := cli.TryArguments(append([]string{"run", "read-write", "--nodes=3"}, flags...), func(string) string { return "" })
	testenv.Must(t, err)
	document, err := tried.Plan.Document()
	testenv.Must(t, err)
	resumed, err := experiment.ParsePlan(document, workloads.Find)
	testenv.Must(t, err)
	setup, err := resumed.SetupOf(protocol.Description{}, resumed.Runs[0])
	testenv.Must(t, err)
	return setup
}
