package machine

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/google/go-cmp/cmp"
	"golang.org/x/sys/unix"
)

// A node's usage includes all of its descendants, even orphaned ones. The files of
// unrelated processes are read only once.
func TestProcessTreeUsage(t *testing.T) {
	page := int64(os.Getpagesize())
	files := map[string]string{}
	process := func(id, parent, group, ticks int, resident, shared, bytes int64) {
		dir := fmt.Sprintf("proc/%d/", id)
		files[dir+"stat"] = fmt.Sprintf("%d (a b) S %d %d 1 0 0 0 0 0 0 0 %d 0 0 0 20 0"+statRest, id, parent, group, ticks)
		files[dir+"statm"] = fmt.Sprintf("9999 %d %d 0 0 0 0\n", resident, shared)
		files[dir+"io"] = fmt.Sprintf("rchar: 1\nwchar: %d\nread_bytes: %d\nwrite_bytes: %d\n", 3*bytes, bytes, 2*bytes)
	}
	process(70, 1, 70, 1, 5, 1, 1)      // the sampling process
	process(71, 70, 71, 100, 10, 4, 10) // a node
	process(73, 71, 71, 200, 20, 6, 20) // its child
	process(74, 1, 71, 400, 30, 2, 30)  // its orphaned descendant
	process(75, 73, 75, 800, 40, 6, 40) // its grandchild, in another process group
	process(76, 71, 76, 50, 7, 0, 5)    // another node, started by the first
	process(90, 1, 90, 9999, 99, 9, 99) // an unrelated process
	process(92, 70, 92, 1, 1, 0, 1)
	delete(files, "proc/92/io") // as if it belonged to another user
	s := made(t, files)
	p := &Processes{system: s, self: 70}
	number := func(n int64) *int64 { return &n }
	want := map[int]Usage{
		71: {CPUSeconds: 15, RSSBytes: (6 + 14 + 28 + 34 + 6) * page, ReadBytes: 100, WrittenBytes: number(200), HandedBytes: number(300)},
		76: {CPUSeconds: 0.5, RSSBytes: 7 * page, ReadBytes: 5, WrittenBytes: number(10), HandedBytes: number(15)},
		92: {CPUSeconds: 0.01, RSSBytes: page},
	}
	for range 2 {
		if diff := cmp.Diff(want, p.Usage(71, 76, 92, 12345)); diff != "" {
			t.Error(diff)
		}
		// Make the unrelated process look like a child. Rereading its file would change
		// the result.
		stat := filepath.Join(string(s), "proc/90/stat")
		if err := os.WriteFile(stat, []byte("90 (x) S 71 71 1 0 0 0 0 0 0 0 1 0 0 0 20 0"+statRest), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

func TestSharedMemoryCountsOnce(t *testing.T) {
	kib := int64(os.Getpagesize()) >> 10                            // of a page
	type memory struct{ resident, mapped, pss, anonymousPSS int64 } // in pages; without a PSS, the process hides it
	for name, test := range map[string]struct {
		processes []memory
		want      int64
	}{
		"one process that shares its program": {[]memory{{1000, 300, 800, 700}}, 1000},
		"below a small shell":                 {[]memory{{5, 4, 1, 1}, {1000, 300, 800, 700}}, 1001},
		"forks":                               {[]memory{{1000, 100, 460, 450}, {1000, 100, 460, 450}}, 1000},
		"different parts of shared memory":    {[]memory{{600, 500, 600, 100}, {600, 500, 600, 100}}, 1200},
		"one is hidden":                       {[]memory{{1000, 100, 950, 900}, {500, 100, 0, 0}}, 1400},
	} {
		files := map[string]string{}
		for i, m := range test.processes {
			dir := fmt.Sprintf("proc/%d/", 71+i)
			files[dir+"stat"] = fmt.Sprintf("%d (a) S %d 71 1 0 0 0 0 0 0 0 1 0 0 0 20 0"+statRest, 71+i, 70+i)
			files[dir+"statm"] = fmt.Sprintf("9999 %d %d 0 0 0 0\n", m.resident, m.mapped)
			if m.pss > 0 {
				files[dir+"smaps_rollup"] = fmt.Sprintf("Pss:     %d kB\nPss_Dirty:   1 kB\nPss_Anon:    %d kB\n", m.pss*kib, m.anonymousPSS*kib)
			}
		}
		p := &Processes{system: made(t, files), self: 70}
		if got := p.Usage(71)[71].RSSBytes >> 10 / kib; got != test.want {
			t.Errorf("%s: %d pages, want %d", name, got, test.want)
		}
	}
}

func TestMemoryAtSeveralAddressesCountsOnce(t *testing.T) {
	kib := int64(os.Getpagesize()) >> 10 // of a page
	const heap = "1000-2000 rw-s 00000000 00:01 7 /dev/shm/heap\n"
	rollup := fmt.Sprintf("Pss:  %d kB\nPss_Anon:  %d kB\nPss_Shmem:  %d kB\n", 410*kib, 100*kib, 300*kib)
	for name, test := range map[string]struct {
		maps, rollup string
		want         int64 // pages
	}{
		"a heap at three addresses":               {heap + heap + heap, rollup, 450},
		"a memfd at one address":                  {"1000-2000 rw-s 00000000 00:01 7 /memfd:java_heap (deleted)\n", rollup, 450},
		"without a PSS":                           {heap + heap + heap, "", 1050},
		"two parts of one file":                   {heap + "3000-4000 rw-s 00001000 00:01 7 /dev/shm/heap\n", rollup, 1050},
		"a program on tmpfs that three nodes run": {"1000-2000 r-xp 00000000 00:01 7 /tmp/a\n2000-3000 r--p 00000000 00:01 7 /tmp/a\n", rollup, 1050},
	} {
		p := &Processes{self: 70, system: made(t, map[string]string{
			"proc/71/stat":         "71 (a) S 70 71 1 0 0 0 0 0 0 0 1 0 0 0 20 0" + statRest,
			"proc/71/statm":        "9999 1050 950 0 0 0 0\n",
			"proc/71/status":       fmt.Sprintf("RssFile:\t  %d kB\nRssShmem:\t%d kB\n", 50*kib, 900*kib),
			"proc/71/maps":         test.maps,
			"proc/71/smaps_rollup": test.rollup,
		})}
		if got := p.Usage(71)[71].RSSBytes >> 10 / kib; got != test.want {
			t.Errorf("%s: %d pages, want %d", name, got, test.want)
		}
	}
}

func TestAllocatedMemfdCountsOnce(t *testing.T) {
	const size = 1 << 20
	fd, err := unix.MemfdCreate("heap", unix.MFD_CLOEXEC)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(fd)
	twin, err := unix.Dup(fd)
	if err != nil {
		t.Fatal(err)
	}
	defer unix.Close(twin)
	if err := errors.Join(unix.Ftruncate(fd, 64*size), unix.Fallocate(fd, 0, 0, 2*size)); err != nil {
		t.Fatal(err)
	}
	s := made(t, map[string]string{
		"proc/71/stat":         "71 (a) S 70 71 1 0 0 0 0 0 0 0 1 0 0 0 20 0" + statRest,
		"proc/71/statm":        "9999 10 10 0 0 0 0\n",
		"proc/71/status":       "RssFile:\t0 kB\nRssShmem:\t40 kB\n",
		"proc/71/maps":         "1000-2000 rw-s 00000000 00:01 7 /memfd:heap (deleted)\n",
		"proc/71/smaps_rollup": "Pss: 40 kB\nPss_Anon: 0 kB\nPss_Shmem: 40 kB\n",
	})
	if err := os.Symlink("/proc/self/fd", filepath.Join(string(s), "proc/71/fd")); err != nil {
		t.Fatal(err)
	}
	p := &Processes{self: 70, system: s}
	if got := p.Usage(71)[71].RSSBytes; got != 2*size {
		t.Errorf("%d bytes, want %d", got, 2*size)
	}
}

func TestCgroupUsage(t *testing.T) {
	number := func(n int64) *int64 { return &n }
	for name, test := range map[string]struct {
		files map[string]string
		want  Usage
		ok    bool
	}{
		"version 2": {map[string]string{
			"a/b/cpu.stat": "usage_usec 1500000\nuser_usec 1\n", "a/b/memory.stat": "anon 1000\nfile 500\nfile_mapped 30\n",
			"a/b/io.stat": "8:0 rbytes=10 wbytes=20 rios=1 wios=2\n8:16 rbytes=1 wbytes=2 rios=1 wios=2\n",
		}, Usage{CPUSeconds: 1.5, RSSBytes: 1030, ReadBytes: 11, WrittenBytes: number(22)}, true},
		"version 1": {map[string]string{
			"cpuacct/a/b/cpuacct.usage": "1500000000\n", "memory/a/b/memory.stat": "rss 5\ntotal_rss 1000\ntotal_mapped_file 30\n",
			"blkio/a/b/blkio.throttle.io_service_bytes_recursive": "8:0 Read 10\n8:0 Write 20\n8:0 Sync 30\n8:0 Total 30\nTotal 30\n",
		}, Usage{CPUSeconds: 1.5, RSSBytes: 1030, ReadBytes: 10, WrittenBytes: number(20)}, true},
		"both, without more controllers": {map[string]string{"unified/a/b/cpu.stat": "usage_usec 2000000\n"}, Usage{CPUSeconds: 2}, true},
		"none":                           {map[string]string{"a/cpu.stat": "usage_usec 2000000\n"}, Usage{}, false},
	} {
		files := map[string]string{}
		for path, text := range test.files {
			files[groupsRoot+"/"+path] = text
		}
		got, ok := made(t, files).groupUsage("/a/b")
		if diff := cmp.Diff(test.want, got); diff != "" || ok != test.ok {
			t.Errorf("%s: %v %s", name, ok, diff)
		}
	}
}

func BenchmarkScanAllProcesses(b *testing.B) {
	for b.Loop() {
		here.processes(func(int) bool { return true })
	}
}
