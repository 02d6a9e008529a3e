package machine

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

const (
	fsyncTries = 50
	fsyncSize  = 512 // bytes
)

// Fsync returns the median latency of a small write and fsync in dir. It writes a file in
// the directory `probe`, which is dir or a subdirectory of dir, and does not remove that
// file.
func Fsync(dir, probe string) (time.Duration, error) {
	file, err := os.Create(filepath.Join(probe, "probe"))
	if err != nil {
		return 0, Unwritable(dir, err)
	}
	defer file.Close()
	block := make([]byte, fsyncSize)
	times := make([]time.Duration, fsyncTries)
	for i := range times {
		start := time.Now()
		if _, err := file.Write(block); err != nil {
			return 0, usererr.With(usererr.FreeDataDir, usererr.Errorf(ErrDataFolder, "write to data directory %s: %w", dir, err))
		}
		if err := file.Sync(); err != nil {
			return 0, fmt.Errorf("sync in data directory %s: %w", dir, err)
		}
		times[i] = time.Since(start)
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}
