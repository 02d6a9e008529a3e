package machine

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/process"
)

// Processes samples the resource usage of local processes. It remembers which processes
// are unrelated, so that sampling every second is cheap.
type Processes struct {
	system    system
	self      int
	strangers map[int]bool
	memory    map[int]memoryReading // by root
}

// NewProcesses returns a view of this machine's processes.
func NewProcesses() *Processes { return &Processes{system: here, self: os.Getpid()} }

// Usage returns the usage of each root process and its descendants, by process ID.
// Descendants are found through their parent or, if they are orphaned, through their
// process group or the reaper of their node, which itself counts for no root.
// If one root descends from another, its usage is reported under its own ID
// and is not added to the other root's. Roots that have exited are omitted.
//
// The usage of an exited process is lost unless another process in the same tree reaped
// it.
func (p *Processes) Usage(roots ...int) map[int]Usage {
	unrelated := map[int]bool{} // has an entry for every living process
	trees := p.system.trees()
	all := p.system.processes(func(id int) bool {
		unrelated[id] = p.strangers[id] && trees[id] == 0
		return !unrelated[id]
	})
	adopt(all, trees)
	// Include this process's children, because a later call may ask for them.
	of := families(all, append([]int{p.self}, roots...), p.self)
	found := map[int]*family{}
	for _, proc := range all {
		root, ours := of[proc.id]
		unrelated[proc.id] = !ours
		if !ours || trees[proc.id] == process.NoRoot || !slices.Contains(roots, root) {
			continue
		}
		if found[root] == nil {
			found[root] = &family{}
		}
		found[root].add(p.system, proc)
	}
	p.strangers = unrelated

	usages := map[int]Usage{}
	memory := map[int]memoryReading{}
	for _, root := range roots {
		if f := found[root]; f != nil && f.private+f.shared > 0 {
			u := f.usage()
			f.aliased = p.memory[root].aliased || f.largestMapper().hasAliases(p.system)
			if root != p.self && (f.aliased || f.mayShare()) { // this process's memory limit needs a current value
				memory[root] = p.memory[root].refresh(p.system, f)
				u.RSSBytes = memory[root].bytes
			}
			usages[root] = u
		}
	}
	for root, reading := range p.memory {
		if !slices.Contains(roots, root) && time.Now().Before(reading.expires) {
			memory[root] = reading
		}
	}
	p.memory = memory
	return usages
}

// family sums the usage of a root process and its descendants.
type family struct {
	members               []residentSet
	seconds               float64
	private, shared       int64 // pages of memory
	read, written, handed int64
	silent                bool // I/O counters are unavailable for at least one process
	aliased               bool // a process maps the same memory several times, or a memfd
}

func (f *family) add(s system, p processEntry) {
	dir := filepath.Join("proc", strconv.Itoa(p.id))
	memory := strings.Fields(s.read(dir, "statm"))
	if len(memory) < 3 {
		return // the process has just exited
	}
	resident, _ := strconv.ParseInt(memory[1], 10, 64)
	shared, _ := strconv.ParseInt(memory[2], 10, 64)
	f.seconds += s.preciseSeconds(p)
	f.members = append(f.members, residentSet{dir, resident - shared, shared})
	f.private += resident - shared
	f.shared = max(f.shared, shared)
	traffic := s.read(dir, "io")
	for name, sum := range map[string]*int64{"read_bytes:": &f.read, "write_bytes:": &f.written, "wchar:": &f.handed} {
		n, ok := entry(traffic, name)
		*sum += int64(n)
		f.silent = f.silent || !ok
	}
}

func (f *family) usage() Usage {
	u := Usage{CPUSeconds: f.seconds, RSSBytes: (f.private + f.shared) * int64(os.Getpagesize()), ReadBytes: f.read}
	if !f.silent {
		u.WrittenBytes, u.HandedBytes = &f.written, &f.handed
	}
	return u
}
