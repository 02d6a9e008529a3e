// Package machine reads the properties of a machine that affect benchmark results: its
// CPUs, memory and operating system, and the nodes' data directory.
package machine

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/shirou/gopsutil/v4/cpu"
	"github.com/shirou/gopsutil/v4/host"
	"github.com/shirou/gopsutil/v4/mem"

	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/internal/values/errkind"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// ErrDataFolder matches errors about an unusable data directory.
var ErrDataFolder = errors.New("data directory")

const (
	fsyncTries = 50
	fsyncSize  = 512 // bytes
)

// Memory returns the bytes of memory available to this process, taking cgroup limits into
// account. It returns 0 if that is unknown.
func Memory() int64 {
	memory, err := mem.VirtualMemory()
	if err != nil {
		return 0
	}
	if _, limit := here.limits(int64(memory.Total)); limit > 0 {
		return limit
	}
	return int64(memory.Total)
}

// Read describes the data directory and the machine, taking this process's CPU affinity
// and cgroup limits into account.
func Read(ctx context.Context, dataDir string) (record.Environment, error) {
	e := record.Environment{Cores: runtime.NumCPU(), OS: runtime.GOOS + "/" + runtime.GOARCH}
	// These fields are informational, so they stay empty if they are unavailable.
	if infos, err := cpu.InfoWithContext(ctx); err == nil && len(infos) > 0 {
		e.CPU = infos[0].ModelName
	}
	if memory, err := mem.VirtualMemoryWithContext(ctx); err == nil {
		e.MemoryBytes = int64(memory.Total)
	}
	if info, err := host.InfoWithContext(ctx); err == nil {
		e.Kernel = info.KernelVersion
		e.OS = strings.TrimSpace(fmt.Sprintf("%s %s %s", info.Platform, info.PlatformVersion, runtime.GOARCH))
		if info.VirtualizationRole == "guest" {
			e.Virtualization = info.VirtualizationSystem
		}
	}
	if source, err := os.ReadFile("/sys/devices/system/clocksource/clocksource0/current_clocksource"); err == nil {
		e.ClockSource = strings.TrimSpace(string(source))
	}
	e.CPULimit, e.MemoryLimitBytes = here.limits(e.MemoryBytes)
	err := CheckName(dataDir)
	if err != nil {
		return e, hint.With(hint.OtherDataDir, errkind.Errorf(ErrDataFolder, "invalid data directory: %w", err))
	}
	dir, err := filepath.Abs(dataDir)
	if err == nil {
		err = checkDir(dir)
	}
	if err == nil {
		e.Filesystem, err = filesystem(dir)
	}
	if err != nil {
		return e, hint.With(hint.OtherDataDir, errkind.Errorf(ErrDataFolder, "cannot use data directory %s: %w", dataDir, err))
	}
	return e, nil
}

// CheckName rejects a directory name that cannot be written to a document or a server's
// command line.
func CheckName(dir string) error {
	switch {
	case !utf8.ValidString(dir):
		return fmt.Errorf("directory name %q is not UTF-8", dir)
	case strings.ContainsFunc(dir, unicode.IsControl):
		return fmt.Errorf("directory name %q contains a line break or another control character", dir)
	}
	return nil
}

func checkDir(dir string) error {
	info, err := os.Stat(dir)
	if err == nil && !info.IsDir() {
		return errors.New("not a directory")
	}
	return err
}

// KeptInMemory reports whether a filesystem keeps files in memory, where fsync
// costs nothing.
func KeptInMemory(filesystem string) bool {
	return slices.Contains(inMemory, strings.TrimPrefix(filesystem, "overlay on "))
}

var inMemory = []string{"tmpfs", "ramfs", "devtmpfs", "rootfs", "hugetlbfs"}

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
			return 0, hint.With(hint.FreeDataDir, errkind.Errorf(ErrDataFolder, "write to data directory %s: %w", dir, err))
		}
		if err := file.Sync(); err != nil {
			return 0, fmt.Errorf("sync in data directory %s: %w", dir, err)
		}
		times[i] = time.Since(start)
	}
	slices.Sort(times)
	return times[len(times)/2], nil
}

// Unwritable returns the error for a data directory that is not writable.
func Unwritable(dir string, err error) error {
	return hint.With(hint.OtherDataDir, errkind.Errorf(ErrDataFolder, "write to data directory %s: %w", filepath.Clean(dir), err))
}
