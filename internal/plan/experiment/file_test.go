package experiment_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// valid is a valid experiment file, which the cases below modify.
const valid = `name: choice
summary: Which store for the lock service
seed: 7
repeat: 2
labels: {purpose: review, year: 2026}
timeout: 2s
threads: [1, 10]
stores: [etcd, raftembed]
setups:
  - name: durable
    nodes: [1, 3]
    reads: [linearizable, sequential]
  - name: loose
    nodes: 3
    options:
      raftembed.sync: false
      etcd.heartbeat: [50ms, 100ms]
  - endpoints:
      etcd: ["10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"]
workloads:
  - create-set-delete@1
  - workload: read-write
    params:
      reads: [0, 50, 100]
      size: 10
exclude:
  - store:etcd nodes:1
  - label.setup:loose threads:10
`

func TestParseFileReadsAllFields(t *testing.T) {
	got, err := plantest.Parse(valid)
	if err != nil {
		t.Fatal(err)
	}
	wantTerms := design.Terms{
		Name: "choice", Summary: "Which store for the lock service", Source: valid, Seed: 7,
		Labels: map[string]string{"purpose": "review", "year": "2026"}, Timeout: 2 * time.Second, ReadyTimeout: time.Minute, Verify: load.VerifyReadBack,
	}
	if diff := cmp.Diff(wantTerms, got.Terms); diff != "" {
		t.Error(diff)
	}
	wantSetups := []experiment.Setup{
		{Name: "durable", Nodes: []int{1, 3}, Reads: []driver.Consistency{driver.Linearizable, driver.Sequential}},
		{Name: "loose", Nodes: []int{3}, Options: map[string]map[string][]string{
			"raftembed": {"sync": {"false"}}, "etcd": {"heartbeat": {"50ms", "100ms"}}}},
		{Nodes: []int{3}, DefaultNodes: true, Endpoints: map[string][]string{
			"etcd": {"10.0.0.1:2379", "10.0.0.2:2379", "10.0.0.3:2379"}}},
	}
	if diff := cmp.Diff(wantSetups, got.Setups); diff != "" {
		t.Error(diff)
	}
	var refs []string
	for _, w := range got.Workloads {
		refs = append(refs, fmt.Sprint(w.Definition.Ref(), w.Params))
	}
	rest := []any{got.Stores, got.Threads, got.Repeat, refs, fmt.Sprint(got.Exclude)}
	want := []any{[]string{"etcd", "raftembed"}, []int{1, 10}, 2,
		[]string{"create-set-delete@1map[]", "read-write@3map[reads:[0 50 100] size:[10]]"},
		"[store:etcd nodes:1 label.setup:loose threads:10]"}
	if diff := cmp.Diff(want, rest); diff != "" {
		t.Error(diff)
	}
	plan, err := experiment.NewPlan(got)
	if err != nil {
		t.Fatal(err)
	}
	// For etcd, the setup "durable" on 3 nodes has 2 combinations and the unnamed setup
	// has 1, each with 2 thread counts. The setup "loose" adds 2 heartbeats with 1 thread
	// count. For raftembed, the same sum is (4 + 1) × 2 + 1. Every combination has 4 loads
	// and 2 repeats.
	if want := ((3*2 + 2) + (5*2 + 1)) * 4 * 2; len(plan.Runs) != want {
		t.Errorf("%d runs, want %d", len(plan.Runs), want)
	}
}

func TestOmittedFieldsUseFlagDefaults(t *testing.T) {
	got, err := plantest.Parse("name: small\nstores: memory\nworkloads: [read-write]\n")
	if err != nil {
		t.Fatal(err)
	}
	want := experiment.Defaults()
	want.Name, want.Seed, want.Stores = "small", 1, []string{"memory"}
	want.Setups[0].DefaultNodes = true
	got.Workloads, got.Source = nil, ""
	if diff := cmp.Diff(want, got, cmp.AllowUnexported(experiment.Spec{})); diff != "" {
		t.Error(diff)
	}
}

