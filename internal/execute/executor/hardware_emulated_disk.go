package executor

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/syncdelay"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func syncDelay(l hardware.Latencies) syncdelay.Delay {
	return syncdelay.Delay{Fixed: l.Fsync, Disk: l.Disk}
}

// checkSyncDelay tests once whether this machine can delay syncs.
var checkSyncDelay = sync.OnceValue(func() error {
	dir, err := host.This.MakeFolder(context.Background(), host.Folder{Name: "fsync"})
	if err != nil {
		return err
	}
	return errors.Join(syncdelay.Check(dir), host.This.RemoveFolder(context.Background(), dir))
})

// emulatedDisk delays the syncs of a cluster.
type emulatedDisk struct {
	*syncdelay.Supervisor
	dir   string
	delay syncdelay.Delay
}

func (d *emulatedDisk) release() error {
	return errors.Join(d.Close(), host.This.RemoveFolder(context.Background(), d.dir))
}

// An emulated sync is too slow if its mean exceeds the requested time by more than the sum of these margins.
const (
	syncSlackShare = 0.25
	syncSlack      = 100 * time.Microsecond
)

// mustSync reports whether a phase cannot pass without a sync.
func mustSync(phase load.Phase, g driver.Guarantees) bool {
	return g.Durability == driver.DurableFsync && len(phase.Mix) > 0 && !slices.ContainsFunc(phase.Mix, func(s load.Share) bool { return !s.Op.Writes() })
}

func syncWarnings(l hardware.Latencies, syncs syncdelay.Counters, missed int64, unsynced bool) (warnings []record.Warning) {
	if unsynced {
		warnings = append(warnings, warning.FsyncNotSeen.New())
	}
	if missed > 0 {
		warnings = append(warnings, warning.FsyncBypassed.New())
	}
	if l.Storage() == 0 || syncs.Requested == 0 {
		return warnings
	}
	took := syncs.Took / time.Duration(syncs.Timed)
	requested := syncs.Requested / time.Duration(syncs.Timed)
	fraction := float64(syncs.Took) / float64(syncs.Requested)
	kind := warning.EmulatedDisk
	switch {
	case float64(took-requested-syncSlack) > syncSlackShare*float64(requested):
		kind = warning.FsyncSlower
	case l.Disk > 0:
		return append(warnings, warning.DiskModel.New(warning.Duration("fsync_ns", took), warning.Duration("disk_ns", l.Disk), warning.Fraction(fraction)))
	}
	return append(warnings, kind.New(warning.Duration("fsync_ns", took), warning.Duration("requested_ns", requested),
		warning.Duration("native_fsync_ns", syncs.Real/time.Duration(syncs.Timed)), warning.Fraction(fraction)))
}
