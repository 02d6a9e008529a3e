//go:build endure

package clusters_test

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/postgres"
)

// takeoverSeconds is the session timeout of lock-takeover.
const takeoverSeconds = 5

// lockClient is a program that shares no code with a store's driver. It prints a line when it is
// about to take a lock and another when it has the lock, and keeps that until its input ends.
type lockClient struct {
	driver  driver.Driver
	command func(setup driver.Setup, lock string) *exec.Cmd
}

var lockClients = []lockClient{
	{clitest.EtcdSubject.Driver, func(setup driver.Setup, lock string) *exec.Cmd {
		return exec.Command("/proc/self/exe", etcdLockCommand, setup.Endpoints[0], lock)
	}},
	{clitest.ZookeeperSubject.Driver, python(kazooLock)},
	{consul.Driver(), python(consulLock)},
	{postgres.Driver(), func(setup driver.Setup, lock string) *exec.Cmd {
		psql := exec.Command("psql", "-XAt", "postgres://benchctl@"+setup.Endpoints[0]+"/postgres",
			"-c", "select 'connected'", "-c", "select 'locked', pg_advisory_lock("+lock+")", "-f", "-")
		psql.Env = append(os.Environ(), "PGPASSWORD="+setup.Secret)
		return psql
	}},
}

func python(script string) func(driver.Setup, string) *exec.Cmd {
	return func(setup driver.Setup, lock string) *exec.Cmd {
		return exec.Command("/usr/bin/python3", "-u", "-c", script, setup.Endpoints[0], lock, strconv.Itoa(takeoverSeconds))
	}
}

const kazooLock = `
import sys
from kazoo.client import KazooClient
client = KazooClient(sys.argv[1], timeout=int(sys.argv[3]))
client.start(60)
print("connected")
client.Lock("/locks/" + sys.argv[2]).acquire()
print("locked")
sys.stdin.read()
`

// consulLock uses Consul's own locks through its HTTP API. The session has the default lock
// delay, and half the timeout as its TTL, because Consul doubles that.
const consulLock = `
import json, sys, threading, time, urllib.request
opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
def call(method, path, body=None):
    url = "http://" + sys.argv[1].removeprefix("http://") + "/v1/" + path
    with opener.open(urllib.request.Request(url, json.dumps(body).encode() if body else None, method=method)) as response:
        return json.load(response)
ttl = int(sys.argv[3]) / 2
session = call("PUT", "session/create", {"TTL": f"{ttl}s", "NodeChecks": []})["ID"]
def renew():
    while True:
        time.sleep(ttl / 2)
        call("PUT", "session/renew/" + session)
threading.Thread(target=renew, daemon=True).start()
print("connected")
key = "kv/locks/" + sys.argv[2]
while not call("PUT", key + "?acquire=" + session):
    entry = call("GET", key)[0]
    if entry.get("Session"):
        call("GET", key + "?index=" + str(entry["ModifyIndex"]))
    else:
        time.sleep(1)
print("locked")
sys.stdin.read()
`

const etcdLockCommand = "take-etcd-lock"

// The test binary is also the lock client of etcd.
func init() {
	if len(os.Args) == 4 && os.Args[1] == etcdLockCommand {
		fmt.Fprintln(os.Stderr, holdEtcdLock(os.Args[2], os.Args[3]))
		os.Exit(1)
	}
}

func holdEtcdLock(endpoint, lock string) error {
	client, err := clientv3.NewFromURL(endpoint)
	if err != nil {
		return err
	}
	session, err := concurrency.NewSession(client, concurrency.WithTTL(takeoverSeconds))
	if err != nil {
		return err
	}
	fmt.Println("connected")
	err = concurrency.NewMutex(session, "/locks/"+lock).Lock(context.Background())
	if err != nil {
		return err
	}
	fmt.Println("locked")
	_, err = io.Copy(io.Discard, os.Stdin)
	return err
}

