package archives_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/txtar"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/archivecmd"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

var recordRelease = flag.Bool("record-release", false, "write the JSON baselines of the newest release to "+clitest.CompatDir)

// TestCompatJSONCommands runs the commands that print JSON. Each must still print the members
// that it printed in the release, with the same JSON types.
func TestCompatJSONCommands(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := filepath.Dir(clitest.ReleaseArchive(t, "2ea75c2"))
	files := map[string][]byte{
		"other.db":        clitest.ReleaseFile(t, "9202f77", "archive.db"),
		"removed.db":      clitest.ReleaseFile(t, "cc0754ce", "inputs/removed.db"),
		"sizes.csv":       clitest.ReleaseFile(t, "cc0754ce", "inputs/sizes.csv"),
		"nights.csv":      clitest.ReleaseFile(t, "d5495f57", "inputs/nights.csv"),
		"experiment.yaml": []byte("name: e\nstores: memory\nsetups: [{nodes: 1}]\nworkloads: [lock]\n"),
	}
	for _, release := range clitest.ReleasesSince("e1024905") {
		files[release+".db"] = clitest.ReleaseFile(t, release, "archive.db")
	}
	for name, content := range files {
		testenv.Must(t, os.WriteFile(filepath.Join(dir, name), content, 0o600))
	}
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=benchctl.db", "TMPDIR="+dir, "XDG_DATA_HOME="+dir)}
	documents := map[string][]byte{}
	for _, line := range []string{
		"version",
		"runs",
		"show 7",
		"report",
		"compare workload:counted --by threads",
		"workload list --store memory",
		"workload show lock@1",
		"workload check experiment.yaml",
		"plugin describe memory",
		"plugin check memory --case create",
		"plugin install $(command -v benchctl-plugin-memory)",
		"plugin list",
		"archive info",
		"archive verify",
		"archive upgrade",
		"archive merge other.db",
		"archive prune workload:counted",
		"import --published zookeeper-vs-etcd",
		"run create-set-delete@1 --store memory --nodes 1 --dry-run",
		"run create-set-delete@1 --store memory --nodes 1 --threads 1 --duration 20ms --warmup 20ms",
		"plugin lock memory",
		"explain cpu-steal",
		"suite list",
		"runs --archive e1024905.db",
		"show 9 --archive e1024905.db",
		"report --archive e1024905.db",
		"compare experiment:1 --by label.setup --vs default --explain --archive e1024905.db",
		"show 36 --archive fe603a43.db",
		"report experiment:14 --archive fe603a43.db",
		"history store:ledger --archive fe603a43.db",
		"experiments --archive 2021348d.db",
		"show 19 --archive 2021348d.db",
		"report experiment:1 --archive 2021348d.db",
		"history experiment:4 --archive 2021348d.db",
		"history store:register --archive 2021348d.db",
		"experiments --archive c8679020.db",
		"show 24 --archive c8679020.db",
		"report experiment:1 --archive c8679020.db",
		"report experiment:3 --archive c8679020.db",
		"report experiment:4 --archive c8679020.db",
		"experiments --archive 67b6055a.db",
		"show 35 --archive 67b6055a.db",
		"report experiment:1 --archive 67b6055a.db",
		"report experiment:3 --archive 67b6055a.db",
		"report experiment:8 --archive 67b6055a.db",
		"experiments --archive ebc548c9.db",
		"show 38 --archive ebc548c9.db",
		"report experiment:2 --archive ebc548c9.db",
		"report experiment:3 --archive ebc548c9.db",
		"report experiment:7 --archive ebc548c9.db",
		"compare 1 2 --archive ebc548c9.db",
		"history experiment:3,4 --archive ebc548c9.db",
		"history experiment:9 --archive ebc548c9.db",
		"experiments --archive 5cb01816.db",
		"show 93 --archive 5cb01816.db",
		"report --archive 5cb01816.db",
		"report experiment:6 --archive 5cb01816.db",
		"report experiment:10 --archive 5cb01816.db",
		"history experiment:8,9 --archive 5cb01816.db",
		"show 85 --archive edc2a411.db",
		"report --archive edc2a411.db",
		"report experiment:8 --archive edc2a411.db",
		"history experiment:6,7 --archive edc2a411.db",
		"show 47 --archive 3ae56f03.db",
		"report --archive 3ae56f03.db",
		"report experiment:1 --archive 3ae56f03.db",
		"report experiment:8 --archive 3ae56f03.db",
		"archive remove experiment:5 --dry-run --archive 3ae56f03.db",
		"experiments --archive cc0754ce.db",
		"show 11 --archive cc0754ce.db",
		"report experiment:11 --archive cc0754ce.db",
		"report experiment:12 --archive cc0754ce.db",
		"compare 9 10 --archive cc0754ce.db",
		"history workload:nightly --archive cc0754ce.db",
		"workload diff cache@1 cache@2 --archive cc0754ce.db",
		"import sizes.csv --dry-run --archive cc0754ce.db",
		"import sizes.csv --archive cc0754ce.db",
		"archive merge removed.db --archive cc0754ce.db",
		"experiments --archive d5495f57.db",
		"show 5 --archive d5495f57.db",
		"show 43 --archive d5495f57.db",
		"report experiment:2 --archive d5495f57.db",
		"report experiment:7 --archive d5495f57.db",
		"compare 5 6 --archive d5495f57.db",
		"compare etcd/old raftembed etcd --archive d5495f57.db",
		"compare --by label.build --vs release experiment:10 --archive d5495f57.db",
		"history workload:nightly --archive d5495f57.db",
		"import nights.csv --set workload=nightly --set nodes=3 --dry-run --archive d5495f57.db",
		"show 49 --archive 787fbf97.db",
		"report experiment:5 --archive 787fbf97.db",
		"report 9,10 --archive 787fbf97.db",
		"compare --by node-cpu experiment:2 --archive 787fbf97.db",
		"experiments --archive 1b3ea99c.db",
		"show 33 --archive 1b3ea99c.db",
		"show 40 --archive 1b3ea99c.db",
		"show 44 --archive 1b3ea99c.db",
		"report experiment:1 --archive 1b3ea99c.db",
		"report experiment:4 --archive 1b3ea99c.db",
		"report experiment:6 --archive 1b3ea99c.db",
		"report experiment:8 --archive 1b3ea99c.db",
		"report experiment:9 --archive 1b3ea99c.db",
		"compare etcd raftembed experiment:1 --archive 1b3ea99c.db",
		"history workload:nightly --archive 1b3ea99c.db",
		"run put-get-mix --store memory --option memory.delay=100us,1ms --dry-run",
	} {
		documents[line] = []byte(s.Must(t, "benchctl "+line+" --json"))
	}
	expectReleasedMembers(t, "json-commands.txtar", documents)
}

