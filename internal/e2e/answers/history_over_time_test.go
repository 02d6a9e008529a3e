package answers_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// inventedWeek describes an import in which beta is twice as fast as alpha, unless alpha's speed is not 1.
type inventedWeek struct {
	version        string
	alpha, machine float64
}

func (w inventedWeek) csv(week int) string {
	const guarantees = `"{""durability"":""fsync"",""held_by"":""majority"",""reads"":""sequential"",""connections"":1}"`
	random := rand.New(rand.NewPCG(uint64(week), 1))
	var b strings.Builder
	b.WriteString("store,store_version,nodes,threads,workload,op,ops,throughput,guarantees,started_at\n")
	for repeat := range 4 {
		started := time.Date(2026, 3, 2+7*week, 10, repeat, 0, 0, time.UTC).Format(time.RFC3339)
		for _, threads := range []int{16, 64} {
			for i, op := range []string{"put", "get"} {
				rate := func() float64 { return float64(100*threads*(i+1)) * w.machine * (1 + 0.02*random.NormFloat64()) }
				fmt.Fprintf(&b, "alpha,alpha %s,3,%d,kv,%s,1000,%.0f,%s,%s\n", w.version, threads, op, w.alpha*rate(), guarantees, started)
				fmt.Fprintf(&b, "beta,beta 5.0,3,%d,kv,%s,1000,%.0f,%s,%s\n", threads, op, 2*rate(), guarantees, started)
			}
		}
	}
	return b.String()
}

// importUpgrade imports four weeks, with one command for each or for all. Alpha gains 30 % in the third
// week, and the machine loses 30 % in the fourth.
func importUpgrade(t *testing.T, separately bool) (archive string) {
	t.Helper()
	dir := t.TempDir()
	archive = filepath.Join(dir, "weeks.db")
	var files []string
	for i, w := range []inventedWeek{{"1.0", 1, 1}, {"1.0", 1, 1}, {"1.1", 1.3, 1}, {"1.1", 1.3, 0.7}} {
		files = append(files, filepath.Join(dir, fmt.Sprint("week", i, ".csv")))
		testenv.Must(t, os.WriteFile(files[i], []byte(w.csv(i)), 0o600))
		if separately {
			clitest.ArchiveOutput(t, archive, "import", files[i])
		}
	}
	if !separately {
		clitest.ArchiveOutput(t, archive, append([]string{"import"}, files...)...)
	}
	return archive
}

// answerOverTime has the members of the JSON documents of report, compare and history that the tests read.
type answerOverTime struct {
	OverTime  []clitest.TableOverTime `json:"over_time"`
	Compared  json.RawMessage
	Workloads []struct{ Summary jsondoc.Summary }
}

func readOverTime(t *testing.T, archive string, args ...string) (answer answerOverTime) {
	t.Helper()
	testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, archive, append(args, "--json")...), &answer))
	if args[0] == "compare" {
		testenv.Must(t, json.Unmarshal(answer.Compared, &answer))
	}
	return answer
}

func TestReadingCommandsSayWhatChanged(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := importUpgrade(t, true)
	upgrade := []string{"alpha's ", "when alpha went from 1.0 to 1.1", "rose by "}
	clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, archive, "report", "--notes")), append(upgrade, "runs of experiment 4")...)
	for command, facts := range map[string][]string{
		"report 2,3":                         upgrade,
		"report":                             {"experiment 4", "changed over time"},
		"compare --by store 1..4 threads:16": append(upgrade, "3 × 16"),
		"compare 2 3":                        upgrade,
		"compare previous last":              {"No clear change", "−30 %"},
		"compare previous last --format=markdown": {"No clear change", "| beta ops/s change |"},
		"history --notes":                         append(upgrade, "alpha 1.1", "in reads"),
		"history alpha":                           {"alpha's ", "No other store is a control"},
	} {
		out := string(clitest.ArchiveOutput(t, archive, strings.Fields(command)...))
		clitest.ExpectMentions(t, out, facts...)
		for _, fault := range []string{"runs vary too much", "too few runs", "Too few results", "as fast as beta"} {
			if strings.Contains(out, fault) {
				t.Errorf("%s says %q:\n%s", command, fault, out)
			}
		}
		if !strings.Contains(command, "--format") && len(readOverTime(t, archive, strings.Fields(command)...).OverTime) != 1 {
			t.Errorf("%s --json lacks the table", command)
		}
	}
}

