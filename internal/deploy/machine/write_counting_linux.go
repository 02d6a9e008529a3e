package machine

import (
	"fmt"
	"os"
	"runtime"

	"golang.org/x/sys/unix"
)

// Parameters of the CountsWrites probe.
const (
	probeRoom   = 4 << 20 // initial file size in bytes
	probeWrites = 8
	probeSize   = 200 // bytes
	probePages  = 4   // maximum pages that one write may be charged
)

// CountsWrites reports whether the kernel accurately counts the bytes that a process
// writes to storage in dir. With large folios in the page cache, the kernel overcounts: it
// charges a whole folio for each small synced write. On tmpfs, it counts nothing.
func CountsWrites(dir string) bool {
	file, err := os.CreateTemp(dir, "benchctl-written-*")
	if err != nil {
		return false
	}
	defer file.Close()
	if os.Remove(file.Name()) != nil {
		return false
	}
	if _, err := file.Write(make([]byte, probeRoom)); err != nil || file.Sync() != nil {
		return false
	}
	runtime.LockOSThread() // the counter is per thread
	defer runtime.UnlockOSThread()
	before, ok := written()
	if !ok {
		return false
	}
	small := make([]byte, probeSize)
	for i := range probeWrites {
		if _, err := file.WriteAt(small, int64(i*probeSize)); err != nil || unix.Fdatasync(int(file.Fd())) != nil {
			return false
		}
	}
	after, ok := written()
	return ok && after > before && after-before <= int64(probeWrites*probePages*os.Getpagesize())
}

// written returns the bytes that this thread has sent to storage.
func written() (bytes int64, ok bool) {
	n, ok := entry(here.read(fmt.Sprintf("proc/self/task/%d/io", unix.Gettid())), "write_bytes:")
	return int64(n), ok
}