func TestIsFileDetectsWorkloadsField(t *testing.T) {
	definition, err := workloads.Find("read-write")
	if err != nil {
		t.Fatal(err)
	}
	cases := map[string]bool{
		valid: true, "workloads:": true, "{workloads: [a]}": true,
		string(definition.Text()): false, "": false, "workloads: [": false, "- workloads": false, "name: workloads": false,
	}
	for source, want := range cases {
		if got := experiment.IsFile([]byte(source)); got != want {
			t.Errorf("%v for\n%s", got, source)
		}
	}
}

// mistakes gives the expected error, with its position, for each invalid edit.
var mistakes = map[string]struct{ old, new, want string }{
	"no YAML":               {"name: choice", "name: [", "x.yaml:3:5: invalid YAML: did not find expected ',' or ']' (while parsing a flow sequence at 1:7)"},
	"unknown field":         {"seed: 7", "sede: 7", `x.yaml:3:1: an experiment has no field "sede" (did you mean seed?); it can have name, summary, seed, repeat, until_decided, paired, profile, labels, timeout, verify, key_prefix, hosts, threads, stores, setups, workloads, exclude, skip_unsupported, fair, brief_single_node, other_setups_for, other_sizes_for, share_connections, scorecard, require, budget, precision, fail_on_inconclusive, sizing`},
	"missing field":         {"name: choice\n", "", "x.yaml:1:1: the experiment is missing the field \"name\""},
	"bad name":              {"name: choice", "name: ../choice", `x.yaml:1:7: invalid name "../choice": want ASCII letters and digits, joined by any of - _ . +`},
	"two lines":             {"summary: Which", "summary: |\n  x\n  Which", "x.yaml:2:10: summary should be one line"},
	"bad seed":              {"seed: 7", "seed: seven", `x.yaml:3:7: seed: "seven" is not an integer`},
	"no repeat":             {"repeat: 2", "repeat: 0", "x.yaml:4:9: repeat: 0 is not between 1 and 100000"},
	"few blocks":            {"repeat: 2", "repeat: 2\nuntil_decided: 5%", "x.yaml:1:1: invalid repeat count for an experiment that runs until decided (each repeat is one block): cannot plan for 2 blocks: want 6 (the minimum for a verdict) to 200"},
	"no percentage":         {"repeat: 2", "until_decided: 0%", `x.yaml:4:16: until_decided: "0%" is not a percentage above 0 and below 100, such as 5%`},
	"labels of another":     {"{purpose: review, year: 2026}", "review", "x.yaml:5:9: labels is a single value: it should have fields"},
	"label of a setup":      {"{purpose: review", "{setup: review", `x.yaml:1:1: the label "setup" is reserved for setup names such as "durable": rename your label`},
	"bad timeout":           {"timeout: 2s", "timeout: 2", `x.yaml:6:10: timeout: invalid duration "2": want a value such as 500ms, 10s or 2m`},
	"no timeout":            {"timeout: 2s", "timeout: 0s", "x.yaml:6:10: timeout: invalid duration 0s: want a positive value"},
	"no threads":            {"[1, 10]", "[1, 0]", "x.yaml:7:14: threads: 0 is not between 1 and 1000000"},
	"threads twice":         {"[1, 10]", "[1, 10, 1]", "x.yaml:7:18: threads lists 1 twice"},
	"empty list":            {"[1, 10]", "[]", "x.yaml:7:10: threads is an empty list: name at least one, or omit the field"},
	"bad store":             {"[etcd, raftembed]", "[etcd, Raft]", `x.yaml:8:16: stores: invalid store name "Raft": want a name such as etcd`},
	"store is a number":     {"[etcd, raftembed]", "[etcd, 5]", `x.yaml:8:16: stores: invalid store name "5": want a name such as etcd`},
	"field of a setup":      {"    nodes: 3", "    node: 3", `x.yaml:14:5: a setup has no field "node" (did you mean nodes?); it can have ` + strings.Join(experiment.SetupFields, ", ")},
	"setups of one name":    {"name: loose", "name: durable", "x.yaml:13:5: two setups are called durable: give each a unique name"},
	"bad name of a setup":   {"name: loose", "name: a b", `x.yaml:13:11: invalid name "a b": want ASCII letters and digits, joined by any of - _ . +`},
	"bad reads":             {"sequential]", "late]", `x.yaml:12:27: reads: invalid read consistency "late": want linearizable, sequential or stale`},
	"option without store":  {"raftembed.sync", "sync", `x.yaml:16:7: option "sync" should be written store.key: value`},
	"option of another":     {"raftembed.sync", "zookeeper.sync", "x.yaml:16:7: store zookeeper is not in this experiment, which has etcd, raftembed"},
	"option has a list":     {"sync: false", "sync: [[false]]", "x.yaml:16:24: raftembed.sync is a list: it should be a single value"},
	"bad variable":          {"    nodes: 3", "    env: {1A: x}\n    nodes: 3", `x.yaml:14:11: "1A" is not a valid environment variable name: use letters, digits and _, and do not start with a digit`},
	"variable of ours":      {"    nodes: 3", "    env: {PLUGIN_MIN_PORT: 1}\n    nodes: 3", "x.yaml:14:11: the environment variable PLUGIN_MIN_PORT is reserved for communication between benchctl and its plugins"},
	"endpoints of another":  {"      etcd: [", "      consul: [", "x.yaml:19:7: store consul is not in this experiment, which has etcd, raftembed"},
	"unknown workload":      {"create-set-delete@1", "create-set-delete@3", "x.yaml:21:5: no workload \"create-set-delete@3\" is shipped: `benchctl workload list` shows those that are; a file's name ends in .yaml"},
	"workload of no name":   {"workload: read-write", "wrokload: read-write", `x.yaml:22:5: a workload has no field "wrokload" (did you mean workload?); it can have workload, params, threads, nodes, reads, repeat, paired, fail_on, raise`},
	"only parameters":       {"- workload: read-write\n    params", "- params", "x.yaml:22:5: the field \"workload\" is missing: give a workload name such as read-write, or a file path"},
	"unknown parameter":     {"      size: 10", "      colour: 10", `x.yaml:25:7: workload read-write@3 has no parameter "colour"; it has reads, keys, size, duration, warmup`},
	"bad parameter":         {"[0, 50, 100]", "[0, half, 100]", `x.yaml:24:18: parameter reads=half: "half" is not an integer`},
	"parameter twice":       {"[0, 50, 100]", "[0, 50, +50]", "x.yaml:24:22: reads lists 50 twice"},
	"parameter that is out": {"[0, 50, 100]", "[0, 50, 101]", "x.yaml:23:5: phase warm-up: no weight is left for set: the other operations already have 101 of 100"},
	"no selection":          {"nodes:1\n", "nodes:(1\n", `x.yaml:27:5: selection "store:etcd nodes:(1": nodes: invalid value list: want OR inside parentheses, such as (10 OR 50), or commas without parentheses, such as 10,50`},
	"unknown key":           {"nodes:1\n", "node:1\n", `x.yaml:27:5: selection "store:etcd node:1": there is no key "node" (did you mean nodes?); the keys are store, nodes, threads, workload, workload-version, ` + strings.Join(dimension.Keys(), ", ") + `, durability, held-by, promised, store-version, plugin-version, plugin, machine, controller, filesystem, mount, generators, hosts, endpoints, paired, profile, without, origin, phase, group, op, invalid, state, lost, fault, run, experiment, started, param.NAME, option.NAME, env.NAME and label.NAME`},
	"key of a result":       {"nodes:1\n", "op:set\n", `x.yaml:27:5: selection "store:etcd op:set": op is not known before a run is executed; use one of store, nodes, threads, workload, workload-version, ` + strings.Join(dimension.Keys(), ", ") + `, param.NAME, option.NAME, env.NAME and label.NAME`},
	"excludes nothing":      {"nodes:1\n", "nodes:5\n", `x.yaml:27:5: "store:etcd nodes:5" excludes nothing: it matches no run of this experiment`},
	"excludes all":          {"  - store:etcd nodes:1\n", "  - store:(etcd OR raftembed)\n", "x.yaml:26:1: every run is excluded: nothing is left to run"},
	"empty selection":       {"  - store:etcd nodes:1\n", "  - ''\n", "x.yaml:27:5: an empty selection would exclude every run"},
	"too many runs":         {"repeat: 2", "repeat: 100000", "x.yaml:1:1: number of runs is 10,400,000, which exceeds the limit of 100,000: shorten the lists or split the experiment"},
	"an anchor":             {"[1, 10]", "&t [1, 10]", "x.yaml:7:10: YAML anchors, aliases, merges and tags are not supported: write the value out, or make it a parameter"},
	"two documents":         {"name: choice", "a: 1\n---\nname: choice", "x.yaml:3:1: a file holds one experiment: move this YAML document to a separate file"},
}

