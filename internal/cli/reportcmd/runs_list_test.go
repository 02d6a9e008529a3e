package reportcmd

import (
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/record"
)

func TestANarrowRunListKeepsWhatTellsRunsApart(t *testing.T) {
	before := record.Line{
		ID: 1, Experiment: 4, Store: "etcd", Nodes: 1, Threads: 10, Workload: "cache", WorkloadVersion: 1, State: record.Complete,
		StartedAt: time.Date(2027, 1, 2, 20, 7, 0, 0, time.UTC), Throughput: 4969, Params: map[string]string{"keys": "10"},
		Labels: map[string]string{"config": "before"}, Options: map[string]string{"election": "1s"},
	}
	after := before
	after.Experiment = 5
	after.WorkloadVersion = 2
	after.Params = map[string]string{"keys": "20"}
	after.Labels = map[string]string{"config": "after"}
	after.Options = map[string]string{"election": "1s", "batch": "1"}
	imported := record.Line{ID: 3, Store: "etcd", Nodes: 1, Threads: 10, Workload: "cache", State: record.Complete, Origin: "imported"}
	var got []string
	for _, column := range narrowRunTable([]record.Line{before, after, imported}, cmdenv.UsualWidth).Columns {
		got = append(got, column.Name)
	}
	want := []string{"run", "started", "store", "workload", "ops/s", "origin", "batch", "label.config"}
	if !slices.Equal(got, want) {
		t.Errorf("the columns are %q, want %q", got, want)
	}
}

func TestANarrowRunListShowsFailures(t *testing.T) {
	lines := []record.Line{
		{ID: 1, Store: "zookeeper", Nodes: 1, Threads: 1, Workload: "create-set-delete", State: record.Complete, Errors: 77},
		{ID: 2, Store: "raftembed", Nodes: 3, Threads: 9, Workload: "partition-minority", State: record.Interrupted, Verified: record.Violated},
	}
	var out strings.Builder
	if err := narrowRunTable(lines, cmdenv.UsualWidth).Write(cmdenv.ScreenOutput{Output: cmdenv.NewText(&out)}); err != nil {
		t.Fatal(err)
	}
	lineIsWide := func(line string) bool { return utf8.RuneCountInString(line) > cmdenv.UsualWidth }
	if strings.Count(out.String(), "\n") > 4 || slices.ContainsFunc(strings.Split(out.String(), "\n"), lineIsWide) {
		t.Errorf("the list does not fit in 4 lines of %d columns:\n%s", cmdenv.UsualWidth, &out)
	}
	for _, want := range []string{"77", string(record.Interrupted), string(record.Violated)} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the list lacks %q:\n%s", want, &out)
		}
	}
}
