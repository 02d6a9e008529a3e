// Package machine reads the properties of a machine that affect benchmark results: its
// CPUs, memory and operating system, and the nodes' data directory.
package machine

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/shirou/gopsutil/v4/cpu"
	"github.com/shirou/gopsutil/v4/host"
	"github.com/shirou/gopsutil/v4/mem"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/usererr"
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
		return e, usererr.With(usererr.OtherDataDir, usererr.Errorf(ErrDataFolder, "invalid data directory: %w", err))
	}
	dir, err := filepath.Abs(dataDir)
	if err == nil {
		err = checkDir(dir)
	}
	if err == nil {
		e.Filesystem, err = filesystem(dir)
	}
	if err != nil {
		return e, usererr.With(usererr.OtherDataDir, usererr.Errorf(ErrDataFolder, "cannot use data directory %s: %w", dataDir, err))
	}
	return e, nil
}
