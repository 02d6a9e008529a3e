//go:build !short

package benchmarks_test

import (
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/deploy/host/kube"
	"github.com/benchctl/benchctl/internal/deploy/host/ssh"
	"github.com/benchctl/benchctl/internal/deploy/host/virtual"
	"github.com/benchctl/benchctl/internal/deploy/launch"
	"github.com/benchctl/benchctl/internal/deploy/machine"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/sshtest"
	"github.com/benchctl/benchctl/internal/text/format"
)

// hostKind is one way of hosting a load generator, with its measurements.
type hostKind struct {
	name     string
	on       host.Host
	launched []float64 // launch times in seconds
	carried  []float64 // connection bandwidth in bytes per second
	samples  []float64 // samples received per second
	latency  []float64 // median latency of each run, in nanoseconds
}

// BenchmarkProviders prints the measurements in docs/reference/measurements.md. It measures each way of
// hosting a load generator, and compares one generator with two. Each iteration makes all
// measurements, and the order is reversed after each iteration. Pods are included when the
// benchmark runs under .ci/kubernetes.
func BenchmarkProviders(b *testing.B) {
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	b.Setenv("PATH", sshtest.Servers(b, 2)[0].Path)
	agent := &host.Program{Name: "benchctl-agent", Path: filepath.Join(bin, "benchctl-agent")}
	reached, err := ssh.Connect(b.Context(), ssh.Target{Destination: "n1"}, func(string, string) (*host.Program, error) { return agent, nil })
	if err != nil {
		b.Fatal(err)
	}
	defer reached.Close()
	links, err := virtual.Start(b.Context(), []string{"network-1"}, agent.Path)
	if err != nil {
		b.Fatal(err)
	}
	defer links.Close()
	hostKinds := []*hostKind{{name: "this machine", on: host.This}, {name: "one that ssh reaches", on: reached}, {name: "a host of a network", on: links.Hosts()[0]}}
	if cluster := os.Getenv("BENCHCTL_TEST_CLUSTER"); cluster != "" {
		b.Setenv("KUBECONFIG", filepath.Join(cluster, "admin.conf"))
		pods, err := kube.Start(b.Context(), kube.Options{Image: clitest.AgentImage}, 1)
		if err != nil {
			b.Fatal(err)
		}
		defer pods[0].Close()
		hostKinds = append(hostKinds, &hostKind{name: "a pod", on: pods[0]})
	}

	endpoint, definition := etcdForPeers(b), onSharedKeys(b, "{name: put, mix: {put: 1}, for: $duration}")
	const threads = 32
	rates := map[string][]float64{}
	write := func(hosts string) {
		rates[hosts] = append(rates[hosts], runOurs(b, definition, "etcd", endpoint, threads, []string{"--hosts", hosts}, "put")["put"].Ops)
	}
	one, two := "ssh:n1", "ssh:n1,ssh:n2"

	for _, k := range hostKinds { // copy the programs to the hosts before measuring
		k.measure(b, bin)
		*k = hostKind{name: k.name, on: k.on}
	}
	order, hosts := slices.Clone(hostKinds), []string{one, two}
	for b.Loop() {
		for _, k := range order {
			k.measure(b, bin)
		}
		for _, h := range hosts {
			write(h)
		}
		slices.Reverse(order)
		slices.Reverse(hosts)
	}
	b.ReportMetric(0, "ns/op") // the time per round is meaningless

	fmt.Print("\n| the load generator is on | it is launched in | its connection carries | samples that come, a second | an operation that takes no time is measured as |\n| --- | --- | --- | --- | --- |\n")
	for _, k := range hostKinds {
		fmt.Printf("| %s | %s | %s MB/s | %.1f million | %s |\n", k.name, format.Duration(time.Duration(1e9*middle(k.launched))),
			format.Number(middle(k.carried)/1e6), middle(k.samples)/1e6, format.Duration(time.Duration(middle(k.latency))))
	}
	var ratios []float64
	for i := range rates[one] {
		ratios = append(ratios, rates[two][i]/rates[one][i])
	}
	here, err := machine.Read(b.Context(), os.TempDir())
	if err != nil {
		b.Fatal(err)
	}
	fmt.Printf("\nWith %d threads one load host wrote %s times a second to a node of etcd, and two %s times: %.2f of it, the median of pairs from %.2f to %.2f.\n",
		threads, format.Number(middle(rates[one])), format.Number(middle(rates[two])), middle(ratios), slices.Min(ratios), slices.Max(ratios))
	fmt.Printf("These are medians of %s, all on one machine: %s.\n\n", format.Count(len(ratios), "round"), format.Machine(here.CPU, here.Cores, here.MemoryBytes))
}

