package archive

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"github.com/prometheus/procfs"
	"github.com/shirou/gopsutil/v4/host"
	"github.com/shirou/gopsutil/v4/process"

	"github.com/benchctl/benchctl/internal/deploy/prereq"
)

// owner identifies the process that writes a run or runs an experiment. PIDs are reused,
// so it includes the process's start time and the boot ID.
type owner struct {
	Boot    string `json:"boot"` // identifies the boot and container in which PID is valid
	PID     int    `json:"pid"`
	Started int64  `json:"started"` // process start time, in an OS-specific unit
}

// key names the lock that shows that o is alive. All releases must use the same key.
func (o owner) key() string { return fmt.Sprintf("%s %d %d", o.Boot, o.PID, o.Started) }

// self returns this process's identity and its JSON encoding.
func self(ctx context.Context) (me owner, document string, err error) {
	boot, err := bootIdentity(ctx)
	if err != nil {
		return me, "", fmt.Errorf("read the boot ID: %w", err)
	}
	started, alive, err := processStart(ctx, os.Getpid())
	if err == nil && !alive {
		err = fmt.Errorf("no process %d", os.Getpid())
	}
	if err != nil {
		return me, "", fmt.Errorf("read the process start time: %w", err)
	}
	me = owner{Boot: boot, PID: os.Getpid(), Started: started}
	data, err := json.Marshal(me)
	return me, string(data), err
}

// gone reports whether the process described by the JSON document is known to have died.
func (a *Archive) gone(ctx context.Context, document string) (bool, error) {
	var o owner
	if err := json.Unmarshal([]byte(document), &o); err != nil {
		return false, unreadablef("read the owner: %w", err)
	}
	return o.gone(ctx, filepath.Dir(a.path))
}

// gone reports whether the owner has died. A process from another boot or container counts
// as alive while it holds its lock on the archive's directory.
func (o owner) gone(ctx context.Context, directory string) (bool, error) {
	boot, err := bootIdentity(ctx)
	if err != nil {
		return false, fmt.Errorf("read the boot ID: %w", err)
	}
	if o.Boot != boot {
		return !isLocked(directory, o.key()), nil
	}
	started, alive, err := processStart(ctx, o.PID)
	return err == nil && (!alive || started != o.Started), err
}

// InProgress reports whether the process that last ran an experiment is still alive.
func (a *Archive) InProgress(ctx context.Context, experiment int64) (bool, error) {
	const doing = "read the owner of an experiment"
	var document string
	err := a.reader.QueryRowContext(ctx, "select coalesce(owner, '') from experiments where id = ?", experiment).Scan(&document)
	if err != nil || document == "" {
		return false, explain(a.path, doing, err)
	}
	dead, err := a.gone(ctx, document)
	return err == nil && !dead, explain(a.path, doing, err)
}

// BegunHere reports whether an experiment was last run on this machine or container, and
// after the last boot. The boot ID cannot be guessed, so an archive from elsewhere cannot
// forge the answer.
func (a *Archive) BegunHere(ctx context.Context, experiment int64) (bool, error) {
	const doing = "read the experiment's owner"
	here := false
	err := experimentTable.each(ctx, a.reader, "where id = ?", []any{experiment}, func(e *archivedExperiment) error {
		if e.owner == "" {
			return nil // an older release did not record the owner
		}
		var o owner
		if err := json.Unmarshal([]byte(e.owner), &o); err != nil {
			return unreadablef("the owner of experiment %d: %w", experiment, err)
		}
		boot, err := bootIdentity(ctx)
		here = o.Boot == boot
		return err
	})
	return here, explain(a.path, doing, err)
}

// bootIdentity identifies the boot and the container, since a PID is valid only within
// them. On Linux it consists of the boot ID and the PID namespace.
func bootIdentity(ctx context.Context) (string, error) {
	if runtime.GOOS == "linux" {
		if err := prereq.Proc(); err != nil {
			return "", err
		}
		boot, err := os.ReadFile("/proc/sys/kernel/random/boot_id")
		if err != nil {
			return "", err
		}
		namespace, err := os.Readlink("/proc/self/ns/pid")
		if err != nil {
			return "", err
		}
		return string(bytes.TrimSpace(boot)) + " " + namespace, nil
	}
	info, err := host.InfoWithContext(ctx)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s %d", info.HostID, info.BootTime), nil
}

// processStart returns a process's start time and whether it is alive. A zombie is not
// alive. On Linux the time is read in ticks since boot, because gopsutil adds a boot time
// that shifts when the clock is set.
func processStart(ctx context.Context, pid int) (started int64, alive bool, err error) {
	if runtime.GOOS == "linux" {
		p, err := procfs.NewProc(pid)
		if err != nil {
			return 0, false, nil
		}
		stat, err := p.Stat()
		if errors.Is(err, os.ErrNotExist) || errors.Is(err, os.ErrPermission) || errors.Is(err, syscall.ESRCH) {
			return 0, false, nil // it has exited, or is another user's
		}
		return int64(stat.Starttime), stat.State != "Z" && stat.State != "X", err
	}
	if exists, err := process.PidExistsWithContext(ctx, int32(pid)); err != nil || !exists {
		return 0, false, err
	}
	p, err := process.NewProcessWithContext(ctx, int32(pid))
	if err != nil {
		return 0, false, nil
	}
	started, err = p.CreateTimeWithContext(ctx)
	return started, true, err
}
