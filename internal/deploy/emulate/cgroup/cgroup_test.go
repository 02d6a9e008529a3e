package cgroup

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

type files map[string]string

const (
	unifiedMount = "42 32 0:39 / ROOT/v2 rw - cgroup2 cgroup2 rw\n"
	cpuMount     = "33 32 0:30 / ROOT/cpu rw - cgroup cgroup rw,cpu,cpuacct\n"
	memoryMount  = "36 32 0:33 / ROOT/memory rw - cgroup cgroup rw,memory\n"
	noSwap       = "Filename Type Size Used Priority\n"
	someSwap     = noSwap + "/swap file 1024 0 -2\n"
)

var (
	self = strconv.Itoa(os.Getpid())
	both = hardware.NodeLimits{MilliCPU: 250, Memory: 64 << 20}

	v1 = files{
		"proc/self/cgroup":                       "4:memory:/own\n3:cpuset:/\n1:cpu,cpuacct:/own\n0::/\n",
		"proc/self/mountinfo":                    cpuMount + memoryMount + unifiedMount,
		"cpu/own/cpu.cfs_quota_us":               "-1",
		"memory/own/memory.memsw.limit_in_bytes": "9223372036854771712",
		"memory/own/memory.use_hierarchy":        "1",
	}
	v2 = files{
		"proc/self/cgroup":          "0::/own\n",
		"proc/self/mountinfo":       unifiedMount,
		"v2/own/cgroup.controllers": "cpu memory pids",
		"v2/own/memory.swap.max":    "max",
	}
)

// fake returns a system of ordinary files. Later files replace earlier ones.
func fake(t *testing.T, layers ...files) (_ system, root string) {
	t.Helper()
	root = t.TempDir()
	all := files{}
	for _, layer := range layers {
		maps.Copy(all, layer)
	}
	for name, content := range all {
		testenv.Must(t, os.MkdirAll(filepath.Dir(filepath.Join(root, name)), 0o700))
		testenv.Must(t, write(root, name, strings.ReplaceAll(content, "ROOT", strings.ReplaceAll(root, " ", `\040`))))
	}
	return readSystem(filepath.Join(root, "proc")), root
}

func expectFiles(t *testing.T, root string, want files) {
	t.Helper()
	for name, content := range want {
		if got := read(root, name); got != content {
			t.Errorf("%s holds %q, want %q", name, got, content)
		}
	}
}

func TestParentsAreChosenForEachController(t *testing.T) {
	for name, c := range map[string]struct{ own, mounts, cpu, memory string }{
		"v1":                    {v1["proc/self/cgroup"], v1["proc/self/mountinfo"], "cpu/own", "memory/own"},
		"v2":                    {"0::/a/b:c\n", unifiedMount, "v2/a/b:c", "v2/a/b:c"},
		"hybrid":                {"0::/a\n4:memory:/b\n", memoryMount + unifiedMount, "v2/a", "memory/b"},
		"a mounted subtree":     {"0::/a/b\n", "1 2 0:3 /a ROOT/v2 rw - cgroup2 cgroup2 rw\n", "v2/b", "v2/b"},
		"another subtree":       {"0::/ab\n", "1 2 0:3 /a ROOT/v2 rw - cgroup2 cgroup2 rw\n", "", ""},
		"outside the namespace": {"0::/../a\n", unifiedMount, "", ""},
		"mounted from outside":  {"0::/\n", "1 2 0:3 /../.. ROOT/v2 rw - cgroup2 cgroup2 rw\n", "", ""},
		"v1 is not mounted":     {"4:memory:/b\n0::/a\n", unifiedMount, "v2/a", ""},
		"no cgroups":            {"", unifiedMount, "", ""},
	} {
		s, root := fake(t, files{"proc/self/cgroup": c.own, "proc/self/mountinfo": c.mounts})
		for controller, want := range map[string]string{cpu: c.cpu, memory: c.memory} {
			p := s.parents[controller]
			if got := strings.TrimPrefix(p.dir, root+"/"); got != want || p.unified != strings.HasPrefix(want, "v2") {
				t.Errorf("%s: the parent for %s is %+v, want %q", name, controller, p, want)
			}
		}
	}
}