func middle(of []float64) float64 { return median(slices.Sorted(slices.Values(of))) }

// measure launches the plugin of a zero-latency store and reads from the store at full
// speed.
func (k *hostKind) measure(b *testing.B, bin string) {
	b.Helper()
	options := launch.Options{}
	if k.on != host.This {
		options.Host = k.on
	}
	began := time.Now()
	p, err := launch.Launch(b.Context(), "memory", filepath.Join(bin, "benchctl-plugin-memory"), options)
	if err != nil {
		b.Fatal(err)
	}
	defer p.Close()
	k.launched = append(k.launched, time.Since(began).Seconds())
	l := &late{reads: 3 * time.Second}
	err = p.Run(b.Context(), protocol.RunRequest{
		Setup: driver.Setup{Nodes: 1, Timeout: 5 * time.Second}, Threads: 1, KeyPrefix: "/t", StartTimeout: 30 * time.Second, Verify: load.VerifyNone,
		Load: &load.Load{
			Name: "reads", Version: 1,
			Keys:   load.Keys{Space: load.SpaceShared, Choose: load.ChooseUniform, Count: 1000},
			Values: load.Values{Size: 100},
			Phases: []load.Phase{
				{Name: "fill", Warmup: true, Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}},
				{Name: "read", For: l.reads, Mix: []load.Share{{Op: sample.OpGet, Weight: 1}}},
			},
		},
	}, l)
	if err != nil {
		b.Fatal(err)
	}
	// Time only the second half, after the data in windows and buffers has drained.
	half, last := l.came[len(l.came)/2], l.came[len(l.came)-1]
	took := last.at.Sub(half.at).Seconds()
	k.samples = append(k.samples, float64(last.samples-half.samples)/took)
	k.latency = append(k.latency, l.latency)
	k.carried = append(k.carried, carries(b, k.on))
}

// carries returns the bandwidth from a host, in bytes per second, over the kind of
// connection that a plugin uses.
func carries(b *testing.B, on host.Host) float64 {
	b.Helper()
	dir, err := os.MkdirTemp("", "s") // socket paths must be short
	if err != nil {
		b.Fatal(err)
	}
	defer os.RemoveAll(dir)
	network, address := "unix", filepath.Join(dir, "s")
	if on.About().Made != "" { // a pod does not share this filesystem, so it connects over the network
		network, address = "tcp", "10.10.0.1:0"
	}
	listener, err := net.Listen(network, address)
	if err != nil {
		b.Fatal(err)
	}
	defer listener.Close()
	go func() {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		for piece := make([]byte, 1<<20); err == nil; {
			_, err = conn.Write(piece)
		}
	}()
	conn, err := on.Dial(b.Context(), network, listener.Addr().String())
	if err != nil {
		b.Fatal(err)
	}
	defer conn.Close()
	began := time.Now()
	n, err := io.CopyN(io.Discard, conn, 256<<20)
	if err != nil {
		b.Fatal(err)
	}
	return float64(n) / time.Since(began).Seconds()
}

// late accepts the second phase's samples only after the phase has ended, so that only
// their transfer is timed.
type late struct {
	reads   time.Duration // duration of the phase
	came    []arrival
	latency float64 // median in the first chunk
}

// arrival records the cumulative amount of data received when a chunk arrived.
type arrival struct {
	at      time.Time
	samples int
}

func (l *late) Chunk(h sample.Header, data []byte) error {
	if h.Phase == 0 {
		return nil
	}
	var before arrival
	if len(l.came) > 0 {
		before = l.came[len(l.came)-1]
	} else if err := l.first(data); err != nil {
		return err
	}
	l.came = append(l.came, arrival{time.Now(), before.samples + h.Count})
	return nil
}

// first records the latency in the first chunk and waits for the phase to end.
func (l *late) first(data []byte) error {
	samples, err := sample.NewDecoder().Decode(nil, data)
	if err != nil {
		return err
	}
	var latencies []float64
	for _, s := range samples {
		latencies = append(latencies, float64(s.Latency))
	}
	l.latency = middle(latencies)
	time.Sleep(l.reads + time.Second/2)
	return nil
}

func (*late) Started(time.Time, string) error                   { return nil }
func (*late) PhaseStarted(int, time.Duration) error             { return nil }
func (*late) Offered(int, record.Offered) error                 { return nil }
func (*late) PhaseEnded(int, time.Duration, int64, int64) error { return nil }
func (*late) Progress(int, time.Duration, int64, int64)         {}
func (*late) Incident(time.Duration, driver.Incident) error     { return nil }
func (*late) Verdict(int, record.Verdict) error                 { return nil }
func (*late) Failure(int, record.Failure) error                 { return nil }
func (*late) Finished(protocol.Finished) error                  { return nil }
