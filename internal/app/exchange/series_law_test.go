package exchange_test

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// draft is a run before its documents are encoded.
type draft struct {
	record.Run
	setup      driver.Setup
	guarantees driver.Guarantees
	rate       float64
}

// settingChanges has a change for each kind of setting that can differ within an experiment.
var settingChanges = []func(*draft){
	func(d *draft) { d.Store = "other" },
	func(d *draft) { d.Nodes = 5 },
	func(d *draft) { d.setup.Options["connections"] = "3" },
	func(d *draft) { d.setup.Options["connections"] = "" },
	func(d *draft) { d.setup.Options["binary"] = "/usr/bin/a..b" },
	func(d *draft) { d.setup.Options["sync"] = "false" },
	func(d *draft) { d.setup.Env = map[string]string{"GOGC": "400"} },
	func(d *draft) { d.setup.Reads = driver.Sequential },
	func(d *draft) { d.setup.Disk = "1.4ms" },
	func(d *draft) { d.setup.Distance = "500µs" },
	func(d *draft) { d.setup.NodeCores = 2 },
	func(d *draft) { d.setup.Clients = "leader" },
	func(d *draft) { d.setup.NodeHosts = []string{"network", "local"} },
	func(d *draft) { d.setup.Profile = []driver.ProfileKind{driver.ProfileCPU} },
	func(d *draft) { d.setup.Paired = true },
	func(d *draft) { d.guarantees.Durability = driver.DurableMemory },
	func(d *draft) { d.Params["reads"] = "90" },
	func(d *draft) { d.Labels = map[string]string{"Note 1": hostile} },
	func(d *draft) { d.StoreVersion = "2 beta" },
	func(d *draft) { d.PluginSHA256 = "rebuilt" },
	func(d *draft) { d.Generators = 2 },
	func(d *draft) { d.rate = 200 },
}

// addExperiment archives one run for each list of changes. Its plan sets no option.
func addExperiment(t *testing.T, a *archive.Archive, runs ...[]func(*draft)) {
	t.Helper()
	environment, err := a.Environment(t.Context(), record.Environment{CPU: "test", Cores: 2, MemoryBytes: 4 << 30, Kernel: "6.1", OS: "linux"})
	testenv.Must(t, err)
	load, _ := shipped("read-write@1")
	testenv.Must(t, a.Workload(t.Context(), load))
	plan, err := json.Marshal(design.Plan{Version: 1, Runs: make([]design.RunTerms, len(runs))})
	testenv.Must(t, err)
	experiment, err := a.BeginExperiment(t.Context(), record.Experiment{Plan: plan, Command: "benchctl run"})
	testenv.Must(t, err)
	for position, changes := range runs {
		d := draft{
			Experiment: experiment, Position: position, Store: "etcd", StoreVersion: "1", PluginVersion: "0.1", PluginSHA256: "def",
			Nodes: 3, Threads: 2, Environment: environment, Params: map[string]string{"reads": "50"},
			Workload: load.Name, WorkloadVersion: load.Version, WorkloadSHA256: load.SHA256,
			setup:      driver.Setup{Reads: driver.Linearizable, Options: map[string]string{"connections": "0", "sync": "true"}},
			guarantees: driver.Guarantees{Durability: driver.DurableFsync, HeldBy: driver.Majority, Connections: 1},
			rate:       100,
		}
		for _, change := range changes {
			change(&d)
		}
		d.setup.Nodes = d.Nodes
		if d.setup.Options["connections"] == "" { // the driver's default, which is 0 in other drivers
			d.Store += "-plain"
		}
		d.Setup, err = json.Marshal(d.setup)
		testenv.Must(t, err)
		d.Guarantees, err = json.Marshal(d.guarantees)
		testenv.Must(t, err)
		w, err := a.BeginRun(t.Context(), d.Run, []record.Phase{{Name: "warm-up", Warmup: true}, {Name: "mix"}})
		testenv.Must(t, err)
		testenv.Must(t, w.Offered(1, record.Offered{Rate: d.rate}))
		execute(t, w, 1000)
	}
}

func TestLawSeededSeriesLookDifferent(t *testing.T) {
	testenv.Slow(t)
	for seed := range uint64(6) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			random := rand.New(rand.NewPCG(seed, 1))
			runs := [][]func(*draft){nil}
			for _, change := range settingChanges { // each new run differs from an earlier one in one setting
				earlier := runs[random.IntN(min(len(runs), 1+4*int(seed)))]
				runs = append(runs, append(slices.Clone(earlier), change))
			}
			a := opened(t)
			addExperiment(t, a, runs...)
			checkSeriesLookDifferent(t, a, exchange.Summaries, exchange.Seconds)
			checkSettingsSelect(t, a)
		})
	}
}

