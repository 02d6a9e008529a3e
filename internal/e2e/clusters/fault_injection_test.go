package clusters_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/vishvananda/netlink"
	"github.com/vishvananda/netns"
	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/consul"
	"github.com/benchctl/benchctl/plugins/nats"
	"github.com/benchctl/benchctl/plugins/redis"
)

// state returns a process's state letter from /proc.
func state(pid int) string {
	stat, _ := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid)) // the process may have exited
	_, rest, _ := strings.Cut(string(stat), ") ")
	return rest[:min(1, len(rest))]
}

// TestInterruptStopsPausedNode checks that no process is left behind.
func TestInterruptStopsPausedNode(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	s := clitest.Start(t, filepath.Join(t.TempDir(), "a.db"), "run", clitest.Creating(t), "--store", "etcd", "--nodes", "3", "--threads", "1", "--duration", "2m",
		"--fault", "pause:any@100ms+1m")
	clitest.Eventually(t, "a process is stopped", func() bool {
		for pid := range s.Processes() {
			if state(pid) == "T" {
				return true
			}
		}
		return false
	})
	if err := s.Cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitInterrupted {
		t.Errorf("exit code %d:\n%s", code, s.Stderr.String())
	}
	s.NoneLeft()
	s.Expect("select state, (select action from faults where undone_ns is null) from runs", "interrupted,pause")
}

// witness observes the second node of a run, using only information from the kernel.
type witness struct {
	t         *testing.T
	s         *clitest.Process
	directory string   // the node's working directory
	pids      []int    // the node's processes
	mounts    *os.File // the node's mount namespace
	links     *netlink.Handle
	resent    int    // TCP retransmissions of all hosts before the fault
	calm      int    // peak bytes per second received before the faults
	told      string // output of the last write to the node's disk
}

// running finds the node's processes by their working directory, because some servers
// overwrite their arguments and environment.
func (w *witness) running() (pids []int, directory string) {
	all, _ := filepath.Glob("/proc/[0-9]*/cwd")
	for _, link := range all {
		at, _ := os.Readlink(link) // the process may have exited
		if strings.HasPrefix(at, w.s.Temporary) && filepath.Base(at) == "node-2" {
			pid, _ := strconv.Atoi(strings.Split(link, "/")[2])
			pids, directory = append(pids, pid), at
		}
	}
	return pids, directory
}

// find waits until the node is running. Some faults restart it with new PIDs.
func (w *witness) find() {
	w.t.Helper()
	clitest.Eventually(w.t, "the node runs", func() bool {
		pids, directory := w.running()
		if len(pids) > 0 {
			w.pids, w.directory = pids, directory
		}
		return len(pids) > 0
	})
	if w.mounts != nil {
		return
	}
	var err error
	if w.mounts, err = os.Open(fmt.Sprintf("/proc/%d/ns/mnt", w.pids[0])); err != nil {
		w.t.Fatal(err)
	}
	network, err := netns.GetFromPid(w.pids[0])
	if err == nil {
		w.links, err = netlink.NewHandleAt(network, unix.NETLINK_INET_DIAG)
		network.Close()
	}
	if err != nil {
		w.t.Fatal(err)
	}
}

// close releases the namespaces, which open handles would keep alive.
func (w *witness) close() {
	if w.mounts != nil {
		w.mounts.Close()
	}
	if w.links != nil {
		w.links.Close()
	}
}

// ended reports whether the processes from before the fault have exited. The node may
// already be running again in new processes.
func (w *witness) ended() bool {
	return !slices.ContainsFunc(w.pids, func(pid int) bool { return strings.Trim(state(pid), "ZX") != "" })
}

func (w *witness) stopped() bool {
	return slices.ContainsFunc(w.pids, func(pid int) bool { return state(pid) == "T" })
}

