package etcd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/coreos/go-semver/semver"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/benchctl/benchctl/core/driver"
)

// maxMetricsBytes limits how much of a /metrics response is read.
const maxMetricsBytes = 16 << 20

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
	list, err := pb.NewClusterClient(client.ActiveConnection()).MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return "", "", fmt.Errorf("list members: %w", simplify(err))
	}
	all := map[string]metrics{}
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
	for _, m := range list.Members {
		member, known := all[strconv.FormatUint(m.ID, 16)]
		switch {
		case !known && !m.IsLearner:
			return "", "", fmt.Errorf("member %s is not among the endpoints", m.Name)
		case len(list.Members) == 1:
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
func (s *store) syncs(ctx context.Context, endpoint string, write func() error) (metrics, bool, error) {
	m, err := s.metrics(ctx, endpoint)
	for wrote := 0; err == nil; {
		baseline := 3 + m.written/walSegmentBytes
		if m.syncs > baseline || wrote > int(baseline) {
			return m, m.syncs > baseline, nil
		}
		if err = write(); err != nil {
			break
		}
		before := m.written
		if m, err = s.metrics(ctx, endpoint); err == nil && m.written > before {
			wrote++
		} else {
			time.Sleep(retryPause) // the member has not written the entry yet
		}
	}
	return m, false, err
}

// walSegmentBytes is the size of one WAL file.
const walSegmentBytes = 64 << 20

// metrics holds the values that the driver reads from a member's /metrics endpoint.
type metrics struct {
	id          string // member ID in hexadecimal
	version     *semver.Version
	syncs       float64 // WAL fsyncs since the member started
	written     float64 // WAL bytes written since the member started
	size, quota float64 // database size and quota in bytes; 0 if not published
}

var metric = regexp.MustCompile(`^etcd_(server_id|server_version|disk_wal_fsync_duration_seconds_count|disk_wal_write_bytes_total|mvcc_db_total_size_in_bytes|server_quota_backend_bytes)(?:\{\w+="([^"]+)"\})? (\S+)$`)

func (s *store) metrics(ctx context.Context, endpoint string) (m metrics, err error) {
	scheme, address, _ := strings.Cut(endpoint, "://")
	transport := &http.Transport{TLSClientConfig: s.tls, DisableKeepAlives: true, DisableCompression: true} // Proxy is nil, so HTTP proxies are bypassed
	if strings.HasPrefix(scheme, "unix") {
		socket := address
		transport.DialContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
			return new(net.Dialer).DialContext(ctx, "unix", socket)
		}
		scheme, address = strings.Replace(scheme, "unix", "http", 1), "localhost"
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, scheme+"://"+strings.TrimRight(address, "/")+"/metrics", nil)
	if err != nil {
		return m, err
	}
	resp, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return m, err
	}
	defer resp.Body.Close()
	page, err := io.ReadAll(io.LimitReader(resp.Body, maxMetricsBytes))
	if err != nil {
		return m, err
	}
	found := map[string]string{}
	for line := range strings.SplitSeq(string(page), "\n") { // matching is cheap: most lines fail on their first letters
		if match := metric.FindStringSubmatch(line); match != nil {
			found[match[1]] = cmp.Or(match[2], match[3])
		}
	}
	m.id = found["server_id"]
	m.size, _ = strconv.ParseFloat(found["mvcc_db_total_size_in_bytes"], 64)
	m.quota, _ = strconv.ParseFloat(found["server_quota_backend_bytes"], 64)
	var errs [3]error
	m.version, errs[0] = semver.NewVersion(found["server_version"])
	m.syncs, errs[1] = strconv.ParseFloat(found["disk_wal_fsync_duration_seconds_count"], 64)
	m.written, errs[2] = strconv.ParseFloat(found["disk_wal_write_bytes_total"], 64)
	if errors.Join(errs[:]...) != nil {
		return m, errors.New("the server publishes no WAL metrics")
	}
	return m, nil
}
