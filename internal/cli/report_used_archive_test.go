package cli

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"io"
	"maps"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/workloads"
)

// pastWork is a synthetic experiment with the workload create-set-delete.
type pastWork struct {
	speeds         map[string]float64 // by store
	nodes, threads []int
	repeats        int
	paired         bool
	duration       string
	labels         map[string]string
	plugin         string              // one hexadecimal digit, which fills the hash
	lessMemory     int64               // as after a reboot
	state          record.State        // of every run; complete by default
	stopAfter      int                 // if set, the run with this number is interrupted, and is the last
	settings       []map[string]string // the swept values of dimensions
	require        []string
	warnings       []record.Warning // of every run
}

// archiveInto writes the experiment, and returns its number.
func (p pastWork) archiveInto(t testing.TB, into *archive.Archive) int64 {
	t.Helper()
	ctx := t.Context()
	d, err := workloads.Find("create-set-delete@2")
	testenv.Must(t, err)
	testenv.Must(t, into.Workload(ctx, record.Workload{Name: d.Name, Version: d.Version, SHA256: d.SHA256(), Definition: d.Canonical(), Source: string(d.Text())}))
	machine, err := into.Environment(ctx, record.Environment{CPU: "a processor", Cores: 2, MemoryBytes: 8<<30 - p.lessMemory, Kernel: "6.1.0", OS: "debian 12 amd64", Filesystem: "ext4"})
	testenv.Must(t, err)
	planned := p.plan()
	plan, err := json.Marshal(struct {
		Version int           `json:"version"`
		Timeout time.Duration `json:"timeout_ns"`
		Runs    []plannedRun  `json:"runs"`
		Require []string      `json:"require,omitempty"`
	}{1, time.Second, planned, p.require})
	testenv.Must(t, err)
	id, err := into.BeginExperiment(ctx, record.Experiment{Seed: 1, Plan: plan, Command: "benchctl run"})
	testenv.Must(t, err)
	for i, run := range planned {
		given := driver.Setup{Nodes: run.Nodes, Reads: run.Reads, Paired: p.paired, Timeout: time.Second}
		for key, value := range run.settings {
			dimension.FieldsOf[driver.Setup]().SetList(&given, dimension.Find(key), strings.Split(value, ","))
		}
		setup, err := json.Marshal(given)
		testenv.Must(t, err)
		r := record.Run{
			Experiment: id, Position: i, Repeat: run.Repeat, Store: run.Store, StoreVersion: run.Store + " 1.0", PluginVersion: "0.1.0",
			PluginSHA256: strings.Repeat(cmp.Or(p.plugin, "a"), 64), Nodes: run.Nodes, Threads: run.Threads, Setup: setup, Labels: p.labels,
			Guarantees: json.RawMessage(`{"durability":"fsync","held_by":"majority","reads":"linearizable","connections":1}`),
			Workload:   d.Name, WorkloadVersion: d.Version, WorkloadSHA256: d.SHA256(), Environment: machine, Params: run.Params,
		}
		latency := 0.1 * math.Sqrt(float64(run.Nodes*run.Threads)) / p.speeds[run.Store] * (1 + 0.02*math.Sin(float64(i+1)*float64(id)))
		if i+1 == p.stopAfter {
			archiveRun(t, into, r, latency, record.Interrupted)
			break
		}
		archiveRun(t, into, r, latency, cmp.Or(p.state, record.Complete), p.warnings...)
	}
	return id
}

// plannedRun is a run in an archived plan.
type plannedRun struct {
	Position int                `json:"position"`
	Repeat   int                `json:"repeat"`
	Store    string             `json:"store"`
	Nodes    int                `json:"nodes"`
	Reads    driver.Consistency `json:"reads"`
	Threads  int                `json:"threads"`
	Workload string             `json:"workload"`
	Params   map[string]string  `json:"params"`

	settings map[string]string
}

func (p pastWork) plan() (runs []plannedRun) {
	params := map[string]string{"duration": p.duration, "size": "100", "warmup": "2s"}
	if p.settings == nil {
		p.settings = []map[string]string{nil}
	}
	for repeat := range p.repeats {
		for _, store := range slices.Sorted(maps.Keys(p.speeds)) {
			for _, nodes := range p.nodes {
				for _, threads := range p.threads {
					for _, settings := range p.settings {
						runs = append(runs, plannedRun{len(runs), repeat, store, nodes, driver.Linearizable, threads, "create-set-delete@2", params, settings})
					}
				}
			}
		}
	}
	return runs
}