// connections returns the kernel's statistics for the node's TCP connections.
func (w *witness) connections() (all []*netlink.TCPInfo) {
	found, _ := w.links.SocketDiagTCPInfo(unix.AF_INET) // connections can change during the listing
	for _, c := range found {
		if c.TCPInfo != nil {
			all = append(all, c.TCPInfo)
		}
	}
	return all
}

// sentAgain returns the total TCP retransmissions of all hosts.
func (w *witness) sentAgain() (sum int) {
	hosts := map[string]int{}
	for pid := range w.s.Processes() {
		network, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/net", pid))
		if err == nil {
			hosts[network] = resent(pid)
		}
	}
	for _, n := range hosts {
		sum += n
	}
	return sum
}

func (w *witness) waitsForAnswers() bool {
	return slices.ContainsFunc(w.connections(), func(c *netlink.TCPInfo) bool { return time.Duration(c.Rtt)*time.Microsecond > 50*time.Millisecond })
}

// rate returns the bytes per second that the node receives.
func (w *witness) rate() int {
	received := func() (sum int) {
		var table []byte
		for i := 0; i < len(w.pids) && len(table) == 0; i++ {
			table, _ = os.ReadFile(fmt.Sprintf("/proc/%d/net/dev", w.pids[i])) // a process may have exited
		}
		for line := range strings.Lines(string(table)) {
			if device, counters, ok := strings.Cut(line, ":"); ok && strings.TrimSpace(device) != "lo" {
				n, _ := strconv.Atoi(strings.Fields(counters)[0])
				sum += n
			}
		}
		return sum
	}
	before, began := received(), time.Now()
	time.Sleep(200 * time.Millisecond)
	return int(float64(received()-before) / time.Since(began).Seconds())
}

func (w *witness) rateDropped() bool { return w.rate() < w.calm/2 }
func (w *witness) rateIsZero() bool  { return w.calm > 0 && w.rate() == 0 }
func (w *witness) losesMuch() bool   { return w.sentAgain() > w.resent+2 }

// write runs dd on the node's disk, for at most `limit`, and returns its duration and output.
func (w *witness) write(limit time.Duration) (took time.Duration, said string) {
	ctx, cancel := context.WithTimeout(w.t.Context(), limit)
	defer cancel()
	// Write enough to fail on a full disk even if the server has freed some space.
	cmd := exec.CommandContext(ctx, "nsenter", "--mount=/proc/self/fd/3", "dd", "if=/dev/zero", "of="+filepath.Join(w.directory, rand.Text()), "bs=1M", "count=1", "conv=fsync")
	cmd.ExtraFiles = []*os.File{w.mounts}
	began := time.Now()
	out, err := cmd.CombinedOutput()
	w.told = fmt.Sprint(string(out), err)
	return time.Since(began), w.told
}

// writes returns a check of the duration and output of a write to the node's disk.
func writes(within time.Duration, says string) func(*witness) bool {
	return func(w *witness) bool {
		took, said := w.write(1500 * time.Millisecond) // ample on a busy machine, but shorter than a fault
		return took >= within && strings.Contains(said, says)
	}
}

func (w *witness) writeHangs() bool {
	_, said := w.write(700 * time.Millisecond)
	return strings.Contains(said, "signal: killed")
}

// observedFault is a fault that applies to any store, with a check that detects its effect.
type observedFault struct {
	fault string
	seen  func(*witness) bool
}

var observedFaults = []observedFault{
	{"kill", (*witness).ended},
	{"stop", (*witness).ended},
	{"pause", (*witness).stopped},
	{"power", (*witness).ended},
	{"loss, by: 40%", (*witness).losesMuch}, // must come before the other faults that cause retransmissions
	{"partition", (*witness).rateIsZero},
	{"delay, by: 100ms", (*witness).waitsForAnswers},
	{"bandwidth, by: 20kbit", (*witness).rateDropped},
	{"slow-disk, by: 300ms", writes(300*time.Millisecond, "copied")},
	{"hang-disk", (*witness).writeHangs},
	{"fail-disk", writes(0, "Input/output error")},
	{"full-disk", writes(0, "No space left on device")},
}

