package machine

import (
	"cmp"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// Reading a proportional set size (PSS) walks the process's page tables. A family's reading
// is therefore reused until it has cost only 1% of a core, but for a few seconds at most.
const (
	reuseFactor  = 100
	longestReuse = 5 * time.Second
)

// residentSet is the resident memory of a process, in pages.
type residentSet struct {
	dir       string // below /proc
	anonymous int64  // includes the pages that a fork shares with its parent
	mapped    int64  // of files and shared memory
}

// mayShare reports whether shared pages can change a family's memory by more than 1%. That is
// not so for one process, nor for a large server with a small shell as its parent.
func (f *family) mayShare() bool {
	var total, largest int64
	for _, s := range f.members {
		total += s.anonymous + s.mapped
		largest = max(largest, s.anonymous+s.mapped)
	}
	return total-largest > largest/100
}

func (f *family) largestMapper() residentSet {
	return slices.MaxFunc(f.members, func(a, b residentSet) int { return cmp.Compare(a.mapped, b.mapped) })
}

// statusBytes returns a size from the process's status file, or 0 if the process has exited.
func (set residentSet) statusBytes(s system, name string) int64 {
	kib, _ := entry(strings.ReplaceAll(s.read(set.dir, "status"), "\t", " "), name)
	return int64(kib) << 10
}

// hasAliases reports whether a process maps the same shared memory at several addresses, as Java's
// ZGC does with its heap, or maps a memfd. The resident set counts a page once for each address that has touched it.
func (set residentSet) hasAliases(s system) bool {
	if set.statusBytes(s, "RssShmem:") <= (set.anonymous+set.mapped)*int64(os.Getpagesize())/100 {
		return false
	}
	seen := map[[3]string]bool{}
	for line := range strings.Lines(s.read(set.dir, "maps")) {
		fields := strings.Fields(line)
		if len(fields) < 5 || !strings.HasSuffix(fields[1], "s") {
			continue
		}
		source := [3]string(fields[2:5]) // offset, device and inode
		if seen[source] || strings.Contains(line, " /memfd:") {
			return true
		}
		seen[source] = true
	}
	return false
}

// memfdBytes returns the memory that a process's memfds hold. ZGC allocates its heap there before it touches the pages.
func (set residentSet) memfdBytes(s system) (bytes int64) {
	dir := filepath.Join(string(s), set.dir, "fd")
	descriptors, _ := os.ReadDir(dir) // if they are hidden, the touched pages still count
	seen := map[uint64]bool{}
	for _, descriptor := range descriptors {
		path := filepath.Join(dir, descriptor.Name())
		target, _ := os.Readlink(path)
		var file syscall.Stat_t
		if strings.HasPrefix(target, "/memfd:") && syscall.Stat(path, &file) == nil && !seen[file.Ino] {
			seen[file.Ino] = true
			bytes += file.Blocks * 512
		}
	}
	return bytes
}

// memoryReading is a family's memory, in which each page counts once.
type memoryReading struct {
	bytes   int64
	aliased bool // remembered, because a large heap has thousands of mappings
	expires time.Time
}

// refresh returns a new reading if this one has expired.
func (r memoryReading) refresh(s system, f *family) memoryReading {
	began := time.Now()
	if began.Before(r.expires) {
		return r
	}
	bytes := f.proportionalBytes(s)
	return memoryReading{bytes, f.aliased, began.Add(min(reuseFactor*time.Since(began), longestReuse))}
}

// proportionalBytes sums the PSS of a family. PSS also divides a program's pages among all
// nodes that run it, so mapped pages count at least as much as they do for one of the processes.
// A process that hides its PSS counts with all its anonymous pages.
func (f *family) proportionalBytes(s system) int64 {
	page := int64(os.Getpagesize())
	var anonymous, mapped, sharedMemory int64
	for _, set := range f.members {
		rollup := s.read(set.dir, "smaps_rollup")
		total, hasTotal := entry(rollup, "Pss:")
		own, hasOwn := entry(rollup, "Pss_Anon:")
		switch {
		case hasTotal && hasOwn:
			anonymous += int64(own) << 10
			mapped += int64(total-own) << 10
			kib, _ := entry(rollup, "Pss_Shmem:")
			sharedMemory += int64(kib) << 10
		case s.read(set.dir, "statm") != "": // otherwise it has exited, and the others have its share
			anonymous += set.anonymous * page
		}
	}
	minMapped := f.shared * page
	if f.aliased && sharedMemory > 0 {
		minMapped = f.largestMapper().statusBytes(s, "RssFile:") + max(sharedMemory, f.largestMapper().memfdBytes(s))
	}
	return anonymous + max(mapped, minMapped)
}
