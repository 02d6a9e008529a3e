package network_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/benchctl/benchctl/internal/deploy/emulate/network"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// part is the environment variable that selects a helper role for the test binary.
const part = "NETWORK_TEST_PART"

func TestMain(m *testing.M) {
	network.Main()
	parts := map[string]func() error{"": nil, "caller": caller, "clock": clock, "datagrams": datagrams, "refused": refused}
	play := parts[os.Getenv(part)]
	if play == nil {
		os.Setenv("GORACE", "halt_on_error=1 atexit_sleep_ms=0") // a data race kills the hub, which fails the test
		os.Exit(m.Run())
	}
	if err := play(); err != nil {
		fmt.Println(err)
		os.Exit(1)
	}
}

func playing(name string) []string { return append(os.Environ(), part+"="+name) }

// start creates a network that is closed when the test ends.
func start(t *testing.T, hosts int) *network.Network {
	t.Helper()
	return startWith(t, make([]network.HostOptions, hosts))
}

func startWith(t *testing.T, hosts []network.HostOptions) *network.Network {
	t.Helper()
	testenv.Need(t, testenv.Namespaces, func() error { return network.Check(t.Context(), "") })
	n, err := network.Start(t.Context(), network.Options{Hosts: hosts})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(n.Close)
	return n
}

// pair holds both ends of a connection between two hosts.
type pair struct{ near, far net.Conn }

// connect opens a TCP connection between two hosts.
func connect(t *testing.T, from, to *network.Host) pair {
	t.Helper()
	l, err := to.Listen(t.Context(), "tcp", to.Address.String()+":0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	near, err := from.Dial(t.Context(), "tcp", l.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { near.Close() })
	far, err := l.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { far.Close() })
	if got := far.RemoteAddr().(*net.TCPAddr).AddrPort().Addr(); got != from.Address {
		t.Errorf("%v sees %v, which is %v", to.Address, got, from.Address)
	}
	return pair{near, far}
}

// pass sends a word and waits until it arrives.
func pass(t *testing.T, from, to net.Conn, word string) {
	t.Helper()
	say(t, from, word)
	expectWord(t, to, word)
}

func say(t *testing.T, c net.Conn, word string) {
	t.Helper()
	if _, err := io.WriteString(c, word); err != nil {
		t.Fatal(err)
	}
}

func expectWord(t *testing.T, c net.Conn, word string) {
	t.Helper()
	gotBytes := make([]byte, len(word))
	if _, err := io.ReadFull(c, gotBytes); err != nil || string(gotBytes) != word {
		t.Fatalf("received %q, want %q: %v", gotBytes, word, err)
	}
}

