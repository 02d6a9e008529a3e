package disk

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

// A PostgreSQL standby reads its log while another of its processes writes to the same page. If
// that read went to the disk, it would bring the page's old data back into the kernel's cache.
func TestReadDuringWriteCachesNoOldData(t *testing.T) {
	_, d, seen := one(t)
	path := filepath.Join(seen, "log")
	check(t, os.WriteFile(path, []byte("..."), 0o600))
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	check(t, err)
	defer file.Close()
	_, err = file.Read(make([]byte, 3))
	check(t, err)
	_, err = file.WriteAt([]byte("a"), 0)
	check(t, err, d.Inject(Fault{On: Write, Hang: true}))
	written := make(chan error)
	go func() {
		_, err := file.WriteAt([]byte("b"), 1)
		written <- err
	}()
	for counted := (Counters{}); counted.Failed == 0; time.Sleep(time.Millisecond) {
		counted, err = d.Counters()
		check(t, err)
	}
	got, err := os.ReadFile(path)
	check(t, err, d.Heal(), <-written)
	if string(got) != "ab." {
		t.Errorf("read %q, want %q", got, "ab.")
	}
}