func TestOneStoresSlideHasTheTablesFinding(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "alpha.svg")
	clitest.ArchiveOutput(t, importUpgrade(t, true), "plot", "history", "alpha", "1..3", "--by", "store", "-o", file)
	svg, err := os.ReadFile(file)
	testenv.Must(t, err)
	clitest.ExpectMentions(t, string(svg), "rose by", "Reads per second", "Writes per second")
}

func TestFailedRequestsQualifyAChange(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	archive := filepath.Join(dir, "weeks.db")
	for i, failed := range []string{"0", "600"} {
		header, rows, _ := strings.Cut(inventedWeek{"1.0", 1, 1}.csv(i), "\n")
		file := filepath.Join(dir, failed+".csv")
		testenv.Must(t, os.WriteFile(file, []byte(header+",errors\n"+strings.ReplaceAll(rows, "\n", ","+failed+"\n")), 0o600))
		clitest.ArchiveOutput(t, archive, "import", file)
	}
	for _, command := range []string{"history", "history --json", "compare previous last"} {
		clitest.ExpectMentions(t, string(clitest.ArchiveOutput(t, archive, strings.Fields(command)...)), "up to 37.5 %")
	}
}

func TestLawAnExperimentHasTheSameFiguresAmongOthers(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := importUpgrade(t, true)
	whole := readOverTime(t, archive, "history").OverTime[0]
	for _, selected := range []string{"2,3", "3,2", "4,1,3"} {
		for _, row := range readOverTime(t, archive, "report", selected).OverTime[0].Experiments {
			if diff := cmp.Diff(string(whole.Experiments[row.Experiment-1].Cases), string(row.Cases)); diff != "" {
				t.Errorf("experiment %d in %s: %s", row.Experiment, selected, diff)
			}
		}
	}
	for _, row := range whole.Experiments {
		var cases []struct {
			Leads []struct{ Ratio, Low, High float64 }
		}
		testenv.Must(t, json.Unmarshal(row.Cases, &cases))
		alone := readOverTime(t, archive, "report", fmt.Sprint(row.Experiment)).Workloads[0].Summary
		main := alone.Setups[slices.IndexFunc(alone.Setups, func(r jsondoc.Ranking) bool { return r.Main })].Entries[1].Ratio
		if lead := cases[0].Leads[0]; fmt.Sprintf("%.9f", lead) != fmt.Sprintf("{%.9f %.9f %.9f}", main.Value, main.Low, main.High) {
			t.Errorf("experiment %d has the lead %v, and %+v on its own", row.Experiment, lead, main)
		}
	}
	newest := readOverTime(t, archive, "report", "4").Workloads[0].Summary.Sentences
	for name, from := range map[string]string{"four imports": archive, "one import": importUpgrade(t, false)} {
		answer := readOverTime(t, from, "report")
		if diff := cmp.Diff(newest, answer.Workloads[0].Summary.Sentences); diff != "" || answer.OverTime[0].Headline != whole.Headline {
			t.Errorf("%s: the headline is %q, and the conclusion differs from the newest week's: %s", name, answer.OverTime[0].Headline, diff)
		}
	}
}

