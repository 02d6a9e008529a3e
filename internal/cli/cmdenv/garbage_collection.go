package cmdenv

import (
	"os"
	"runtime"
	"runtime/debug"
	"sync"
)

// PostponeGC skips garbage collection until the heap reaches about 48 MB. A comparison keeps most of
// what it reads, so the early cycles cost a tenth of its time and free little. Later cycles are
// paced as usual, so large archives need no more memory.
var PostponeGC = sync.OnceFunc(func() {
	if os.Getenv("GOGC") != "" {
		return
	}
	const percent = 1200 // of the runtime's minimum heap of 4 MB
	usual := debug.SetGCPercent(percent)
	// The next cycle frees this object. It holds a pointer, so it shares its allocation with no other.
	runtime.AddCleanup(new(*int), func(percent int) { debug.SetGCPercent(percent) }, usual)
})

// CollectRarely lets the heap grow to five times its live size, until the result is called. That suits a
// command that discards most of what it reads.
func CollectRarely() (restore func()) {
	if os.Getenv("GOGC") != "" {
		return func() {}
	}
	usual := debug.SetGCPercent(400)
	return func() { debug.SetGCPercent(usual) }
}

// LimitHeap collects garbage more often as the process approaches 500 MB, until the result is called. The limit is
// soft, and leaves room for SQLite and the program's code.
func LimitHeap() (restore func()) {
	if os.Getenv("GOMEMLIMIT") != "" {
		return func() {}
	}
	usual := debug.SetMemoryLimit(400 << 20)
	return func() { debug.SetMemoryLimit(usual) }
}