// TestCompatJSONTypes covers the optional members that the commands in
// TestCompatJSONCommands omit. It encodes each document type with every field set.
func TestCompatJSONTypes(t *testing.T) {
	t.Parallel()
	documents := map[string][]byte{}
	for commands, document := range map[string]any{
		"run, runs, show":                      new(jsondoc.Runs),
		"show, .runs[].setup":                  new(driver.Setup),
		"run --dry-run":                        new(jsondoc.Plan),
		"compare, and report as its .compared": new(jsondoc.Differences),
		"compare --self":                       new(jsondoc.SelfTest),
		"archive info":                         new(archive.Info),
		"archive verify":                       new(archive.Verification),
		"archive verify --repair, .repaired":   new(archive.Repaired),
		"archive merge":                        new([]archive.Merged),
		"archive prune":                        new(archive.Pruned),
		"archive remove":                       new(archivecmd.Removal),
		"import":                               new(archivecmd.Imported),
		"import --dry-run":                     new(archivecmd.ImportPreview),
		"workload diff":                        new(runcmd.DiffDocument),
		"workload show":                        new(runcmd.WorkloadDocument),
		"plugin list":                          new([]runcmd.PluginDocument),
		"plugin describe":                      new(runcmd.DescriptionDocument),
		"plugin check":                         new([]runcmd.CheckDocument),
		"hosts clean":                          new([]runcmd.RemovedDocument),
		"explain":                              new([]reportcmd.Explanation),
		"report, .scorecard":                   new(jsondoc.Review),
		"suite list":                           new([]runcmd.SuiteDocument),
		"report":                               new(jsondoc.Results),
		"history":                              new(jsondoc.History),
		"bisect":                               new(jsondoc.Bisection),
		"bisect --dry-run":                     new(jsondoc.BisectionPlan),
		"experiments":                          new(jsondoc.ExperimentList),
		"clean, .runs":                         new([]runcmd.CleanedRun),
	} {
		populate(reflect.ValueOf(document).Elem(), nil)
		encoded, err := json.Marshal(document)
		if err != nil {
			t.Fatalf("%s: %v", commands, err)
		}
		documents[commands] = encoded
	}
	expectReleasedMembers(t, "json-types.txtar", documents)
}