// TestTakeoversAgainstAnIndependentClient compares the mean times of lock-takeover with those of processes
// that are killed or stopped while they hold the store's own lock.
func TestTakeoversAgainstAnIndependentClient(t *testing.T) {
	const exitTime = 50 * time.Millisecond // allows for the exit of a process, which precedes a takeover of about 1 ms
	for _, c := range lockClients {
		store := c.driver.Info().Name
		t.Run(store, func(t *testing.T) {
			drivertest.Needs(t, c.driver)
			s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", "lock-takeover", "--store", store, "--nodes", "1")
			if code := s.Wait(); code != cmdenv.ExitDone {
				t.Fatalf("exit code %d:\n%s", code, &s.Stderr)
			}
			setup := drivertest.Deploy(t, c.driver, driver.Setup{Nodes: 1, Options: map[string]string{driver.OptionSessionTimeout: "5s"}}).Setup
			for op, signal := range map[string]syscall.Signal{"crash-takeover": syscall.SIGKILL, "silence-takeover": syscall.SIGSTOP} {
				t.Run(op, func(t *testing.T) {
					var count int
					var mean time.Duration
					_, err := fmt.Sscanf(s.Ask("select ops, coalesce(mean_ns, 0) from summaries where op = '"+op+"'"), "%d,%d", &count, &mean)
					testenv.Must(t, err)
					ownCount, ownMean := c.takeOver(t, setup, signal)
					t.Logf("of %d locks, benchctl took over %d in %v, and the client %d in %v",
						takeoverHolders, count, mean.Round(10*time.Microsecond), ownCount, ownMean.Round(10*time.Microsecond))
					if count != ownCount || (mean-ownMean).Abs() > max(ownMean/10, exitTime) {
						t.Error("they disagree")
					}
				})
			}
		})
	}
}

// takeoverHolders is the default of lock-takeover's parameter.
const takeoverHolders = 24

// takeOver signals holders at even steps throughout one session timeout. It returns the number of the waiters
// that got their lock within the limit, and their mean time.
func (c lockClient) takeOver(t *testing.T, setup driver.Setup, signal syscall.Signal) (count int, mean time.Duration) {
	var holders, waiters []lockProcess
	for i := range takeoverHolders {
		lock := strconv.Itoa(100*int(signal) + i)
		holder := startLockProcess(t, c.command(setup, lock))
		holder.awaitLine(t)
		holder.awaitLine(t)
		waiter := startLockProcess(t, c.command(setup, lock))
		waiter.awaitLine(t)
		holders, waiters = append(holders, holder), append(waiters, waiter)
	}
	var mu sync.Mutex
	var sum time.Duration
	var waiting sync.WaitGroup
	for i, holder := range holders {
		time.Sleep(takeoverSeconds * time.Second / takeoverHolders)
		died := time.Now()
		testenv.Must(t, holder.Signal(signal))
		waiting.Go(func() {
			select {
			case locked := <-waiters[i].lines:
				if locked.Before(died) {
					t.Errorf("waiter %d exited, or had the lock while its holder was alive", i)
				}
				mu.Lock()
				defer mu.Unlock()
				count++
				sum += locked.Sub(died)
			case <-time.After(load.TakeoverLimit(takeoverSeconds*time.Second, setup.Duration(driver.OptionLockDelay))):
			}
		})
	}
	waiting.Wait()
	return count, sum / time.Duration(max(count, 1))
}

// lockProcess is a running [lockClient].
type lockProcess struct {
	*os.Process
	lines chan time.Time // when each line arrived; closed when the process exits
}

func startLockProcess(t *testing.T, cmd *exec.Cmd) lockProcess {
	_, err := cmd.StdinPipe()
	testenv.Must(t, err)
	stdout, err := cmd.StdoutPipe()
	testenv.Must(t, err)
	cmd.Stderr = os.Stderr
	testenv.Must(t, cmd.Start())
	t.Cleanup(func() {
		_ = cmd.Process.Kill() // the test may have killed it already
		_ = cmd.Wait()
	})
	p := lockProcess{cmd.Process, make(chan time.Time, 2)}
	go func() {
		defer close(p.lines)
		for lines := bufio.NewScanner(stdout); lines.Scan(); {
			p.lines <- time.Now()
		}
	}()
	return p
}

func (p lockProcess) awaitLine(t *testing.T) {
	select {
	case _, alive := <-p.lines:
		if !alive {
			t.Fatal("the lock client has exited")
		}
	case <-time.After(time.Minute):
		t.Fatal("the lock client is stuck")
	}
}