func TestLawRecordedSeriesLookDifferent(t *testing.T) {
	testenv.Slow(t)
	testdata := testenv.Fixture(".") + "/"
	packed, _ := filepath.Glob(testdata + "archives/*.db.gz")
	released, _ := filepath.Glob(testdata + "compat/*/archive.db")
	if len(packed) == 0 || len(released) == 0 {
		t.Fatal("the recorded archives are missing")
	}
	for _, name := range append(packed, released...) {
		t.Run(strings.TrimPrefix(name, testdata), func(t *testing.T) {
			content, err := os.ReadFile(name)
			testenv.Must(t, err)
			if strings.HasSuffix(name, ".gz") {
				unpacked, err := gzip.NewReader(bytes.NewReader(content))
				testenv.Must(t, err)
				content, err = io.ReadAll(unpacked)
				testenv.Must(t, err)
			}
			file := filepath.Join(t.TempDir(), "a.db")
			testenv.Must(t, os.WriteFile(file, content, 0o600))
			a, err := archive.OpenReadOnly(t.Context(), file)
			testenv.Must(t, err)
			defer a.Close()
			checkSeriesLookDifferent(t, a, exchange.Summaries)
			checkSettingsSelect(t, a)
		})
	}
}

// descriptive lists the columns that must suffice to tell the series of an experiment apart.
var descriptive = []string{"store", "workload", "nodes", "threads", "connections", "variant", "phase", "client_group", "op", "offered_rate"}

// result is a row of the view `results`.
type result struct{ experiment, series, connections, variant string }

// resultID identifies a result in the view and in exports.
type resultID struct{ run, phase, group, op string }

// resultsOf reads the view, and checks the law on it.
func resultsOf(t *testing.T, a *archive.Archive) map[resultID]result {
	t.Helper()
	rows, err := a.Query(t.Context(), `select run_id, phase, coalesce(client_group, ''), op, experiment, series, coalesce(connections, ''), variant,
		json_array(`+strings.Join(descriptive, ", ")+`) from results`)
	testenv.Must(t, err)
	defer rows.Close()
	results := map[resultID]result{}
	looks := looks{}
	for rows.Next() {
		var id resultID
		var r result
		var look string
		testenv.Must(t, rows.Scan(&id.run, &id.phase, &id.group, &id.op, &r.experiment, &r.series, &r.connections, &r.variant, &look))
		results[id] = r
		looks.add(t, "results", r, look)
	}
	testenv.Must(t, rows.Err())
	return results
}

// looks holds the series that has each description, by experiment.
type looks map[[2]string]string

func (l looks) add(t *testing.T, where string, r result, look string) {
	t.Helper()
	key := [2]string{r.experiment, look}
	if other, seen := l[key]; seen && other != r.series {
		t.Errorf("%s: the series %s and %s are both %s", where, other, r.series, look)
	}
	l[key] = r.series
}

var (
	metricLabel = regexp.MustCompile(`(\w+)="((?:[^"\\]|\\.)*)"`)
	numberedOp  = regexp.MustCompile(`"Operation": ".* \(\d+\)"`)
)

func checkSeriesLookDifferent(t *testing.T, a *archive.Archive, data ...exchange.Of) {
	t.Helper()
	results := resultsOf(t, a)
	check := func(where string, rows []map[string]string) {
		looks := looks{}
		found := map[resultID]bool{}
		for _, row := range rows {
			id := resultID{row["run_id"] + row["run"], row["phase"], row["client_group"], row["op"]}
			r, counts := results[id]
			if !counts {
				continue
			}
			found[id] = true
			var look []string
			for _, column := range descriptive {
				look = append(look, row[column])
			}
			looks.add(t, where, r, fmt.Sprintf("%q", look))
			if row["connections"] != r.connections || row["variant"] != r.variant {
				t.Errorf("%s has %q and %q for %+v", where, row["connections"], row["variant"], r)
			}
		}
		if len(found) != len(results) {
			t.Errorf("%s has %d of the %d results", where, len(found), len(results))
		}
	}
	for _, of := range data { // JSON lines and Parquet have the columns of CSV
		check("csv of "+string(of), csvRows(t, written(t, a, of, exchange.CSV)))
		check("openmetrics of "+string(of), metricRows(t, written(t, a, of, exchange.OpenMetrics)))
	}
	log := written(t, a, exchange.Summaries, exchange.HDRLog)
	for id, r := range results {
		_, rest, logged := strings.Cut(log, "#run "+id.run+": ")
		comment, _, _ := strings.Cut(rest, "\n")
		if logged && !strings.HasSuffix(comment, r.variant) {
			t.Errorf("hdrlog has %q for %+v", comment, r)
		}
	}
	checkComparedExports(t, allRuns(t, a))
}

