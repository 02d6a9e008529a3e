package executor

import (
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/deploy/emulate/syncdelay"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestSyncWarnings(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		min, took time.Duration
		disk      time.Duration
		missed    int64
		unsynced  bool
		want      []*warning.Kind
	}{
		"as requested":      {min: ms, took: ms + ms/10, want: []*warning.Kind{warning.EmulatedDisk}},
		"appends on a disk": {disk: 2 * ms, min: 3 * ms, took: 3 * ms, want: []*warning.Kind{warning.DiskModel}},
		"late overwrites":   {disk: 2 * ms, min: ms, took: 2 * ms, want: []*warning.Kind{warning.FsyncSlower}},
		"the real disk":     {took: 5 * ms},
		"a slow real disk":  {min: ms, took: 4 * ms, want: []*warning.Kind{warning.FsyncSlower}},
		"io_uring":          {min: ms, missed: 1, unsynced: true, want: []*warning.Kind{warning.FsyncNotSeen, warning.FsyncBypassed}},
	} {
		var syncs syncdelay.Counters
		if c.took > 0 {
			syncs = syncdelay.Counters{Syncs: 10, Timed: 10, Took: 10 * c.took, Real: c.took, Requested: 10 * c.min}
		}
		l := hardware.Latencies{Fsync: c.min}
		if c.disk > 0 {
			l = hardware.Latencies{Disk: c.disk}
		}
		var got []*warning.Kind
		for _, w := range syncWarnings(l, syncs, c.missed, c.unsynced) {
			got = append(got, warning.Lookup(w.Code))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