func TestLogDirIsRelativeToTheFile(t *testing.T) {
	const source = "name: x\nstores: etcd\nworkloads: [read-write]\nsetups:\n  - log_dir: [wal, ../up, ./none, /mnt/log, none]\n"
	t.Chdir("/")
	for path, want := range map[string][]string{
		"/a/b/x.yaml": {"/a/b/wal", "/a/up", "/a/b/none", "/mnt/log", ""},
		"a/b/x.yaml":  {"/a/b/wal", "/a/up", "/a/b/none", "/mnt/log", ""},
		"x.yaml":      {"/wal", "/up", "/none", "/mnt/log", ""},
		"/dev/fd/63":  {"/wal", "/up", "/none", "/mnt/log", ""},
	} {
		got, err := experiment.ParseFile(path, []byte(source), workloads.Find)
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(want, got.Setups[0].LogDir); diff != "" {
			t.Errorf("%s: %s", path, diff)
		}
	}
}

func TestParseFileErrors(t *testing.T) {
	for name, c := range mistakes {
		t.Run(name, func(t *testing.T) {
			spoiled := strings.Replace(valid, c.old, c.new, 1)
			if spoiled == valid {
				t.Fatal("the case spoils nothing")
			}
			_, err := plantest.Parse(spoiled)
			if err == nil || err.Error() != c.want {
				t.Errorf("got  %v\nwant %s", err, c.want)
			}
			if _, ok := errors.AsType[*workload.Error](err); !ok {
				t.Errorf("the error is a %T", err)
			}
		})
	}
	if _, err := plantest.Parse(""); err == nil || err.Error() != "x.yaml:1:1: the file is empty: an experiment begins with name: and workloads:" {
		t.Errorf("empty file: %v", err)
	}
}