func TestListedRepeatsArePooled(t *testing.T) {
	t.Parallel()
	archive := importUpgrade(t, true)
	// In experiment 3, one store has a new version, so the ranking rests on that experiment.
	for selected, want := range map[string][]int{"1,2": {8, 8}, "until:2026-03-10": {4, 4}, "3,4": {4, 4}, "2,3": {4, 4}} {
		var runs []int
		for _, e := range readOverTime(t, archive, "report", selected).Workloads[0].Summary.Ranking[0].Entries {
			runs = append(runs, e.Estimate.N)
		}
		slices.Sort(runs)
		if !slices.Equal(runs, want) {
			t.Errorf("the series of report %s have %v runs, want %v", selected, runs, want)
		}
	}
}

func TestRepeatedSuiteComparesWithItsPreviousExecution(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	stores := func(write time.Duration) map[string]clitest.StoreModel {
		return map[string]clitest.StoreModel{
			"alpha": {Workers: 2, Read: 20 * ms, Write: map[int]time.Duration{3: write}},
			"beta":  {Workers: 2, Read: 10 * ms, Write: map[int]time.Duration{3: 10 * ms}},
		}
	}
	flags := []string{"--nodes", "3", "--threads", "4"}
	first := clitest.RunModelledSuite(t, "compare-stores", stores(30*ms), flags...)
	second := clitest.RunModelledSuite(t, "compare-stores", stores(20*ms), append(flags, "--archive", first.Archive)...)
	if len(first.OverTime) != 0 || len(second.OverTime) != 1 {
		t.Fatalf("the executions have %d and %d tables, want 0 and 1", len(first.OverTime), len(second.OverTime))
	}
	sentence := second.OverTime[0].SincePrevious
	clitest.ExpectMentions(t, sentence, "alpha's writes rose by 50 %")
	whole := readOverTime(t, first.Archive, "history").OverTime[0].SincePrevious
	if whole != sentence {
		t.Errorf("the suite ends with %q, and history begins with %q", sentence, whole)
	}
	out := string(clitest.ArchiveOutput(t, first.Archive, "report", "2"))
	if !strings.HasSuffix(strings.Join(strings.Fields(out), " "), sentence) {
		t.Errorf("the answer does not end with %q:\n%s", sentence, out)
	}
}

// importRandomWeeks imports two to five weeks, in which versions, speeds and the machine change at random.
func importRandomWeeks(t *testing.T, random *rand.Rand) (archive string, weeks int) {
	t.Helper()
	dir := t.TempDir()
	archive = filepath.Join(dir, "weeks.db")
	weeks = 2 + random.IntN(4)
	for _, i := range random.Perm(weeks) {
		w := inventedWeek{version: fmt.Sprint("1.", random.IntN(3)), alpha: 0.5 + 3*random.Float64(), machine: 0.5 + random.Float64()}
		file := filepath.Join(dir, fmt.Sprint("week", i, ".csv"))
		testenv.Must(t, os.WriteFile(file, []byte(w.csv(i)), 0o600))
		clitest.ArchiveOutput(t, archive, "import", file)
	}
	return archive, weeks
}

func TestLawNoStoreIsComparedWithItself(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	random := rand.New(rand.NewPCG(4, 4))
	for range 5 {
		archive, weeks := importRandomWeeks(t, random)
		pair := random.Perm(weeks)
		listed := fmt.Sprintf("%d,%d", pair[0]+1, pair[1]+1)
		for _, command := range []string{"report", "report " + listed, "compare --by store " + listed, fmt.Sprintf("compare --by store 1..%d threads:16", weeks)} {
			answer := readOverTime(t, archive, strings.Fields(command)...)
			summary := answer.Workloads[0].Summary
			if len(summary.Ranking) == 0 {
				t.Fatalf("%s ranks nothing", command)
			}
			for _, r := range slices.Concat(summary.Ranking, summary.Setups) {
				named := map[string]bool{}
				for _, e := range r.Entries {
					if named[e.Side] || e.Versus == e.Side {
						t.Errorf("%s compares %s with itself in %s", command, e.Side, r.Case)
					}
					named[e.Side] = true
				}
			}
		}
	}
}
