//go:build endure

package clusters_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// timekeeper times a store's recovery with the plain client library. Each call uses a new connection.
type timekeeper struct {
	store   clitest.Subject
	flags   []string
	address func(pid int) string
	put     func(ctx context.Context, address, key string) error
	has     func(ctx context.Context, address, key string) error // reads only that node's own data
}

// TestRecoveryAgainstAnIndependentClient compares benchctl's restart and catch-up times with those
// that a client measures in the same run, from the time at which the new processes appear.
// RECOVERY_TEST_MB sets the data size.
func TestRecoveryAgainstAnIndependentClient(t *testing.T) {
	megabytes, err := strconv.Atoi(cmp.Or(os.Getenv("RECOVERY_TEST_MB"), "10"))
	testenv.Must(t, err)
	for _, w := range []timekeeper{
		{clitest.EtcdSubject, nil, pollers[0].address, putWithEtcdClient, hasWithEtcdClient},
		{pollers[2].store, []string{"--option", fmt.Sprintf("zookeeper.heap=%dm", 512+2*megabytes)}, zookeeperAddress, putWithZooKeeperClient, hasWithZooKeeperClient},
	} {
		t.Run(w.store.Name(), func(t *testing.T) {
			drivertest.Needs(t, w.store.Driver)
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), append([]string{"run", recoveryWorkload(t, 100*megabytes, "2s"),
				"--store", w.store.Name(), "--nodes", "3", "--threads", "12", "--repeat", "1", "--warmup", "0s"}, w.flags...)...)
			ctx, cancel := context.WithTimeout(t.Context(), 20*time.Minute)
			defer cancel()
			nodes := &nodeWatch{t: t, ctx: ctx, s: s, timekeeper: w, addresses: map[int]string{}}
			nodes.awaitNew(3)
			all := nodes.running()

			nodes.awaitAtMost(0)
			began := nodes.awaitNew(1)
			restart := firstSuccess(ctx, all, func(ctx context.Context, address string) error { return w.put(ctx, address, "/witness") }).Sub(began)
			nodes.awaitNew(2)

			// The marker is committed while the member is down, after the data that it must fetch.
			nodes.awaitAtMost(2)
			others := nodes.running()
			lost := moreslices.Filter(all, func(address string) bool { return !slices.Contains(others, address) })
			var marking sync.WaitGroup
			marking.Go(func() {
				firstSuccess(ctx, others, func(ctx context.Context, address string) error { return w.put(ctx, address, "/marker") })
			})
			began = nodes.awaitNew(1)
			catchUp := firstSuccess(ctx, lost, func(ctx context.Context, address string) error { return w.has(ctx, address, "/marker") }).Sub(began)
			marking.Wait()

			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Fatalf("exit code %d:\n%s", code, &s.Stderr)
			}
			for column, seen := range map[string]time.Duration{"restart_ns": restart, "catch_up_ns": catchUp} {
				ns, err := strconv.ParseInt(s.Ask("select max("+column+") from faults"), 10, 64)
				testenv.Must(t, err)
				reported := time.Duration(ns)
				t.Logf("%d MB, %s: benchctl %v, independent client %v", megabytes, strings.TrimSuffix(column, "_ns"), reported.Round(time.Millisecond), seen.Round(time.Millisecond))
				if (reported - seen).Abs() > max(seen/10, 200*time.Millisecond) {
					t.Errorf("%s differs by more than 10 %% and 200 ms", column)
				}
			}
		})
	}
}

// nodeWatch follows the server processes of a run.
type nodeWatch struct {
	t          *testing.T
	ctx        context.Context
	s          *clitest.Process
	timekeeper timekeeper
	addresses  map[int]string // of the processes that awaitNew has counted, by PID
}

func (n *nodeWatch) pids() (pids []int) {
	for pid, name := range n.s.Processes() {
		if strings.HasPrefix(name, n.timekeeper.store.Node) {
			pids = append(pids, pid)
		}
	}
	return pids
}

func (n *nodeWatch) running() (addresses []string) {
	for _, pid := range n.pids() {
		addresses = append(addresses, n.addresses[pid])
	}
	return addresses
}

func (n *nodeWatch) until(is func() bool) {
	for !is() {
		if n.ctx.Err() != nil {
			n.t.Fatalf("the nodes did not change as planned:\n%s", &n.s.Stderr)
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func (n *nodeWatch) awaitAtMost(count int) { n.until(func() bool { return len(n.pids()) <= count }) }

// awaitNew waits for more processes, and returns the time at which it saw the last of them.
func (n *nodeWatch) awaitNew(count int) time.Time {
	n.until(func() bool {
		for _, pid := range n.pids() {
			if _, known := n.addresses[pid]; !known && count > 0 {
				n.addresses[pid], count = n.timekeeper.address(pid), count-1
			}
		}
		return count == 0
	})
	return time.Now()
}

// firstSuccess starts an attempt at each address every 50 ms, and returns when the first succeeded.
func firstSuccess(ctx context.Context, addresses []string, attempt func(context.Context, string) error) time.Time {
	ctx, enough := context.WithCancel(ctx)
	defer enough()
	for {
		for _, address := range addresses {
			go func() {
				ctx, cancel := context.WithTimeout(ctx, time.Second)
				defer cancel()
				if attempt(ctx, address) == nil {
					enough()
				}
			}()
		}
		select {
		case <-ctx.Done():
			return time.Now()
		case <-time.After(50 * time.Millisecond):
		}
	}
}

var errNoMarker = errors.New("the key is missing")

func withEtcdClient(ctx context.Context, url string, do func(*clientv3.Client) error) error {
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{url}, Context: ctx, Logger: zap.NewNop()})
	if err != nil {
		return err
	}
	defer client.Close()
	return do(client)
}

func putWithEtcdClient(ctx context.Context, url, key string) error {
	return withEtcdClient(ctx, url, func(c *clientv3.Client) error {
		_, err := c.Put(ctx, key, "")
		return err
	})
}

func hasWithEtcdClient(ctx context.Context, url, key string) error {
	return withEtcdClient(ctx, url, func(c *clientv3.Client) error {
		got, err := c.Get(ctx, key, clientv3.WithSerializable())
		if err == nil && got.Count == 0 {
			return errNoMarker
		}
		return err
	})
}

func withZooKeeperClient(ctx context.Context, address string, do func(*zk.Conn) error) error {
	conn, _, err := zk.Connect([]string{address}, 10*time.Second, zk.WithLogger(log.New(io.Discard, "", 0)))
	if err != nil {
		return err
	}
	context.AfterFunc(ctx, conn.Close) // the caller always cancels ctx, and need not wait for the close
	return do(conn)
}

func putWithZooKeeperClient(ctx context.Context, address, key string) error {
	return withZooKeeperClient(ctx, address, func(c *zk.Conn) error {
		_, err := c.Create(key, nil, 0, zk.WorldACL(zk.PermAll))
		return err
	})
}

func hasWithZooKeeperClient(ctx context.Context, address, key string) error {
	return withZooKeeperClient(ctx, address, func(c *zk.Conn) error {
		exists, _, err := c.Exists(key)
		if err == nil && !exists {
			return errNoMarker
		}
		return err
	})
}