func TestCheck(t *testing.T) {
	const accepted, refused, delegate = "accepted", "refused", "delegate"
	other := strconv.Itoa(os.Getppid())
	for name, c := range map[string]struct {
		base, changes files
		want          string
	}{
		"v1":                       {v1, nil, accepted},
		"v1 with limited swap":     {v1, files{"proc/swaps": someSwap}, accepted},
		"v1 with unlimited swap":   {v1, files{"proc/swaps": someSwap, "memory/own/memory.memsw.limit_in_bytes": ""}, refused},
		"v1 without a hierarchy":   {v1, files{"memory/own/memory.use_hierarchy": "0"}, refused},
		"v1 without a controller":  {v1, files{"proc/self/mountinfo": memoryMount}, refused},
		"v2 alone":                 {v2, files{"v2/own/cgroup.procs": self}, accepted},
		"v2 with a descendant":     {v2, files{"v2/own/cgroup.procs": other, "proc/" + other + "/status": "PPid:\t" + self}, accepted},
		"v2 with an exited one":    {v2, files{"v2/own/cgroup.procs": "999999999"}, accepted},
		"v2 with another program":  {v2, files{"v2/own/cgroup.procs": self + "\n" + other}, delegate},
		"v2 with one further down": {v2, files{"v2/own/below/cgroup.procs": other}, delegate},
		"v2 with an invisible one": {v2, files{"v2/own/cgroup.procs": "0"}, delegate},
		"v2 without a controller":  {v2, files{"v2/own/cgroup.controllers": "cpuset memory"}, delegate},
		"v2 without any swap":      {v2, files{"proc/swaps": noSwap, "v2/own/memory.swap.max": ""}, accepted},
		"v2 with unlimited swap":   {v2, files{"proc/swaps": someSwap, "v2/own/memory.swap.max": ""}, refused},
	} {
		s, _ := fake(t, c.base, c.changes)
		err := s.check(controllersOf(both))
		got := accepted
		if err != nil {
			got = refused
		}
		if hints := usererr.HintOf(err); len(hints) == 1 && strings.HasSuffix(hints[0].Value, "--scope -p Delegate=yes") {
			got = delegate
		}
		if got != c.want {
			t.Errorf("%s: %s (%v), want %s", name, got, err, c.want)
		}
	}
}

func TestLimitsMustFitTheParent(t *testing.T) {
	for _, c := range []struct {
		cores  float64
		memory int64
		fits   bool
	}{{0, 0, true}, {0.25, 64 << 20, true}, {0.2, 0, false}, {0, 63 << 20, false}} {
		if err := checkWithin(both, c.cores, c.memory); (err == nil) != c.fits {
			t.Errorf("within %+v: %v", c, err)
		}
	}
}

func TestDelegatingCommand(t *testing.T) {
	_, root := fake(t, files{"user.slice/user-7.slice/user@7.service/cgroup.controllers": "memory pids"})
	for _, c := range []struct {
		user                      int
		session, controller, want string
	}{
		{0, "", cpu, "systemd-run --scope"},
		{7, "/run/user/7", memory, "systemd-run --user --scope"},
		{7, "/run/user/7", cpu, "sudo systemd-run --scope"},
		{7, "", memory, "sudo systemd-run --scope"},
		{8, "/run/user/8", memory, "sudo systemd-run --scope"},
	} {
		t.Setenv("XDG_RUNTIME_DIR", c.session)
		if got := (parent{mount: root}).delegatingCommand(c.user, []string{c.controller}); got != c.want+" -p Delegate=yes" {
			t.Errorf("%+v: %s", c, got)
		}
	}
}