// traffic polls the traffic of a link direction until the function `expected` returns
// true.
func traffic(t *testing.T, n *network.Network, w network.Way, expected func(network.Traffic) bool) network.Traffic {
	t.Helper()
	for {
		all, err := n.Traffic(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		if expected(all[w]) {
			return all[w]
		}
		time.Sleep(time.Millisecond)
	}
}

func TestCutIsOneWay(t *testing.T) {
	n := start(t, 3)
	a, b := connect(t, n.Hosts[0], n.Hosts[1]), connect(t, n.Hosts[1], n.Hosts[2])
	pass(t, a.near, a.far, "before")
	for _, shape := range []network.Shape{{}, {Delay: time.Millisecond}} {
		direction := network.Way{From: 0, To: 1}
		testenv.Must(t, n.Shape(t.Context(), shape, direction))
		testenv.Must(t, n.Cut(t.Context(), direction))
		before := traffic(t, n, direction, func(network.Traffic) bool { return true })
		say(t, a.near, "lost")
		pass(t, a.far, a.near, "the other way")
		pass(t, b.near, b.far, "another link")
		after := traffic(t, n, direction, func(now network.Traffic) bool { return now.Lost().Frames > before.Lost().Frames })
		if after.Delivered != before.Delivered {
			t.Errorf("%+v: delivered were %v, and %v after the cut", shape, before.Delivered, after.Delivered)
		}
		testenv.Must(t, n.Heal(t.Context(), direction))
		expectWord(t, a.far, "lost") // TCP retransmits it
	}
}

func TestPartitionInHalvesHeals(t *testing.T) {
	n := start(t, 4)
	left, right := []int{0, 1}, []int{2, 3}
	var inside, across []pair
	for _, w := range network.Ways([]int{0, 1, 2, 3}, []int{0, 1, 2, 3}) {
		if p := connect(t, n.Hosts[w.From], n.Hosts[w.To]); w.From/2 == w.To/2 {
			inside = append(inside, p)
		} else {
			across = append(across, p)
		}
	}
	testenv.Must(t, n.Cut(t.Context(), network.Between(left, right)...))
	for _, p := range across {
		say(t, p.near, "x")
	}
	for _, p := range inside {
		pass(t, p.near, p.far, "y")
	}
	for _, w := range network.Between(left, right) {
		traffic(t, n, w, func(now network.Traffic) bool { return now.Lost().Frames > 0 })
	}
	testenv.Must(t, n.Heal(t.Context(), network.Between(left, right)...))
	for _, p := range across {
		expectWord(t, p.far, "x")
	}
}

func TestMaximumHostCount(t *testing.T) {
	n := start(t, network.Max)
	var all []int
	for i := range n.Hosts {
		all = append(all, i)
	}
	p := connect(t, n.Hosts[0], n.Hosts[network.Max-1])
	testenv.Must(t, n.Cut(t.Context(), network.Ways(all, all)...))
	say(t, p.near, "x")
	traffic(t, n, network.Way{From: 0, To: network.Max - 1}, func(now network.Traffic) bool { return now.Lost().Frames > 0 })
	testenv.Must(t, n.Heal(t.Context(), network.Ways(all, all)...))
	testenv.Must(t, n.Shape(t.Context(), network.Shape{Delay: time.Millisecond}, network.Ways(all, all)...))
	expectWord(t, p.far, "x")
	if _, err := network.Start(t.Context(), network.Options{Hosts: make([]network.HostOptions, network.Max+1)}); err == nil || err.Error() != "a network has 1 to 32 hosts, not 33" {
		t.Error(err)
	}
}

// roundTrip returns the shortest of five round trips.
func roundTrip(t *testing.T, p pair) time.Duration {
	t.Helper()
	shortest := time.Hour
	for range 5 {
		at := time.Now()
		pass(t, p.near, p.far, "ping")
		pass(t, p.far, p.near, "pong")
		shortest = min(shortest, time.Since(at))
	}
	return shortest
}

func TestDelayAppliesToEachDirection(t *testing.T) {
	n := start(t, 3)
	shaped, other := connect(t, n.Hosts[0], n.Hosts[1]), connect(t, n.Hosts[0], n.Hosts[2])
	before := roundTrip(t, shaped)
	testenv.Must(t, n.Shape(t.Context(), network.Shape{Delay: 5 * time.Millisecond}, network.Between([]int{0}, []int{1})...))
	after, beside := roundTrip(t, shaped), roundTrip(t, other)
	t.Logf("a round trip takes %v, with 5 ms each way %v; to another host %v", before, after, beside)
	if after < 10*time.Millisecond {
		t.Errorf("5 ms each way, and a round trip takes %v", after)
	}
	testenv.Must(t, n.Shape(t.Context(), network.Shape{Delay: 5 * time.Millisecond}, network.Way{From: 1, To: 0}))
	testenv.Must(t, n.Shape(t.Context(), network.Shape{}, network.Way{From: 0, To: 1}))
	if one := roundTrip(t, shaped); one < 5*time.Millisecond {
		t.Errorf("5 ms one way, and a round trip takes %v", one)
	}
}

func TestBandwidthLimit(t *testing.T) {
	n := start(t, 2)
	p := connect(t, n.Hosts[0], n.Hosts[1])
	const rate, size = 100e6, 1 << 20
	testenv.Must(t, n.Shape(t.Context(), network.Shape{Rate: rate}, network.Way{From: 0, To: 1}))
	at := time.Now()
	go io.WriteString(p.near, strings.Repeat("x", size)) // the read below detects a failed write
	if _, err := io.CopyN(io.Discard, p.far, size); err != nil {
		t.Fatal(err)
	}
	minimum := time.Duration(size * 8 / rate * 1e9)
	t.Logf("%d bytes at %.0f Mbit/s took %v, at least %v", size, rate/1e6, time.Since(at), minimum)
	if took := time.Since(at); took < minimum {
		t.Errorf("%d bytes took %v, less than %v", size, took, minimum)
	}
}

// datagrams prints the UDP datagrams that it receives, until a datagram contains "last".
func datagrams() error {
	c, err := net.ListenPacket("udp4", ":7")
	if err != nil {
		return err
	}
	fmt.Println("ready")
	for b := make([]byte, 100); ; {
		n, _, err := c.ReadFrom(b)
		if err != nil || string(b[:n]) == "last" {
			return err
		}
		fmt.Println(string(b[:n]))
	}
}

// launch starts the test binary on a host in a helper role, and returns the process and
// its output.
func launch(t *testing.T, h *network.Host, name string, args ...string) (*network.Process, *bufio.Reader) {
	t.Helper()
	out, theirs, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { out.Close() })
	defer theirs.Close()
	p, err := h.Start(t.Context(), network.Command{
		Args: append([]string{"/proc/self/exe"}, args...), Env: playing(name), Files: []*os.File{nil, theirs, theirs},
	})
	if err != nil {
		t.Fatal(err)
	}
	return p, bufio.NewReader(out)
}

