package archives_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// importDays imports a session for each day, in which beta is twice as fast as alpha.
func importDays(t *testing.T, file string, days, repeats int) {
	t.Helper()
	var text strings.Builder
	text.WriteString("store,store_version,nodes,threads,workload,op,ops,throughput,started_at\n")
	for day := range days {
		for repeat := range repeats {
			started := time.Date(2020, 1, 1+day, 10, repeat, 0, 0, time.UTC).Format(time.RFC3339)
			fmt.Fprintf(&text, "alpha,alpha 1.%d,3,4,kv,put,1000,%d,%s\n", day, 1000+repeat, started)
			fmt.Fprintf(&text, "beta,,3,4,kv,put,1000,%d,%s\n", 2000+repeat, started)
		}
	}
	csv := filepath.Join(t.TempDir(), "days.csv")
	testenv.Must(t, os.WriteFile(csv, []byte(text.String()), 0o600))
	clitest.ArchiveOutput(t, file, "import", csv)
}

func TestAnImportDerivesTheLeadsOfItsSessions(t *testing.T) {
	t.Parallel()
	const query = `select format('%s %s %s>%s %s %s %.1f %s', date(started_at), op, ahead, behind, quote(ahead_version), behind_version, ratio,
		iif(low is null, 'no interval', low < ratio and ratio < high)) from leads order by started_at`
	for repeats, interval := range map[int]string{1: "no interval", 6: "1"} {
		file := filepath.Join(t.TempDir(), "a.db")
		importDays(t, file, 2, repeats)
		want := []string{"2020-01-01 put beta>alpha NULL 1.0 2.0 " + interval, "2020-01-02 put beta>alpha NULL 1.1 2.0 " + interval}
		if diff := cmp.Diff(want, clitest.PlainRows(t, file, query)); diff != "" {
			t.Error(diff)
		}
	}
}

func TestALargeImportLeavesItsLeadsToTheUpgrade(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := filepath.Join(t.TempDir(), "a.db")
	importDays(t, file, 501, 1)
	if got := clitest.PlainRows(t, file, "select ahead from leads"); len(got) != 0 {
		t.Errorf("the import derived %d rows", len(got))
	}
	clitest.ArchiveOutput(t, file, "archive", "upgrade")
	if got := clitest.PlainRows(t, file, "select ahead from leads"); len(got) != 501 {
		t.Errorf("the upgrade derived %d rows", len(got))
	}
}

func TestEveryWritingCommandFillsTheLeads(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const query = "select format('%s %s %d %.3f', phase, ahead, threads, ratio) from leads where experiment = 1 order by 1"
	upgraded := clitest.ReleaseArchive(t, "2021348d")
	clitest.ArchiveOutput(t, upgraded, "archive", "upgrade")
	want := clitest.PlainRows(t, upgraded, query)
	if len(want) == 0 {
		t.Fatal("the upgrade derived no leads")
	}
	for name, args := range map[string][]string{
		"prune":    {"archive", "prune", "experiment:2"},
		"merge":    {"archive", "merge", clitest.ReleaseArchive(t, "9202f77")},
		"import":   {"import", "--published", "zookeeper-vs-etcd"},
		"accept":   {"history", "accept", "store:journal", "--fail-on", "p99>+20%", "--reason", "intended"},
		"withdraw": {"history", "withdraw", "1071d377"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := clitest.ReleaseArchive(t, "2021348d")
			clitest.ArchiveOutput(t, file, args...)
			if diff := cmp.Diff(want, clitest.PlainRows(t, file, query)); diff != "" {
				t.Error(diff)
			}
		})
	}
}

func TestLeadsAreFilledAfterAKillBehindTheLastRun(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const query = "select format('%s %s %.3f', op, ahead, ratio) from leads where experiment = 13 order by 1"
	file := clitest.ReleaseArchive(t, "ebc548c9")
	clitest.ArchiveOutput(t, file, "archive", "upgrade")
	want := clitest.PlainRows(t, file, query)
	if len(want) == 0 {
		t.Fatal("the experiment has no leads")
	}
	resume := []string{"run", "--resume", "13", "--trust-plan"}
	for _, args := range [][]string{resume, {"archive", "prune", "experiment:8"}} {
		clitest.PlainRows(t, file, "delete from leads where experiment = 13 returning op")
		clitest.PlainRows(t, file, "delete from derivations where experiment = 13 returning experiment")
		clitest.ArchiveOutput(t, file, args...)
		if diff := cmp.Diff(want, clitest.PlainRows(t, file, query)); diff != "" {
			t.Errorf("after %q: %s", args, diff)
		}
	}

	before, err := os.ReadFile(file)
	testenv.Must(t, err)
	clitest.ArchiveOutput(t, file, resume...)
	after, err := os.ReadFile(file)
	testenv.Must(t, err)
	if !bytes.Equal(before, after) {
		t.Error("a resume with nothing to do changed the archive")
	}
}

func TestDerivedRowsEqualTheAnswersAndSurviveMaintenance(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := clitest.UnpackArchive(t, recordedSizings)
	clitest.ArchiveOutput(t, file, "archive", "upgrade")

	var report struct{ Verdict jsondoc.Verdict }
	testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, file, "report", "experiment:1", "--json"), &report))
	c := report.Verdict.Sizing.Candidates[0]
	candidate := []string{fmt.Sprintf("%s %s %.2f %d", c.Store, c.Result, *c.Headroom, clitest.WorstOutage(c, sizing.LeaderCrash))}
	if diff := cmp.Diff(candidate, clitest.PlainRows(t, file, "select format('%s %s %.2f %d', store, verdict, headroom, crash_outage_ns) from sizings where experiment = 1")); diff != "" {
		t.Error(diff)
	}
	leads := clitest.PlainRows(t, file, "select format('%s %.1f× (%.1f–%.1f)', ahead, ratio, low, high) from leads where experiment = 3 and outcome = 'different' and ratio > 1.2")
	if len(leads) == 0 {
		t.Error("compare-stores has no leads")
	}
	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, file, "report", "experiment:3")), leads...)

	const everything = `select json_array(started_at, op_name, nodes, threads, ahead, ahead_value, ratio, low, high, outcome, incomplete) from leads
		union all select json_array(started_at, candidate, verdict, value, headroom, crash_outage_ns, silence_outage_ns, incomplete) from sizings order by 1`
	want := clitest.PlainRows(t, file, everything)
	expectSame := func(file string, args ...string) {
		t.Helper()
		clitest.ArchiveOutput(t, file, args...)
		if diff := cmp.Diff(want, clitest.PlainRows(t, file, everything)); diff != "" {
			t.Errorf("after %q: %s", args, diff)
		}
	}
	expectSame(file, "archive", "prune", "experiment:1..10")
	expectSame(file, "archive", "upgrade")
	expectSame(file, "archive", "verify")
	expectSame(filepath.Join(t.TempDir(), "merged.db"), "archive", "merge", file)

	clitest.PlainRows(t, file, "update runs set seed = seed + 1 where experiment = 1 returning id")
	clitest.ArchiveOutput(t, file, "archive", "verify", "--repair")
	if got := clitest.PlainRows(t, file, "select experiment from sizings where experiment <= 2"); !cmp.Equal(got, []string{"2"}) {
		t.Errorf("after a repair that removed experiment 1, sizings has the experiments %v", got)
	}
}
