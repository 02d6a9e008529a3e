package etcd

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/coreos/go-semver/semver"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/benchctl/benchctl/core/driver"
)

// externalDurability determines the durability of an external cluster from its metrics. If
// that fails, the note gives the reason.
func externalDurability(ctx context.Context, setup driver.Setup) (durability driver.Durability, note string) {
	if !setup.Bool("sync") { // the user has declared that the servers do not fsync
		return driver.DurableMemory, ""
	}
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	durability, note, err := probeDurability(ctx, setup)
	if err != nil {
		return driver.NotKnown, fmt.Sprintf("cannot determine whether the servers fsync their logs: %v", err)
	}
	return durability, note
}

// probeDurability checks every member, because any member may be part of the majority that
// acknowledges a write.
func probeDurability(ctx context.Context, setup driver.Setup) (durability driver.Durability, note string, err error) {
	s, err := newStore(setup)
	if err != nil {
		return "", "", err
	}
	client, err := s.connect(ctx, 0)
	if err != nil {
		return "", "", simplify(err)
	}
	defer client.Close()
	members, err := listMembers(ctx, client)
	if err != nil {
		return "", "", err
	}
	all := map[string]walMetrics{}
	for i, endpoint := range s.endpoints {
		member, syncs, err := s.syncs(ctx, endpoint, func() error {
			_, err := pb.NewKVClient(client.ActiveConnection()).Txn(ctx, s.noopWrite())
			return err
		})
		if err != nil {
			return "", "", fmt.Errorf("probe %s: %w", setup.Endpoints[i], s.explain(err))
		}
		if !syncs {
			return driver.DurableMemory, "", nil
		}
		all[member.id] = member
	}
	for _, m := range members {
		member, known := all[memberID(m)]
		switch {
		case !known && !m.IsLearner:
			return "", "", fmt.Errorf("member %s is not among the endpoints", m.Name)
		case len(members) == 1:
			durability, note = singleNodeDurability(member.version)
			return durability, note, nil
		}
	}
	return driver.DurableFsync, "", nil
}

// syncs reports whether a member fsyncs its WAL. Even with fsync disabled, etcd counts one
// or two fsyncs when it creates the WAL, and one for each segment. This method therefore
// sends writes until the fsync count exceeds that baseline. It gives up once it has sent
// so many writes that a member with fsync enabled would have exceeded the baseline.
func (s *store) syncs(ctx context.Context, endpoint string, write func() error) (walMetrics, bool, error) {
	m, err := s.walMetrics(ctx, endpoint)
	for wrote := 0; err == nil; {
		baseline := 3 + m.written/walSegmentBytes
		if m.syncs > baseline || wrote > int(baseline) {
			return m, m.syncs > baseline, nil
		}
		if err = write(); err != nil {
			break
		}
		before := m.written
		if m, err = s.walMetrics(ctx, endpoint); err == nil && m.written > before {
			wrote++
		} else {
			time.Sleep(retryPause) // the member has not written the entry yet
		}
	}
	return m, false, err
}

// walSegmentBytes is the size of one WAL file.
const walSegmentBytes = 64 << 20

// walMetrics holds the metrics that show whether a member fsyncs.
type walMetrics struct {
	id      string // member ID in hexadecimal
	version *semver.Version
	syncs   float64 // WAL fsyncs since the member started
	written float64 // WAL bytes written since the member started
}

func (s *store) walMetrics(ctx context.Context, endpoint string) (m walMetrics, err error) {
	page, err := s.metrics(ctx, endpoint)
	if err != nil {
		return m, err
	}
	var errs [4]error
	m.id, errs[0] = page.label("server_id")
	m.version, errs[1] = page.version()
	_, m.syncs, errs[2] = page.sample("etcd_disk_wal_fsync_duration_seconds_count")
	_, m.written, errs[3] = page.sample("etcd_disk_wal_write_bytes_total")
	if errors.Join(errs[:]...) != nil {
		return m, errors.New("the server publishes no WAL metrics")
	}
	return m, nil
}

// deployedDurability returns the durability of servers that benchctl deploys.
func deployedDurability(setup driver.Setup) (durability driver.Durability, note string) {
	if !synced(setup) {
		return driver.DurableMemory, ""
	}
	if setup.Option("binary") == "" || setup.Nodes > 1 {
		return driver.DurableFsync, ""
	}
	version, err := deployedVersion(setup)
	if err != nil {
		return driver.NotKnown, fmt.Sprintf("durability depends on the server version, which could not be determined: %v", err)
	}
	return singleNodeDurability(version)
}

// These are the first versions in which a single node waits for the fsync before it
// acknowledges a write. See https://github.com/etcd-io/etcd/issues/14370.
var (
	syncsFirst34 = semver.New("3.4.21")
	syncsFirst35 = semver.New("3.5.5")
)

// mayAckBeforeSync reports whether a one-node cluster of the given version may acknowledge
// a write just before the write is synced.
func mayAckBeforeSync(v *semver.Version) bool {
	return v.LessThan(*syncsFirst34) || (v.Major == 3 && v.Minor == 5 && v.LessThan(*syncsFirst35))
}

// singleNodeDurability returns the durability of a one-node cluster of the given version.
func singleNodeDurability(version *semver.Version) (durability driver.Durability, note string) {
	if mayAckBeforeSync(version) {
		return driver.DurableMemory, fmt.Sprintf("etcd %s with one node may acknowledge a write just before it is synced; 3.4.21 and 3.5.5 do not", version)
	}
	return driver.DurableFsync, ""
}

// InspectDurability implements driver.DurabilityInspector.
func (etcd) InspectDurability(ctx context.Context, setup driver.Setup) (driver.Guarantees, error) {
	durability, _, err := probeDurability(ctx, setup)
	return driver.Guarantees{Durability: durability, HeldBy: driver.Majority}, err
}