func line(t *testing.T, r *bufio.Reader) string {
	t.Helper()
	l, err := r.ReadString('\n')
	if err != nil {
		t.Fatalf("%q: %v", l, err)
	}
	return strings.TrimSuffix(l, "\n")
}

func TestFrameLossPreservesOrder(t *testing.T) {
	n := start(t, 2)
	direction := network.Way{From: 0, To: 1}
	listener, out := launch(t, n.Hosts[1], "datagrams")
	line(t, out)
	c, err := n.Hosts[0].Dial(t.Context(), "udp", n.Hosts[1].Address.String()+":7")
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	const sent = 400
	testenv.Must(t, n.Shape(t.Context(), network.Shape{Delay: 2 * time.Millisecond, Loss: 0.5}, direction))
	for i := range sent {
		say(t, c, fmt.Sprintf("%03d", i))
	}
	done := traffic(t, n, direction, func(now network.Traffic) bool { return now.Sent.Frames == sent && now.Underway.Frames == 0 })
	t.Logf("%+v", done)
	if lost := done.Lost().Frames; lost < sent/4 || lost > sent*3/4 { // 10 standard deviations
		t.Errorf("%d of %d frames were lost, want about a half", lost, sent)
	}
	testenv.Must(t, n.Shape(t.Context(), network.Shape{}, direction))
	say(t, c, "last")
	<-listener.Ended()
	arrived, err := io.ReadAll(out)
	if err != nil {
		t.Fatal(err)
	}
	words := strings.Fields(string(arrived))
	if uint64(len(words)) != done.Delivered.Frames {
		t.Errorf("%d datagrams have come, and %d frames were delivered", len(words), done.Delivered.Frames)
	}
	for i := 1; i < len(words); i++ {
		if words[i] <= words[i-1] {
			t.Errorf("%s came after %s", words[i], words[i-1])
		}
	}
}

// The Delivered counters match the receiving host's interface counters.
func TestCountersAgree(t *testing.T) {
	n := start(t, 3)
	testenv.Must(t, n.Shape(t.Context(), network.Shape{Delay: time.Microsecond}, network.Way{From: 0, To: 1}))
	for _, from := range []int{0, 2} {
		p := connect(t, n.Hosts[from], n.Hosts[1])
		for range 20 {
			pass(t, p.near, p.far, "ping")
			pass(t, p.far, p.near, "pong")
		}
		p.near.Close()
		p.far.Close()
	}
	received := func() (c network.Count) {
		out, theirs, err := os.Pipe()
		testenv.Must(t, err)
		defer out.Close()
		p, err := n.Hosts[1].Start(t.Context(), network.Command{Args: []string{"cat", "/proc/net/dev"}, Files: []*os.File{nil, theirs}})
		theirs.Close()
		testenv.Must(t, err)
		text, err := io.ReadAll(out)
		testenv.Must(t, err)
		if how := p.How(); how != "exit status 0" {
			t.Fatal(how)
		}
		_, line, _ := strings.Cut(string(text), "eth0:")
		if _, err := fmt.Sscan(line, &c.Bytes, &c.Frames); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		return c
	}
	for {
		all, err := n.Traffic(t.Context())
		testenv.Must(t, err)
		var delivered network.Count
		for _, from := range []int{0, 2} {
			delivered.Frames += all[network.Way{From: from, To: 1}].Delivered.Frames
			delivered.Bytes += all[network.Way{From: from, To: 1}].Delivered.Bytes
		}
		kernel := received()
		if delivered.Frames == kernel.Frames && delivered.Bytes+14*delivered.Frames == kernel.Bytes { // the interface also counts Ethernet headers
			t.Logf("%+v", kernel)
			return
		}
		t.Logf("delivered %+v, received %+v: perhaps a connection is still being closed", delivered, kernel)
		time.Sleep(10 * time.Millisecond)
	}
}

func clock() error {
	var now unix.Timespec
	err := unix.ClockGettime(unix.CLOCK_MONOTONIC, &now)
	fmt.Println(now.Nano())
	return err
}

