package archive

import (
	"fmt"
	"testing"
)

// The rows of the hosts have the form that earlier releases wrote.
func TestTheMachineOfARemoteRunIsItsTestBed(t *testing.T) {
	const gibibyte = 1 << 30
	a := open(t)
	runs := []struct {
		host   string
		memory []int64 // of the load generator, and then of each node
		change string
		want   string
	}{
		{"network-", []int64{8 * gibibyte, 8 * gibibyte}, `setup = '{"node_hosts":["network"]}'`, "1"},
		{"ssh:n", []int64{4 * gibibyte, 8 * gibibyte, 8 * gibibyte}, "seed = 1", "1001"},
		{"ssh:n", []int64{4 * gibibyte, 8*gibibyte - 4096}, "environment = 100", "1001"},
		{"ssh:n", []int64{4 * gibibyte, 8 * gibibyte, 16 * gibibyte}, "seed = 1", "1002"},
		{"", nil, "state = 'failed'", "1002"},
		{"ssh:n", []int64{4 * gibibyte, 16 * gibibyte, 8 * gibibyte}, "seed = 1", "1002"},
		{"ssh:n", []int64{8 * gibibyte, 8 * gibibyte}, "seed = 1", "1003"},
	}
	for _, r := range runs {
		id, _ := finished(t, a, 1, 1, 20)
		mustExec(t, a, `insert or ignore into environments select 100, 'other laptop', cores, memory_bytes, kernel, os, filesystem, fsync_ns,
			virtualization, clock_source, cpu_limit, memory_limit_bytes from environments limit 1`)
		mustExec(t, a, `update runs set setup = '{"hosts":["ssh:n0"],"node_hosts":["ssh:n1","ssh:n2"]}' where id = ?`, id)
		mustExec(t, a, "update runs set "+r.change+" where id = ?", id)
		mustExec(t, a, "delete from hosts where run_id = ?", id)
		for i, memory := range r.memory {
			environment := fmt.Sprintf(`{"cpu":"A","cores":2,"memory_bytes":%d,"kernel":"6.1","os":"debian","filesystem":"ext4","clock_source":"tsc"}`, memory)
			mustExec(t, a, `insert into hosts (run_id, process, host, first_thread, threads, environment)
				values (?1, iif(?2, 'node-' || ?2, 'client'), ?3 || ?2, iif(?2, null, 0), iif(?2, null, 1), ?4)`, id, i, r.host, environment)
		}
	}
	selected := map[int64]string{}
	err := a.Values(t.Context(), []string{"machine"}, func(run int64, values []string) { selected[run] = values[0] })
	if err != nil {
		t.Fatal(err)
	}
	for i, r := range runs {
		id := int64(i + 1)
		if selected[id] != r.want {
			t.Errorf("run %d is selected by machine:%s, want %s", id, selected[id], r.want)
		}
		inView := one[string](t, a, "select coalesce(group_concat(distinct machine), '') from results where run_id = ?", id)
		if r.memory != nil && inView != r.want {
			t.Errorf("run %d has the machine %s in the view, want %s", id, inView, r.want)
		}
	}
	err = a.Values(t.Context(), []string{"machine", "controller"}, func(run int64, values []string) { selected[run] = values[1] })
	if err != nil || selected[2] != "1" || selected[3] != "100" {
		t.Errorf("the controllers are %v, %v", selected, err)
	}
	if got := one[string](t, a, "select group_concat(distinct run_id) from results where controller = 100"); got != "3" {
		t.Errorf("the view gives the other laptop the runs %s", got)
	}
}
