package engine_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/plugins/memory"
)

// quotaDriver is the memory store, except that the test supplies the space usage that each
// poll returns. Polls are numbered from 0.
type quotaDriver struct {
	driver.Driver
	space func(poll int64) (driver.Space, error)
}

func (d quotaDriver) Guarantees(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	setup.External = false
	return d.Driver.Guarantees(ctx, setup)
}

func (d quotaDriver) Open(ctx context.Context, setup driver.Setup) (driver.Store, error) {
	setup.External = false
	opened, err := d.Driver.Open(ctx, setup)
	return &quotaStore{Store: opened, space: d.space}, err
}

type quotaStore struct {
	driver.Store
	space func(poll int64) (driver.Space, error)
	polls atomic.Int64
}

func (s *quotaStore) Space(context.Context) (driver.Space, error) { return s.space(s.polls.Add(1) - 1) }

type spaceSink struct {
	sink
	left string
	use  protocol.StorageUse
}

func (s *spaceSink) StorageUsed(use protocol.StorageUse) { s.use = use }

func (s *spaceSink) Incident(_ time.Duration, i driver.Incident) error {
	if i.Kind == protocol.SpaceLeft {
		s.left += i.Detail
	}
	return nil
}

func TestSpaceGuard(t *testing.T) {
	usage := func(reclaim string, used ...int64) func(int64) (driver.Space, error) {
		return func(poll int64) (driver.Space, error) {
			return driver.Space{Used: used[min(int(poll), len(used)-1)] << 20, Limit: 100 << 20, Setting: "quota", Reclaim: reclaim}, nil
		}
	}
	for name, c := range map[string]struct {
		space         func(int64) (driver.Space, error)
		deployed      bool
		endless       bool
		failure, left string
	}{
		"nearly full":       {space: usage("compact it", 80), failure: "the run was not started: 80.0 MiB of 100 MiB (quota) in use; compact it"},
		"deployed":          {space: usage("compact it", 99), deployed: true},
		"filling":           {space: usage("compact it", 10, 60), endless: true, failure: "before it could fill the cluster: 60.0 MiB of 100 MiB (quota) in use; compact it", left: "grew by 50.0 MiB"},
		"grown":             {space: usage("compact it", 10, 12), left: "grew by 2.00 MiB during the run, and removing the keys does not free that space: 12.0 MiB of 100 MiB (quota) in use; compact it"},
		"freed by deleting": {space: usage("", 10, 12)},
		"unchanged":         {space: usage("compact it", 79)},
		"no permission":     {space: func(int64) (driver.Space, error) { return driver.Space{Used: 1, Limit: 1}, errors.New("denied") }},
	} {
		t.Run(name, func(t *testing.T) {
			phase := load.Phase{For: 80 * time.Millisecond, Think: time.Millisecond}
			if c.endless {
				phase.For = time.Minute
			}
			s := new(spaceSink)
			err := drivertest.Serve(t, quotaDriver{memory.Driver(), c.space}).Run(t.Context(), protocol.RunRequest{
				Setup: driver.Setup{Nodes: 1, Timeout: time.Minute, External: !c.deployed}, Load: gets(phase), Threads: 1, Seed: 1,
				KeyPrefix: "/bench", SpillDir: t.TempDir(), StartTimeout: time.Minute,
			}, s)
			if (err != nil) != (c.failure != "") || err != nil && !strings.HasSuffix(err.Error(), c.failure) {
				t.Errorf("error %v, want %q", err, c.failure)
			}
			if (s.left != "") != (c.left != "") || !strings.Contains(s.left, c.left) {
				t.Errorf("reported %q, want %q", s.left, c.left)
			}
			if warnings := strings.Join(s.finished.Warnings, "; "); strings.Contains(warnings, "denied") {
				t.Errorf("warnings: %s", warnings)
			}
		})
	}
}