// populate sets everything reachable from v to a non-zero value, so that omitempty omits
// nothing. It stops at a type that contains itself; `outer` lists the enclosing types.
func populate(v reflect.Value, outer []reflect.Type) {
	if slices.Contains(outer, v.Type()) {
		return
	}
	outer = append(outer, v.Type())
	switch kind := v.Kind(); {
	case v.Type() == reflect.TypeFor[time.Time]() && v.CanSet():
		v.Set(reflect.ValueOf(time.Unix(1, 0)))
	case kind == reflect.Struct:
		for _, field := range v.Fields() {
			populate(field, outer)
		}
	case !v.CanSet():
	case v.Type() == reflect.TypeFor[json.RawMessage]():
		v.SetBytes([]byte("null")) // the type does not reveal the members of raw JSON
	case kind == reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		populate(v.Elem(), outer)
	case kind == reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
		populate(v.Index(0), outer)
	case kind == reflect.Map:
		key, value := reflect.New(v.Type().Key()).Elem(), reflect.New(v.Type().Elem()).Elem()
		populate(key, outer)
		populate(value, outer)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(key, value)
	case kind == reflect.String:
		v.SetString("KEY")
	case kind == reflect.Bool:
		v.SetBool(true)
	case v.CanInt():
		v.SetInt(1)
	case v.CanUint():
		v.SetUint(1)
	case v.CanFloat():
		v.SetFloat(1)
	}
}

// jsonMembers lists the members of a document as "path type", such as ".runs[].id number".
func jsonMembers(t *testing.T, document []byte) []string {
	t.Helper()
	var members []string
	var walk func(path string, value any)
	walk = func(path string, value any) {
		switch value := value.(type) {
		case map[string]any:
			for name, member := range value {
				walk(path+"."+name, member)
			}
		case []any:
			members = append(members, path+"[] array")
			for _, element := range value {
				walk(path+"[]", element)
			}
		case json.Number:
			members = append(members, path+" number")
		case string, bool:
			members = append(members, fmt.Sprintf("%s %T", path, value))
		}
	}
	var root any
	clitest.DecodeExact(t, document, &root)
	walk("", root)
	slices.Sort(members)
	return slices.Compact(members)
}

// omittedMembers lists the optional members that a command no longer prints. They remain in their types.
var omittedMembers = map[string][]string{
	// A timer limited etcd's lock, so more repeats would settle nothing.
	"report experiment:5 --archive 787fbf97.db": {".workloads[].summary.command string", ".workloads[].summary.repeats_needed number"},
	// Another store joins from an experiment of the user's own, and such a review suggests no suite.
	"report --archive edc2a411.db": {".review.command string"},
}

// expectReleasedMembers compares documents with the newest release's baseline file of that name.
func expectReleasedMembers(t *testing.T, name string, documents map[string][]byte) {
	t.Helper()
	if *recordRelease {
		recordMembers(t, name, documents)
	}
	for _, section := range txtar.Parse(clitest.ReleaseFile(t, newestRelease, name)).Files {
		document, ok := documents[section.Name]
		if !ok {
			t.Errorf("%s: %q is no longer tested", name, section.Name)
			continue
		}
		have := jsonMembers(t, document)
		for line := range strings.Lines(string(section.Data)) {
			member := strings.TrimSpace(line)
			if !slices.Contains(have, member) && !slices.Contains(omittedMembers[section.Name], member) {
				t.Errorf("%s: JSON member %q of release %s was removed or changed type", section.Name, member, newestRelease)
			}
		}
	}
}

// machineDependent matches the members that a new run has only on some machines, or by chance.
var machineDependent = regexp.MustCompile(`\.(warning|caveat|invalid|fsync_ns)`)

// recordMembers writes a baseline for the newest release. It never replaces an existing file.
func recordMembers(t *testing.T, name string, documents map[string][]byte) {
	t.Helper()
	var baseline txtar.Archive
	for _, command := range slices.Sorted(maps.Keys(documents)) {
		members := jsonMembers(t, documents[command])
		if strings.HasPrefix(command, "run ") && name == "json-commands.txtar" {
			members = slices.DeleteFunc(members, machineDependent.MatchString)
		}
		if len(members) > 0 {
			baseline.Files = append(baseline.Files, txtar.File{Name: command, Data: []byte(strings.Join(members, "\n"))})
		}
	}
	path := filepath.Join(testenv.Path(clitest.CompatDir), newestRelease, name)
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	if _, err := file.Write(txtar.Format(&baseline)); err != nil {
		t.Fatal(err)
	}
}
