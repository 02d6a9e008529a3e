package experiment_test

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestParseFileAsPeopleWriteIt(t *testing.T) {
	spec, err := plantest.Parse(`name: etcd-3.5_RC
summary: 2026
labels: {2026: , note: "a	b"}
exclude:
stores: memory
hosts: local
threads: 1e2
paired: no
timeout: 2 s
setups: {name: v3.5.16, nodes: 1, env: , options: }
workloads: {workload: read-write, params: {keys: 1.2e4, duration: 12 s, size: 1 KiB}}
`)
	if err != nil {
		t.Fatal(err)
	}
	params := spec.Workloads[0].Params
	got := []string{spec.Summary, spec.Labels["note"], spec.Hosts[0], spec.Setups[0].Name, params["keys"][0], params["duration"][0], params["size"][0]}
	if !slices.Equal(got, []string{"2026", "a\tb", "local", "v3.5.16", "12000", "12s", "1024"}) || spec.Threads[0] != 100 || spec.Timeout != 2*time.Second {
		t.Errorf("%q, %+v", got, spec)
	}
	if _, err := plantest.Parse("name: e\nstores: memory\nworkloads: read-write\n"); err != nil {
		t.Error(err)
	}
}

func TestParseFileReportsAllErrors(t *testing.T) {
	_, err := plantest.Parse(`name: a/b
stores: [memory]
threads:
repeats: 0
setups:
  - {nodes: [0, 1], reads: late}
  - {endpoints: }
workloads:
  - nothing
  - {workload: read-write, params: {keys: many}}
exclude: 'colour:red'
`)
	var lines []int
	if mistake, ok := errors.AsType[*workload.Error](err); ok {
		for _, e := range mistake.All() {
			lines = append(lines, e.Line)
		}
	}
	if !slices.Equal(lines, []int{1, 3, 4, 4, 6, 6, 7, 9, 10, 11}) {
		t.Error(err)
	}
}