// archiveRun writes a run whose operations all take the same number of seconds.
func archiveRun(t testing.TB, into *archive.Archive, r record.Run, seconds float64, state record.State, warnings ...record.Warning) {
	t.Helper()
	const each = 40
	ops, latency := []sample.Op{sample.OpCreate, sample.OpSet, sample.OpDelete}, int64(seconds*1e9)
	w, err := into.BeginRun(t.Context(), r, []record.Phase{{Name: "create"}, {Name: "set"}, {Name: "delete"}})
	testenv.Must(t, err)
	testenv.Must(t, w.Started(time.Now(), r.StoreVersion))
	for phase, op := range ops {
		start := int64(phase) * each * latency
		testenv.Must(t, w.PhaseStarted(phase, time.Duration(start)))
		samples := make([]sample.Sample, each)
		for i := range samples {
			at := start + int64(i)*latency
			samples[i] = sample.Sample{Op: op, Intended: at, Start: at, Latency: latency}
		}
		for thread := range r.Threads {
			testenv.Must(t, w.Chunk(sample.Header{Phase: phase, Thread: thread, Count: each}, sample.NewEncoder().Append(nil, samples)))
		}
		testenv.Must(t, w.PhaseEnded(phase, time.Duration(start+each*latency), int64(each*r.Threads), 0))
	}
	testenv.Must(t, w.Client(record.Client{CPUSeconds: 0.1}))
	if len(warnings) > 0 {
		testenv.Must(t, w.AddWarnings(warnings...))
	}
	failure := ""
	if state == record.Failed {
		failure = "node-1 exited"
	}
	testenv.Must(t, w.Finish(t.Context(), state, failure))
}

// usedArchive returns an archive after a month of use, and the experiments of its main matrix, in
// which raftembed is fastest. All other experiments on that workload favour another store. The
// archive of 0.4.0 supplies gates, a bisection and capacity searches.
func usedArchive(t *testing.T) (s shell, matrix []int64) {
	t.Helper()
	s = historyShell(t)
	file := filepath.Join(s.dir, "benchctl.db")
	testenv.Must(t, os.Rename(releaseArchive(t, "fe603a43"), file))
	s.change(t, "update runs set started_at = '2025' || substr(started_at, 5)") // before the new runs, whatever today is
	into, err := archive.Open(t.Context(), file)
	testenv.Must(t, err)
	right, wrong := map[string]float64{"etcd": 1, "nats": 1.5, "raftembed": 3}, map[string]float64{"etcd": 9, "nats": 4, "raftembed": 2}
	main := pastWork{speeds: right, nodes: []int{1, 3}, threads: []int{1, 4}, repeats: 5, paired: true, duration: "2s"}
	older, rebuilt, interrupted := main, main, main
	older.speeds, older.duration = wrong, "1s"
	rebuilt.plugin, rebuilt.lessMemory = "b", 8<<10
	interrupted.speeds, interrupted.duration, interrupted.stopAfter = wrong, "3s", 17
	older.archiveInto(t, into)
	matrix = []int64{main.archiveInto(t, into), rebuilt.archiveInto(t, into)}
	interrupted.archiveInto(t, into)
	one := []int{1}
	for _, p := range []pastWork{
		{speeds: map[string]float64{"raftembed": 0.2}, nodes: []int{1, 3}, threads: []int{10}, repeats: 1, duration: "5s"},
		{speeds: wrong, nodes: []int{3}, threads: one, repeats: 3, duration: "5s"},
		{speeds: wrong, nodes: []int{3}, threads: one, repeats: 1, duration: "2s", state: record.Failed},
	} {
		p.archiveInto(t, into)
	}
	for night := range 9 {
		nightly := pastWork{speeds: map[string]float64{"etcd": 20}, nodes: one, threads: one, repeats: 4, duration: "5s", labels: map[string]string{"commit": fmt.Sprint(night)}}
		nightly.archiveInto(t, into)
	}
	testenv.Must(t, into.Close())
	s.importNights(t, "", nil, func(int) []string { return nil })
	return s, matrix
}

func fetchPage(t testing.TB, address string) string {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, address, nil)
	testenv.Must(t, err)
	response, err := http.DefaultClient.Do(request)
	testenv.Must(t, err)
	page, err := io.ReadAll(response.Body)
	testenv.Must(t, errors.Join(err, response.Body.Close()))
	return string(page)
}

var tags = regexp.MustCompile(`<[^>]*>`)

