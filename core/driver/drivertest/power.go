package drivertest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/emulate/disk"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// SurvivesPowerLoss deploys a store on simulated disks and cuts the power to all disks,
// several times, while keys are being created. The test fails if an acknowledged key is
// missing after the nodes restart. The first power loss discards all unsynced data, and
// each later power loss discards only some unsynced data: see disk.Loss.
//
// The disks are synced after deployment, as if the store had been running for a while.
// SurvivesEarlyPowerLoss skips that step.
//
// The nodes must be separate processes. The test needs root or unprivileged user
// namespaces.
func SurvivesPowerLoss(t *testing.T, d driver.Driver, setup driver.Setup) {
	t.Helper()
	p := deployOnDisks(t, d, setup)
	p.settle(t)
	p.survives(t)
}

// SurvivesEarlyPowerLoss is like SurvivesPowerLoss, but cuts the power right after the
// store's first start.
func SurvivesEarlyPowerLoss(t *testing.T, d driver.Driver, setup driver.Setup) {
	t.Helper()
	deployOnDisks(t, d, setup).survives(t)
}

func (p powerless) survives(t *testing.T) {
	t.Helper()
	var acknowledged []string
	for i := range repeats(3) {
		acknowledged = append(acknowledged, p.losePower(t, i)...)
		if missing, why := p.lookFor(t.Context(), acknowledged); missing > 0 {
			t.Fatalf("after %d power losses, %d of %d acknowledged keys are missing: %v", i+1, missing, len(acknowledged), why)
		}
	}
	t.Logf("all %d acknowledged keys survived", len(acknowledged))
}

// LosesWithPower tests a setup that acknowledges writes before fsync. The test fails if no
// key is missing after a power loss.
func LosesWithPower(t *testing.T, d driver.Driver, setup driver.Setup) {
	t.Helper()
	for range repeats(1) {
		p := deployOnDisks(t, d, setup)
		p.settle(t)
		acknowledged := p.losePower(t, 0)
		missing, why := p.lookFor(t.Context(), acknowledged)
		if missing == 0 {
			t.Errorf("all %d acknowledged keys survived, want some to be lost", len(acknowledged))
		}
		t.Logf("%d of %d acknowledged keys are missing: %v", missing, len(acknowledged), why)
		if err := p.Close(); err != nil {
			t.Error(err)
		}
	}
}

// settle syncs the disks of all nodes.
func (p powerless) settle(t *testing.T) {
	t.Helper()
	for _, d := range p.disks(t) {
		if err := d.Sync(); err != nil {
			t.Fatal(err)
		}
	}
}

// repeats returns the number of repetitions, which is higher if the environment variable
// POWER_TEST_LONG is set.
func repeats(short int) int {
	if os.Getenv("POWER_TEST_LONG") != "" {
		return 20
	}
	return short
}

// powerless is a deployment on disks that can simulate a power loss.
type powerless struct {
	*Deployment
	driver driver.Driver
}

func deployOnDisks(t *testing.T, d driver.Driver, setup driver.Setup) powerless {
	t.Helper()
	testenv.NeedFUSE(t)
	return powerless{deploy(t, d, setup, true), d}
}

func (p powerless) disks(t *testing.T) (all []*disk.Disk) {
	t.Helper()
	for _, name := range p.Names() {
		d, err := p.Disk(name)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, d)
	}
	return all
}

// losePower kills all nodes while keys are being created, and then cuts the power to the
// nodes' disks. It returns the acknowledged keys.
func (p powerless) losePower(t *testing.T, i int) (acknowledged []string) {
	t.Helper()
	acknowledged, err := createUntil(t.Context(), p.driver, p.Setup, fmt.Sprintf("/power/%d", i), func() error {
		var errs []error
		for _, name := range p.Names() {
			errs = append(errs, p.KillNode(t.Context(), name))
		}
		return errors.Join(errs...)
	})
	if err != nil {
		t.Fatal(err)
	}
	how := []disk.Survival{disk.Nothing, disk.InOrder, disk.AnyPages}[i%3]
	for _, d := range p.disks(t) {
		lost, err := d.PowerLoss(disk.Loss{Survives: how, Seed: uint64(i)})
		if err != nil {
			t.Fatal(err)
		}
		t.Logf("power loss %d, %q: rolled back %d directory changes and %d bytes in %d files", i+1, how, lost.Names, lost.Bytes, lost.Files)
	}
	return acknowledged
}

// createUntil creates keys from several sessions, calls the function `end` while the
// sessions are still writing, and returns the acknowledged keys.
func createUntil(ctx context.Context, d driver.Driver, setup driver.Setup, prefix string, end func() error) ([]string, error) {
	const sessions, enough = 4, 100
	store, err := d.Open(ctx, setup)
	if err != nil {
		return nil, err
	}
	defer store.Close()
	ctx, giveUp := context.WithTimeout(ctx, time.Minute)
	defer giveUp()
	var mu sync.Mutex
	var acknowledged []string
	var last error
	filled := make(chan struct{})
	var group sync.WaitGroup
	for i := range sessions {
		s, err := store.Session(ctx, i)
		if err != nil {
			return nil, err
		}
		defer s.Close()
		group.Go(func() {
			for n := 0; ctx.Err() == nil; n++ {
				key := fmt.Sprintf("%s/%d/%d", prefix, i, n)
				err := s.Create(ctx, []byte(key), []byte(key))
				mu.Lock()
				if err != nil {
					last = err
				} else {
					acknowledged = append(acknowledged, key)
					if len(acknowledged) == enough {
						close(filled)
					}
				}
				mu.Unlock()
			}
		})
	}
	select {
	case <-filled:
		err = end()
	case <-ctx.Done():
		err = fmt.Errorf("fewer than %d keys could be created in a minute", enough)
	}
	giveUp()
	group.Wait()
	if err != nil {
		err = fmt.Errorf("%w; the last create: %w", err, last)
	}
	return acknowledged, err
}

// lookFor restarts the nodes and returns the number of missing keys. If the store does not
// become ready, all keys count as missing.
func (p powerless) lookFor(ctx context.Context, keys []string) (missing int, why error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	if err := p.Start(ctx); err != nil {
		return len(keys), err
	}
	store, err := p.driver.Open(ctx, p.Setup)
	if err != nil {
		return len(keys), err
	}
	defer store.Close()
	s, err := store.Session(ctx, 0)
	if err != nil {
		return len(keys), err
	}
	defer s.Close()
	for i, key := range slices.Backward(keys) { // the newest keys are the most likely to be lost
		value, err := s.Get(ctx, []byte(key))
		for err != nil && !errors.Is(err, driver.ErrNotFound) {
			if ctx.Err() != nil {
				return i + 1, err
			}
			value, err = s.Get(ctx, []byte(key)) // there may be no leader yet
		}
		if string(value) != key {
			missing++
			why = cmp.Or(why, fmt.Errorf("%s is %q: %w", key, value, err))
		}
	}
	return missing, why
}
