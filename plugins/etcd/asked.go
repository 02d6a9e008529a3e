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

const longestPage = 16 << 20 // of metrics, in bytes

// asked says where a write is when servers acknowledge it that others have started, as
// they tell it themselves, or why that is not known.
func asked(ctx context.Context, setup driver.Setup) (kept driver.Durability, note string) {
	if !setup.Bool("sync") { // whoever runs them has said so
		return driver.DurableMemory, ""
	}
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	kept, note, err := whereKept(ctx, setup)
	if err != nil {
		return driver.NotKnown, fmt.Sprintf("whether the servers sync their logs is not known: %v", err)
	}
	return kept, note
}

// whereKept asks every member, any of which may be of the majority that a write waits for.
func whereKept(ctx context.Context, setup driver.Setup) (kept driver.Durability, note string, err error) {
	s, err := newStore(setup)
	if err != nil {
		return "", "", err
	}
	client, err := s.connect(ctx, 0)
	if err != nil {
		return "", "", plain(err)
	}
	defer client.Close()
	list, err := pb.NewClusterClient(client.ActiveConnection()).MemberList(ctx, &pb.MemberListRequest{})
	if err != nil {
		return "", "", fmt.Errorf("they do not list their members: %w", plain(err))
	}
	all := map[string]metrics{}
	for i, endpoint := range s.endpoints {
		member, syncs, err := s.syncs(ctx, endpoint, func() error {
			_, err := pb.NewKVClient(client.ActiveConnection()).Txn(ctx, s.writesNothing())
			return err
		})
		if err != nil {
			return "", "", fmt.Errorf("%s does not tell: %w", setup.Endpoints[i], s.explain(err))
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
			return "", "", fmt.Errorf("the member %s is none of the endpoints", m.Name)
		case len(list.Members) == 1:
			kept, note = ofOneNode(member.version)
			return kept, note, nil
		}
	}
	return driver.DurableFsync, "", nil
}

// syncs reports whether a member syncs its log. One that does not still counts a sync
// or two when it makes its log, and one for each segment; so it is given entries to
// write until it has synced more often, or has written enough to have done so.
func (s *store) syncs(ctx context.Context, endpoint string, write func() error) (metrics, bool, error) {
	m, err := s.metrics(ctx, endpoint)
	for wrote := 0; err == nil; {
		beside := 3 + m.written/segment
		if m.syncs > beside || wrote > int(beside) {
			return m, m.syncs > beside, nil
		}
		if err = write(); err != nil {
			break
		}
		before := m.written
		if m, err = s.metrics(ctx, endpoint); err == nil && m.written > before {
			wrote++
		} else {
			time.Sleep(lookAgain) // the member is behind
		}
	}
	return m, false, err
}

// segment is the size of a file of the log, in bytes.
const segment = 64 << 20

// metrics are what a member publishes for monitoring.
type metrics struct {
	id          string // in hexadecimal digits
	version     *semver.Version
	syncs       float64 // of its log, since it started
	written     float64 // bytes, likewise
	size, quota float64 // of its database, in bytes; 0 if not published
}

var metric = regexp.MustCompile(`^etcd_(server_id|server_version|disk_wal_fsync_duration_seconds_count|disk_wal_write_bytes_total|mvcc_db_total_size_in_bytes|server_quota_backend_bytes)(?:\{\w+="([^"]+)"\})? (\S+)$`)

func (s *store) metrics(ctx context.Context, endpoint string) (m metrics, err error) {
	scheme, address, _ := strings.Cut(endpoint, "://")
	transport := &http.Transport{TLSClientConfig: s.tls, DisableKeepAlives: true, DisableCompression: true} // which goes past proxies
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
	answer, err := (&http.Client{Transport: transport}).Do(request)
	if err != nil {
		return m, err
	}
	defer answer.Body.Close()
	page, err := io.ReadAll(io.LimitReader(answer.Body, longestPage))
	if err != nil {
		return m, err
	}
	found := map[string]string{}
	for line := range strings.SplitSeq(string(page), "\n") { // most of which differ in their first letters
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
		return m, errors.New("it publishes no metrics of its log")
	}
	return m, nil
}