func TestHostClockOffset(t *testing.T) {
	const ahead = 3*time.Hour + 17*time.Nanosecond
	n := startWith(t, []network.HostOptions{{}, {Clock: ahead}})
	for i, want := range []time.Duration{0, ahead} {
		var before, after unix.Timespec
		testenv.Must(t, unix.ClockGettime(unix.CLOCK_MONOTONIC, &before))
		_, out := launch(t, n.Hosts[i], "clock")
		var theirs int64
		if _, err := fmt.Sscan(line(t, out), &theirs); err != nil {
			t.Fatal(err)
		}
		testenv.Must(t, unix.ClockGettime(unix.CLOCK_MONOTONIC, &after))
		if theirs < before.Nano()+int64(want) || theirs > after.Nano()+int64(want) {
			t.Errorf("host %d: the clock is at %d, want it %v ahead of %d to %d", i, theirs, want, before.Nano(), after.Nano())
		}
	}
}

func TestProcessExitsWithItsChildren(t *testing.T) {
	n := start(t, 1)
	for _, c := range []struct {
		script string
		signal syscall.Signal
		how    string
	}{
		{"exit 3", 0, "exit status 3"},
		{"kill -9 $$", 0, "signal: killed"},
		{"read forever", syscall.SIGTERM, "signal: terminated"},
		{"read forever", syscall.SIGKILL, "signal: killed"},
	} {
		in, theirs, err := os.Pipe()
		testenv.Must(t, err)
		alive, orphans, err := os.Pipe()
		testenv.Must(t, err)
		// An orphan in its own session keeps the pipe open for as long as it lives.
		p, err := n.Hosts[0].Start(t.Context(), network.Command{
			Args: []string{"sh", "-c", "(setsid sleep 1000 &) ; echo ready >&3; " + c.script}, Files: []*os.File{in, nil, nil, orphans},
		})
		testenv.Must(t, err)
		orphans.Close()
		r := bufio.NewReader(alive)
		line(t, r)
		if name, err := os.ReadFile(fmt.Sprintf("/proc/%d/comm", p.ID)); c.signal != 0 && string(name) != "sh\n" {
			t.Errorf("process %d is %q, %v", p.ID, name, err)
		}
		if c.signal != 0 {
			p.Signal(c.signal)
		}
		if how := p.How(); how != c.how {
			t.Errorf("%s: %s, want %s", c.script, how, c.how)
		}
		if _, err := r.ReadByte(); err != io.EOF {
			t.Errorf("%s: what it has started is still there: %v", c.script, err)
		}
		for _, f := range []*os.File{in, theirs, alive} {
			f.Close()
		}
	}
	if _, err := n.Hosts[0].Start(t.Context(), network.Command{Args: []string{"no-such-program"}}); err == nil || !strings.Contains(err.Error(), "not found") {
		t.Errorf("a program that is not there: %v", err)
	}
}

func TestHubErrors(t *testing.T) {
	n := start(t, 2)
	_, err := n.Hosts[0].Dial(t.Context(), "tcp", n.Hosts[1].Address.String()+":1")
	if !errors.Is(err, syscall.ECONNREFUSED) {
		t.Errorf("nobody listens: %v", err)
	}
	testenv.Must(t, n.Cut(t.Context(), network.Way{From: 0, To: 1}))
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if _, err := n.Hosts[0].Dial(ctx, "tcp", n.Hosts[1].Address.String()+":1"); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("a cut link: %v", err)
	}
	if err := n.Cut(t.Context(), network.Way{From: 0, To: 2}); err == nil || err.Error() != "there is no link from host 0 to host 2 in a network of 2 hosts" {
		t.Error(err)
	}
	n.Close()
	if err := n.Cut(t.Context(), network.Way{From: 0, To: 1}); err == nil || err.Error() != "the virtual network's process exited: signal: killed" {
		t.Error(err)
	}
}

func TestWhatANetworkCosts(t *testing.T) {
	start(t, 1) // skips the test if namespaces are unavailable
	cost, err := network.MeasureCost(t.Context(), "")
	testenv.Must(t, err)
	t.Logf("%+v", cost)
	if cost.Shaped.RoundTrip < 2*cost.Delay || min(cost.Loopback.Throughput, cost.Link.Throughput, cost.Shaped.Throughput) <= 0 {
		t.Errorf("%+v", cost)
	}
}

func TestSharedMemoryEndsWithTheNetwork(t *testing.T) {
	own, err := os.Readlink("/proc/self/ns/ipc")
	testenv.Must(t, err)
	differs := `theirs=$(readlink /proc/self/ns/ipc) && test "$theirs" != "$0"`
	p, err := start(t, 1).Hosts[0].Start(t.Context(), network.Command{Args: []string{"sh", "-c", differs, own}})
	testenv.Must(t, err)
	if how := p.How(); how != "exit status 0" {
		t.Errorf("a host shares the machine's IPC namespace: %s", how)
	}
}