func TestV1Quota(t *testing.T) {
	s, root := fake(t, v1)
	g := &Group{Limits: hardware.NodeLimits{MilliCPU: 250}}
	testenv.Must(t, g.create(s, "a", 1))
	period := hardware.QuotaPeriod.Microseconds()
	limited := files{
		"cpu/own/a-node-1/cpu.cfs_period_us": fmt.Sprint(period),
		"cpu/own/a-node-1/cpu.cfs_quota_us":  fmt.Sprint(period / 4),
		"cpu/own/cpu.cfs_quota_us":           "-1",
	}
	expectFiles(t, root, limited)
	testenv.Must(t, g.LiftCPUQuota(true))
	lifted := min(1, cmp.Or(machine.CPUQuota(), 1)) // a whole core, unless this test has less
	expectFiles(t, root, files{"cpu/own/a-node-1/cpu.cfs_quota_us": fmt.Sprint(int64(lifted * float64(period)))})
	testenv.Must(t, g.LiftCPUQuota(false))
	expectFiles(t, root, limited)
	if _, _, known := g.Throttling(); known {
		t.Error("the throttling is known without cpu.stat")
	}
	testenv.Must(t, write(g.cpuDir, "cpu.stat", "nr_periods 9\nnr_throttled 4\n"))
	if periods, throttled, known := g.Throttling(); periods != 9 || throttled != 4 || !known {
		t.Errorf("throttled in %d of %d periods (known: %t), want 4 of 9", throttled, periods, known)
	}
}

func TestV2Limits(t *testing.T) {
	s, root := fake(t, v2)
	g := &Group{Limits: both}
	testenv.Must(t, g.create(s, "a", 1))
	period := hardware.QuotaPeriod.Microseconds()
	expectFiles(t, filepath.Join(root, "v2/own"), files{
		"a-node-1/cpu.max":          fmt.Sprint(period/4, period),
		"a-node-1/memory.max":       "67108864",
		"a-node-1/memory.swap.max":  "0",
		"a-node-1/memory.oom.group": "1",
		"memory.swap.max":           "max",
	})
	if want := []string{filepath.Join(root, "v2/own/a-node-1")}; !slices.Equal(g.dirs, want) {
		t.Errorf("directories %q, want %q", g.dirs, want)
	}
	for _, step := range []struct {
		name        string
		ooms, kills int
		want        bool
	}{
		{"no kill", 0, 0, false},
		{"the machine's memory", 0, 1, false},
		{"its own limit", 1, 2, true},
		{"a restart", 1, 2, false},
		{"an allocation failed without a kill", 2, 2, false},
		{"its own limit again", 3, 3, true},
	} {
		testenv.Must(t, write(g.dirs[0], "memory.events", fmt.Sprintf("max 5\noom %d\noom_kill %d\n", step.ooms, step.kills)))
		if got := g.OutOfMemory(); got != step.want {
			t.Errorf("%s: out of memory is %t", step.name, got)
		}
		g.Reset()
	}
}

func TestThrashing(t *testing.T) {
	s, _ := fake(t, v2)
	g := &Group{Limits: both}
	testenv.Must(t, g.create(s, "a", 1))
	pages := both.Memory / int64(os.Getpagesize())
	for _, rereads := range []int64{0, 10, 11} {
		testenv.Must(t, write(g.dirs[0], "memory.stat", fmt.Sprintf("anon 1\nworkingset_refault_file %d\n", rereads*pages)))
		if got := g.Thrashed(); got != (rereads > 10) || g.OutOfMemory() {
			t.Errorf("after rereading %d times the limit, thrashed is %t, and killed %t", rereads, got, g.OutOfMemory())
		}
	}
	testenv.Must(t, os.RemoveAll(g.dirs[0]))
	if !g.Thrashed() {
		t.Error("the thrashing is forgotten with the cgroup")
	}
}

func TestOnlyAbandonedGroupsAreSwept(t *testing.T) {
	dir := t.TempDir()
	owner := sweepAndLock(dir)
	for _, name := range []string{prefix + "A-node-1", "foreign"} {
		testenv.Must(t, os.Mkdir(filepath.Join(dir, name), 0o700))
	}
	for _, want := range []int{2, 1} {
		sweepAndLock(dir).Close()
		if left, _ := os.ReadDir(dir); len(left) != want {
			t.Errorf("%v is left, want %d", left, want)
		}
		owner.Close()
	}
}
