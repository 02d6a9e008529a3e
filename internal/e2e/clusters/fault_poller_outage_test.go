//go:build endure

package clusters_test

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// poller is a client that shares no code with a store's driver. Each write uses a fresh
// connection, so no reconnect policy can lengthen the outage that it sees.
type poller struct {
	store   clitest.Subject
	flags   []string
	address func(pid int) string // returns the client address of the node with this PID
	write   func(ctx context.Context, address string) error
}

var pollers = []poller{
	{clitest.EtcdSubject, nil, func(pid int) string { return flagOf(pid, "listen-client-urls") }, putEtcd},
	{raftembedSubject, []string{"--option", "raftembed.placement=processes"}, raftembedAddress, putRaftembed},
	{clitest.Subject{Driver: clitest.ZookeeperSubject.Driver, Node: "java -Xms"}, nil, zookeeperAddress, openZooKeeperSession},
}

// TestOutagesAgainstAnIndependentClient prints the outage that benchctl reports for a killed
// leader, and the outage that a poller sees in the same run.
func TestOutagesAgainstAnIndependentClient(t *testing.T) {
	for _, p := range pollers {
		for _, nodes := range []int{3, 5} {
			t.Run(fmt.Sprintf("%s/%d", p.store.Name(), nodes), func(t *testing.T) {
				drivertest.Needs(t, p.store.Driver)
				s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), append([]string{"run", "leader-kill", "--store", p.store.Name(),
					"--nodes", strconv.Itoa(nodes), "--threads", "10", "--duration", "12s", "--warmup", "1s"}, p.flags...)...)
				s.Measuring()
				addresses := p.addresses(t, s, nodes)
				acks := p.poll(t.Context(), addresses, 8*time.Second)
				if code := s.Wait(); code != cmdenv.ExitDone {
					t.Fatalf("exit code %d:\n%s", code, &s.Stderr)
				}
				var injected int64
				var outage time.Duration
				if _, err := fmt.Sscanf(s.Ask("select zero_unix_ns + injected_ns, outage_ns from faults join runs on runs.id = run_id"), "%d,%d", &injected, &outage); err != nil {
					t.Fatal(err)
				}
				polled := longestGap(t, acks, injected, math.MaxInt64)
				t.Logf("benchctl %v, poller %v", outage.Round(time.Millisecond), polled.Round(time.Millisecond))
			})
		}
	}
}

// addresses returns the client addresses of a running cluster.
func (p poller) addresses(t *testing.T, s *clitest.Process, nodes int) []string {
	var addresses []string
	for pid, name := range s.Processes() {
		if strings.HasPrefix(name, p.store.Node) {
			addresses = append(addresses, p.address(pid))
		}
	}
	if len(addresses) != nodes {
		t.Fatalf("found the nodes %q", addresses)
	}
	return addresses
}

// longestGap returns the longest wait for an acknowledgement between two Unix times.
func longestGap(t *testing.T, acks []int64, from, to int64) (longest time.Duration) {
	first, _ := slices.BinarySearch(acks, from)
	end, _ := slices.BinarySearch(acks, to)
	if first == 0 || first == end {
		t.Fatalf("the poller had %d writes acknowledged before the fault and %d after it", first, end-first)
	}
	last := from
	for _, ack := range acks[first:end] {
		longest = max(longest, time.Duration(ack-last))
		last = ack
	}
	return longest
}

// poll starts a write every 10 ms, at each node in turn, and returns the Unix times of the
// acknowledgements in ascending order.
func (p poller) poll(ctx context.Context, addresses []string, d time.Duration) (acks []int64) {
	const every = 10 * time.Millisecond
	var mu sync.Mutex
	var writes sync.WaitGroup
	tick := time.NewTicker(every)
	defer tick.Stop()
	for i := 0; i < int(d/every) && ctx.Err() == nil; i++ {
		<-tick.C
		writes.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
			defer cancel()
			if p.write(ctx, addresses[i%len(addresses)]) == nil {
				mu.Lock()
				defer mu.Unlock()
				acks = append(acks, time.Now().UnixNano())
			}
		})
	}
	writes.Wait()
	slices.Sort(acks)
	return acks
}

// flagOf returns the value of a flag on a process's command line.
func flagOf(pid int, name string) string {
	words := clitest.Arguments(pid)
	for i, word := range words {
		if flag, value, joined := strings.Cut(strings.TrimLeft(word, "-"), "="); flag == name && joined {
			return value
		} else if flag == name {
			return words[i+1]
		}
	}
	return ""
}

func raftembedAddress(pid int) string {
	for peer := range strings.SplitSeq(flagOf(pid, "peers"), ",") {
		if addresses, ok := strings.CutPrefix(peer, flagOf(pid, "name")+"="); ok {
			_, client, _ := strings.Cut(addresses, "/")
			return client
		}
	}
	return ""
}

func zookeeperAddress(pid int) string {
	config, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cwd/zoo.cfg", pid))
	_, rest, _ := strings.Cut(string(config), "\nclientPort=")
	port, _, _ := strings.Cut(rest, "\n")
	return "127.0.0.1:" + port
}

// putEtcd writes through etcd's JSON gateway.
func putEtcd(ctx context.Context, url string) error {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url+"/v3/kv/put", strings.NewReader(`{"key":"L3BvbGw=","value":"MQ=="}`))
	if err != nil {
		return err
	}
	request.Close = true
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errors.New(response.Status)
	}
	return nil
}

// putRaftembed sends a put as plugins/raftembed/protocol.md describes it.
func putRaftembed(ctx context.Context, address string) error {
	request := binary.LittleEndian.AppendUint64([]byte{0}, uint64(2*time.Second))
	request = append(request, "\x03\x05/poll\x011\x00\x00"...)
	answer, err := exchangeFrame(ctx, address, binary.LittleEndian, request)
	if err == nil && answer[0] != 0 {
		return fmt.Errorf("result class %d", answer[0])
	}
	return err
}

// openZooKeeperSession sends a ConnectRequest. A new session is a write that a quorum commits.
func openZooKeeperSession(ctx context.Context, address string) error {
	request := make([]byte, 44) // protocol version, last zxid, timeout, session ID, password
	binary.BigEndian.PutUint32(request[12:], 40_000)
	binary.BigEndian.PutUint32(request[24:], 16)
	answer, err := exchangeFrame(ctx, address, binary.BigEndian, request)
	if err == nil && binary.BigEndian.Uint64(answer[8:]) == 0 {
		return errors.New("no session was created")
	}
	return err
}

// exchangeFrame sends one length-prefixed frame on a new connection, and reads one frame
// in response.
func exchangeFrame(ctx context.Context, address string, order binary.ByteOrder, request []byte) ([]byte, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	length := make([]byte, 4)
	order.PutUint32(length, uint32(len(request)))
	if _, err := conn.Write(slices.Concat(length, request)); err != nil {
		return nil, err
	}
	if _, err := io.ReadFull(conn, length); err != nil {
		return nil, err
	}
	answer := make([]byte, order.Uint32(length))
	_, err = io.ReadFull(conn, answer)
	return answer, err
}