func TestWorkloadErrorPointsToWorkloadFile(t *testing.T) {
	_, err := experiment.ParseFile("x.yaml", []byte(valid), func(string) (*workload.Definition, error) {
		return workload.Parse("mine.yaml", []byte("name: Mine"))
	})
	if err == nil || !strings.HasPrefix(err.Error(), "mine.yaml:1:1: the workload is missing the field \"version\"") {
		t.Error(err)
	}
}

func TestRejectsDifferentWorkloadsWithSameName(t *testing.T) {
	sizes := map[string]string{"a": "5", "b": "6"}
	_, err := experiment.ParseFile("x.yaml", []byte("name: two\nstores: memory\nworkloads: [a, b]\n"), func(ref string) (*workload.Definition, error) {
		return workload.Parse(ref, []byte("name: w\nversion: 1\nsummary: s\nsource: this test\nkeys: {space: thread}\nvalues: {size: "+sizes[ref]+
			"}\nphases: [{name: create, mix: {create: 1}, ops: 1}]\n"))
	})
	if err == nil || err.Error() != "x.yaml:3:16: there are two different workloads w@1: raise the version of one of them" {
		t.Error(err)
	}
}

func FuzzParseFile(f *testing.F) {
	f.Add([]byte(valid))
	for _, c := range mistakes {
		f.Add([]byte(strings.Replace(valid, c.old, c.new, 1)))
	}
	f.Fuzz(func(t *testing.T, source []byte) {
		spec, err := experiment.ParseFile("x.yaml", source, workloads.Find)
		if err != nil {
			var typed *workload.Error
			if !errors.As(err, &typed) || typed.Line < 1 || typed.Column < 1 || typed.Line > bytes.Count(source, []byte("\n"))+2 {
				t.Fatalf("error without a place in the file: %v", err)
			}
			return
		}
		if !experiment.IsFile(source) {
			t.Error("it is not known as an experiment's")
		}
		plan, err := experiment.NewPlan(spec)
		if err != nil {
			t.Fatalf("parsed, but cannot be planned: %v", err)
		}
		document, err := plan.Document()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := experiment.ParsePlan(document, workloads.Find); err != nil {
			t.Fatalf("planned, but cannot be resumed: %v", err)
		}
	})
}