func TestUsedArchive(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	testenv.WithoutRace(t)
	s, matrix := usedArchive(t)
	summaryOf := func(selection string) *summary.Summary {
		var results struct {
			Workloads []struct {
				Workload string
				Summary  struct{ Headline, Basis string }
			}
		}
		testenv.Must(t, json.Unmarshal([]byte(s.must(t, "benchctl report --json "+selection)), &results))
		for _, l := range results.Workloads {
			if l.Workload == "create-set-delete" {
				return &summary.Summary{Headline: l.Summary.Headline, Basis: l.Summary.Basis}
			}
		}
		t.Fatalf("the report of %q lacks the workload", selection)
		return nil
	}
	whole := summaryOf(fmt.Sprint("experiment:", matrix[1])).Headline
	_, headline, _ := strings.Cut(whole, " threads, ") // an answer names the setup in its second sentence
	if !strings.HasPrefix(headline, "raftembed is") {
		t.Fatalf("the matrix alone gives %q", whole)
	}
	basis := fmt.Sprint("60 runs of experiment ", matrix[1])
	if all := summaryOf(""); all.Headline != whole || !strings.Contains(all.Basis, basis) {
		t.Errorf("the whole archive gives %q, %q; want %q", all.Headline, all.Basis, whole)
	}
	wants := func(source, text string, facts ...string) {
		t.Helper()
		text = strings.Join(strings.Fields(html.UnescapeString(tags.ReplaceAllString(text, " "))), " ")
		for _, fact := range facts {
			if !strings.Contains(text, fact) {
				t.Errorf("%s lacks %q:\n%.3000s", source, fact, text)
			}
		}
		listsOthers := strings.Contains(source, "review/") || source == "the list of all" // some of which have no leader
		if strings.Contains(text, "inconclusive") && !listsOthers {
			t.Errorf("%s finds no leader", source)
		}
	}
	source := fmt.Sprint("Archived as experiment ", matrix[1])
	for _, line := range []string{
		"benchctl report",
		"benchctl report workload:create-set-delete",
		"benchctl compare --by store workload:create-set-delete",
		"benchctl compare --by store --vs etcd workload:create-set-delete --format markdown",
	} {
		wants(line, s.must(t, line), headline, source)
	}
	wants("review/index.html", s.must(t, "benchctl report -o review && cat review/index.html"), headline, basis)
	const leader = "raftembed is fastest"
	wants("review/report.md", s.must(t, "cat review/report.md"), leader)
	wants("the threads chart", s.must(t, "benchctl plot threads workload:create-set-delete -o matrix.svg && cat matrix.svg"), leader, basis)
	wants("the verdict chart", s.must(t, "benchctl plot verdict workload:create-set-delete -o verdict.svg && cat verdict.svg"), leader, basis)
	wants("the latency chart", s.must(t, "benchctl plot latency workload:create-set-delete nodes:3 -o latency.svg && cat latency.svg"), "raftembed", "30 runs of experiment")
	wants("the list", s.must(t, fmt.Sprintf("benchctl experiments %d", matrix[0])), "as fast as the runner-up")
	wants("the list of all", s.must(t, "benchctl experiments last:100"), "bisection", "capacity search", "failed", "interrupted", "imported")
	s.must(t, "benchctl history store:etcd")
	expectShortAnswers(t, s)
	wants("the short report", s.mustOnTerminal(t, "benchctl report"), headline)
	if parts, err := filepath.Glob(filepath.Join(s.dir, "matrix-part*")); err != nil || len(parts) > 0 {
		t.Errorf("the matrix chart has the parts %q, %v", parts, err)
	}

	_, pair, _ := strings.Cut(summaryOf("store:etcd,nats workload:create-set-delete").Headline, " threads, ")
	if !strings.Contains(pair, "NATS is") {
		t.Errorf("two of the stores give %q", pair)
	}
	for _, arguments := range []string{"store:etcd store:nats", "store:nats store:etcd", "etcd nats", "--by store store:etcd,nats"} {
		wants("compare "+arguments, s.must(t, "benchctl compare "+arguments), pair, source)
	}

	address := strings.TrimSuffix(served(t, filepath.Join(s.dir, "benchctl.db")), "/")
	for path, fact := range map[string]string{
		"/compare?select=workload:create-set-delete":          headline,
		"/compare?select=workload:create-set-delete&by=store": headline,
		"/charts/threads?select=workload:create-set-delete":   leader,
		fmt.Sprint("/experiments/", matrix[0]):                "raftembed is",
	} {
		wants(path, fetchPage(t, address+path), fact)
	}
}

func TestANewerReversalBecomesTheHeadline(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	g := newGateDir(t, nil)
	into, err := archive.Open(t.Context(), g.path("a.db"))
	testenv.Must(t, err)
	pastWork{speeds: map[string]float64{"etcd": 2, "zookeeper": 1}, nodes: []int{1, 3}, threads: []int{1, 2}, repeats: 6, duration: "10s"}.archiveInto(t, into)
	pastWork{speeds: map[string]float64{"etcd": 2, "zookeeper": 4}, nodes: []int{3}, threads: []int{2}, repeats: 4, duration: "10s"}.archiveInto(t, into)
	testenv.Must(t, into.Close())
	for _, command := range []string{"report", "report etcd zookeeper", "compare etcd zookeeper", "compare --by store"} {
		got := g.reported(strings.Fields(command)...).headlines()
		if !strings.Contains(got[0], "ZooKeeper is ") {
			t.Errorf("%s concludes %q", command, got)
		}
	}
}