// checkComparedExports checks the formats that have the series of a comparison.
func checkComparedExports(t *testing.T, c *comparison.Comparison) {
	t.Helper()
	var out bytes.Buffer
	err := exchange.WritePerfdash(&out, c)
	if err == nil && numberedOp.Match(out.Bytes()) {
		t.Errorf("perfdash has items with equal labels: %s", numberedOp.Find(out.Bytes()))
	}
	for _, w := range c.Workloads {
		out.Reset()
		_, err := exchange.WriteBenchfmt(&out, &comparison.Comparison{Workloads: []*comparison.Workload{w}})
		testenv.Must(t, err)
		configurations := map[string]bool{}
		for reader := benchfmt.NewReader(&out, ""); reader.Scan(); {
			if line, isResult := reader.Result().(*benchfmt.Result); isResult {
				settings := map[string]string{}
				for _, setting := range line.Config {
					settings[setting.Key] = string(setting.Value)
				}
				configurations[fmt.Sprintf("%q", settings)] = true
			}
		}
		if len(configurations) != len(w.Series) {
			t.Errorf("benchfmt has %d configurations for the %d series of %s", len(configurations), len(w.Series), w.Ref())
		}
	}
}

func csvRows(t *testing.T, text string) (rows []map[string]string) {
	t.Helper()
	all := records(t, text)
	for _, cells := range all[1:] {
		row := map[string]string{}
		for i, name := range all[0] {
			row[name] = cells[i]
		}
		rows = append(rows, row)
	}
	return rows
}

func metricRows(t *testing.T, text string) (rows []map[string]string) {
	t.Helper()
	for line := range strings.Lines(text) {
		if !strings.HasPrefix(line, "benchctl_throughput{") && !strings.HasPrefix(line, "benchctl_second_operations{") {
			continue
		}
		row := map[string]string{}
		for _, label := range metricLabel.FindAllStringSubmatch(line, -1) {
			value, err := strconv.Unquote(`"` + label[2] + `"`)
			testenv.Must(t, err)
			row[label[1]] = value
		}
		rows = append(rows, row)
	}
	return rows
}

// allRuns returns the comparison of all runs.
func allRuns(t *testing.T, a *archive.Archive) *comparison.Comparison {
	t.Helper()
	all, err := selection.Parse("")
	testenv.Must(t, err)
	c, err := reader.Select(t.Context(), a, all, difference.Needs{Latency: true, Listed: true})
	testenv.Must(t, err)
	return c
}

func selectedBy(t *testing.T, a *archive.Archive, text string) []int64 {
	t.Helper()
	e, err := selection.Parse(text)
	testenv.Must(t, err)
	found, _, err := reader.Find(t.Context(), a, e)
	testenv.Must(t, err)
	if found == nil {
		return ids(t, a)
	}
	return found
}

// checkSettingsSelect checks that each value that a table can print, and each variant, selects its runs.
func checkSettingsSelect(t *testing.T, a *archive.Archive) {
	t.Helper()
	runsOf := map[string][]int64{} // by selection
	for _, w := range allRuns(t, a).Workloads {
		for _, name := range selection.KeysOf(w.Runs) {
			key, _ := selection.Lookup(name)
			for _, r := range w.Runs {
				if key.Role != selection.Single && r.Value(name) != "" {
					term := fmt.Sprintf("%q:%q", name, r.Value(name))
					runsOf[term] = append(runsOf[term], r.ID)
				}
			}
		}
	}
	variants, err := a.Variants(t.Context())
	testenv.Must(t, err)
	for run, variant := range variants {
		runsOf[variant] = append(runsOf[variant], run)
	}
	for text, runs := range runsOf {
		selected := selectedBy(t, a, text)
		dropped := slices.DeleteFunc(runs, func(run int64) bool { return slices.Contains(selected, run) })
		if len(dropped) > 0 {
			t.Errorf("%s drops the runs %v", text, dropped)
		}
	}
}

func option(name, value string) []func(*draft) {
	return []func(*draft){func(d *draft) { d.setup.Options[name] = value }}
}

func TestVariantsNameOnlyWhatDiffers(t *testing.T) {
	a := opened(t)
	addExperiment(t, a, nil, option("connections", "3"), option("connections", ""))
	addExperiment(t, a, option("connections", "3"))
	var got []string
	for _, row := range csvRows(t, written(t, a, exchange.Summaries, exchange.CSV)) {
		got = append(got, row["run_id"]+" "+row["connections"]+" "+row["variant"])
	}
	want := []string{"1 0 option.connections:0", "2 3 option.connections:3", "3 0 ", "4 3 "}
	if !slices.Equal(slices.Compact(got), want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestDefaultOptionsSelectTheirRuns(t *testing.T) {
	a := opened(t)
	addExperiment(t, a, nil, option("connections", "3"), option("connections", ""))
	addExperiment(t, a, option("gained", "8"))
	for text, want := range map[string][]int64{
		"option.connections:0":     {1, 3, 4},
		"option.connections:..2":   {1, 3, 4},
		`option.connections:""`:    {1, 3, 4},
		"NOT option.connections:0": {2},
		"option.gained:8":          {1, 2, 4},
		"NOT option.gained:8":      {3},
		`option.gained:""`:         {1, 2, 3},
		`NOT option.gained:""`:     {4},
	} {
		got := selectedBy(t, a, text)
		if !slices.Equal(got, want) {
			t.Errorf("%s selects %v, want %v", text, got, want)
		}
	}
}