// storeSpecificFaults depend on how a driver configures its server: the server must restart from its
// data, and must use its host's address and disk. The other faults work alike for any process.
var storeSpecificFaults = []string{"stop", "power", "partition", "fail-disk", "full-disk"}

// TestFaultsAreVisibleToKernel injects each fault in turn into a node of etcd, and the
// [storeSpecificFaults] into a node of the other stores.
func TestFaultsAreVisibleToKernel(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t) // to enter the namespaces of a node
	for _, store := range []clitest.Subject{clitest.EtcdSubject, clitest.ZookeeperSubject, raftembedSubject, {Driver: nats.Driver()}, {Driver: redis.Driver()}, {Driver: consul.Driver()}} {
		t.Run(store.Name(), func(t *testing.T) {
			t.Parallel()
			drivertest.Needs(t, store.Driver)
			faults := slices.Clone(observedFaults)
			if store.Name() != clitest.EtcdSubject.Name() {
				faults = slices.DeleteFunc(faults, func(f observedFault) bool { return !slices.Contains(storeSpecificFaults, f.fault) })
			}
			witnessFaults(t, store, faults)
		})
	}
}

// witnessFaults injects the faults in one run, and expects to see the effect of each.
func witnessFaults(t *testing.T, store clitest.Subject, faults []observedFault) {
	w := &witness{t: t}
	defer w.close()
	text := "name: suffering\nversion: 1\nsummary: One fault after the other\nsource: this test\nkeys: {space: thread}\nvalues: {size: 10}\nphases:\n"
	text += "  - {name: warm-up, warmup: true, mix: {create: 1, set: 4}, ops: 20}\n" // a JVM's first answers take seconds
	powers := 0
	for i, f := range faults {
		text += fmt.Sprintf("  - {name: phase-%d, mix: {create: 1, set: 4}, think: 50ms, for: 3s, faults: [{do: %s, to: 2, at: 500ms, for: 2s}]}\n", i, f.fault)
		if f.fault == "power" {
			powers++
		}
	}
	file := filepath.Join(t.TempDir(), "suffering.yaml")
	clitest.WriteFile(t, file, text)
	args := []string{"run", file, "--store", store.Name(), "--nodes", "3", "--threads", "3", "--timeout", "1s", "--warmup", "0s"}
	w.s = onNetwork(t, append(args, store.Flags(store.Options)...)...)
	for i, f := range faults {
		w.find()
		// The witness starts watching before the fault, so the test does not depend on how
		// soon the archive shows the fault. An observation counts only if it was made
		// after the archived injection time.
		var sighting time.Time
		w.resent = w.sentAgain()
		is := func(what string) bool {
			return w.s.Is(fmt.Sprintf("%s from faults join runs on runs.id = run_id where fault = %d", what, i))
		}
		clitest.Eventually(t, f.fault, func() bool {
			over := is("undone_ns is not null")
			if i == 0 || w.calm == 0 { // a busy machine can miss the second before the first fault
				w.calm = max(w.calm, w.rate())
			}
			if f.seen(w) {
				sighting = time.Now()
			}
			if !sighting.IsZero() && is(fmt.Sprintf("zero_unix_ns + injected_ns < %d", sighting.UnixNano())) {
				return true
			}
			if over {
				t.Errorf("%s had no visible effect; the node had received %d B/s, and the last write to the disk returned %q", f.fault, w.calm, w.told)
			}
			return over
		})
	}
	w.close()
	if code := w.s.Wait(); code != cmdenv.ExitDone {
		t.Errorf("exit code %d:\n%s", code, w.s.Stderr.String())
	}
	w.s.Expect("select lost_nodes, (select count(*) from verdicts where result = 'violated') from runs", "0,0")
	w.s.Expect("select count(*) from events where kind = 'node-power-lost' and node = 'node-2' and detail like '%had not reached the disk'", strconv.Itoa(powers))
	w.s.NoneLeft()
}
