//go:build !short

package benchmarks_test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/plugins/etcd"
	"github.com/benchctl/benchctl/plugins/zookeeper"
)

// carried is the etcd driver with the bundled server from the built plugin.
type carried struct {
	driver.Driver
	command []string
}

func (c carried) Ports(ctx context.Context, setup driver.Setup) (int, error) {
	return c.Driver.(driver.Provisioner).Ports(ctx, setup)
}

func (c carried) Provision(ctx context.Context, setup driver.Setup, places []driver.Place) ([]driver.Node, error) {
	nodes, err := c.Driver.(driver.Provisioner).Provision(ctx, setup, places)
	for i := range nodes {
		nodes[i].Command = slices.Concat(c.command, nodes[i].Command[1:])
	}
	return nodes, err
}

// pairs runs both tools in alternating order. For each operation, it reports each tool's
// median and the median of the per-pair ratios.
func pairs(b *testing.B, ops []string, ours, theirs func() map[string]clitest.Rate) {
	ours() // warm up the server
	var mine, other []map[string]clitest.Rate
	sides := []func(){func() { mine = append(mine, ours()) }, func() { other = append(other, theirs()) }}
	for b.Loop() {
		slices.Reverse(sides)
		for _, side := range sides {
			side()
		}
	}
	report := func(name, unit string, figure func(of map[string]clitest.Rate) float64) {
		var a, o, ratios []float64
		for i := range mine {
			if x, y := figure(mine[i]), figure(other[i]); x > 0 && y > 0 {
				a, o, ratios = append(a, x), append(o, y), append(ratios, x/y)
			}
		}
		if len(ratios) == 0 {
			return
		}
		slices.Sort(a)
		slices.Sort(o)
		slices.Sort(ratios)
		b.Logf("%s: %.4g %s, the peer %.4g; ratio %.3f, in %d pairs from %.3f to %.3f",
			name, median(a), unit, median(o), median(ratios), len(ratios), ratios[0], ratios[len(ratios)-1])
		b.ReportMetric(median(ratios), name+"-ratio")
	}
	for _, op := range ops {
		report(op, "a second", func(of map[string]clitest.Rate) float64 { return of[op].Ops })
		report(op+"-p99", "ms", func(of map[string]clitest.Rate) float64 { return of[op].P99 * 1e3 })
		report(op+"-cpu", "µs of load generator CPU time per operation", func(of map[string]clitest.Rate) float64 { return of[op].CPU * 1e6 })
	}
	b.ReportMetric(0, "ns/op") // the time per pair is meaningless
}

func median(sorted []float64) float64 {
	middle := len(sorted) / 2
	if len(sorted)%2 == 0 {
		return (sorted[middle-1] + sorted[middle]) / 2
	}
	return sorted[middle]
}

// BenchmarkPutAgainstEtcdBenchmark puts 100-byte values to 10,000 shared keys, with one
// connection per client and with ten clients on one connection.
func BenchmarkPutAgainstEtcdBenchmark(b *testing.B) {
	peer := buildPeer(b, clitest.EtcdBenchmark)
	endpoint := etcdForPeers(b)
	definition := onSharedKeys(b, "{name: put, mix: {put: 1}, for: $duration}")
	for _, of := range []struct{ clients, connections int }{{1, 1}, {10, 10}, {100, 100}, {10, 1}} {
		b.Run(fmt.Sprintf("clients=%d/connections=%d", of.clients, of.connections), func(b *testing.B) {
			last := 0.0
			ours := func() map[string]clitest.Rate {
				rates := runOurs(b, definition, "etcd", endpoint, of.clients, []string{"--option", fmt.Sprintf("etcd.connections=%d", of.connections)}, "put")
				last = rates["put"].Ops
				return rates
			}
			theirs := func() map[string]clitest.Rate {
				tool := etcdTool{command: []string{peer}, endpoints: endpoint, clients: of.clients, connections: of.connections}
				return map[string]clitest.Rate{"put": tool.measure(b, last, putArguments(clitest.PeerKeys)...)}
			}
			pairs(b, []string{"put"}, ours, theirs)
		})
	}
}

// BenchmarkMixAgainstYCSB runs an even mix of gets and puts with ten threads on one
// connection, as go-ycsb does.
func BenchmarkMixAgainstYCSB(b *testing.B) {
	const threads = 10
	peer := buildPeer(b, clitest.Ycsb)
	endpoint := etcdForPeers(b)
	definition := onSharedKeys(b, "{name: fill, warmup: true, fill: true, mix: {create: 1}}, {name: mix, mix: {get: 1, put: 1}, for: $duration}")
	run := func(verb string, operations int) (time.Duration, time.Duration) {
		cmd := exec.Command(peer, verb, "etcd", "--threads", strconv.Itoa(threads), "-p", "etcd.endpoints="+endpoint, "-p", "workload=core",
			"-p", fmt.Sprintf("recordcount=%d", clitest.PeerKeys), "-p", fmt.Sprintf("operationcount=%d", operations), "-p", "requestdistribution=uniform",
			"-p", "readproportion=0.5", "-p", "updateproportion=0.5", "-p", "fieldcount=1", "-p", fmt.Sprintf("fieldlength=%d", clitest.PeerValue))
		out, err := cmd.CombinedOutput()
		found := runFinished.FindSubmatch(out)
		if err != nil || found == nil {
			b.Fatalf("%v\n%s", err, out)
		}
		took, err := time.ParseDuration(string(found[1]))
		if err != nil {
			b.Fatal(err)
		}
		return took, cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
	}
	run("load", 0)
	last := 0.0
	ours := func() map[string]clitest.Rate {
		rates := runOurs(b, definition, "etcd", endpoint, threads, []string{"--option", "etcd.connections=1"}, "mix")
		last = rates["mix"].Ops
		return rates
	}
	theirs := func() map[string]clitest.Rate {
		total := int(last * clitest.PhaseLasts.Seconds())
		took, cpu := run("run", total)
		_, idle := run("run", threads)
		return map[string]clitest.Rate{"mix": {Ops: float64(total) / took.Seconds(), CPU: (cpu - idle).Seconds() / float64(total)}}
	}
	pairs(b, []string{"mix"}, ours, theirs)
}

var runFinished = regexp.MustCompile(`Run finished, takes (\S+)`)

// etcdForPeers deploys a server that both tools use.
func etcdForPeers(b *testing.B) (endpoint string) {
	b.Helper()
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	return drivertest.Deploy(b, carried{etcd.Driver(), []string{filepath.Join(bin, "benchctl-plugin-etcd")}}, driver.Setup{}).Endpoints()[0]
}

// onSharedKeys writes a workload of the given phases.
func onSharedKeys(b *testing.B, phases string) (definition string) {
	b.Helper()
	definition = filepath.Join(b.TempDir(), "peers.yaml")
	clitest.WriteFile(b, definition, fmt.Sprintf(`
name: peers
version: 1
summary: As a peer does
source: the benchmarks against peers
params: {duration: {default: 3s, help: how long}}
keys: {space: shared, choose: uniform, count: %d}
values: {size: %d}
phases: [%s]
`, clitest.PeerKeys, clitest.PeerValue, phases))
	return definition
}

// buildPeer builds a command from another module, outside this one.
func buildPeer(b *testing.B, command string) string {
	b.Helper()
	dir := b.TempDir()
	clitest.WriteFile(b, filepath.Join(dir, "go.mod"), "module peer\n"+
		"replace github.com/apache/thrift => github.com/apache/thrift v0.0.0-20171203172758-327ebb6c2b6d\n") // as in go-ycsb's go.mod
	path, _, _ := strings.Cut(command, "@")
	for _, args := range [][]string{{"get", command}, {"build", "-o", "peer", path}} {
		cmd := exec.Command("go", args...)
		cmd.Dir, cmd.Env = dir, append(os.Environ(), "GOFLAGS=-mod=mod", "GOWORK=off")
		if out, err := cmd.CombinedOutput(); err != nil {
			b.Fatalf("go %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
	return filepath.Join(dir, "peer")
}

// runOurs runs benchctl once and returns the total rate of each named phase. The CPU cost
// is the plugin's CPU time in the phase's whole seconds, divided by the number of
// operations that ended in those seconds.
func runOurs(b *testing.B, definition, store, endpoint string, threads int, flags []string, phases ...string) map[string]clitest.Rate {
	b.Helper()
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	command := []string{filepath.Join(bin, "benchctl"), "run", definition, "--store", store, "--endpoints", endpoint, "--threads", strconv.Itoa(threads)}
	return ratesOfRun(b, bin, append(command, flags...), phases...)
}

// ratesOfRun is runOurs for a given command line.
func ratesOfRun(b *testing.B, bin string, command []string, phases ...string) map[string]clitest.Rate {
	b.Helper()
	archive := filepath.Join(b.TempDir(), "a.db")
	args := slices.Concat(command[1:], []string{"--duration", clitest.PhaseLasts.String(), "--archive", archive})
	if out, err := exec.Command(command[0], args...).CombinedOutput(); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	rates := map[string]clitest.Rate{}
	for _, phase := range phases {
		rates[phase] = clitest.Rate{
			Ops: number(b, bin, archive, "select sum(throughput) from summaries where phase = '"+phase+"' having sum(errors) = 0"),
			P99: number(b, bin, archive, "select max(p99_ns) / 1e9 from summaries where phase = '"+phase+"'"),
			CPU: number(b, bin, archive, `
				with counted as (select phase, second, sum(ops) as ops from thread_seconds group by 1, 2)
				select coalesce(sum(cpu_seconds) / sum(ops), 0) from phases
				join counted on counted.phase = phases.name
				join node_seconds using (second)
				where name = '`+phase+`' and node = 'client' and second * 1e9 >= started_ns and (second + 1) * 1e9 <= ended_ns`),
		}
	}
	return rates
}

func number(b *testing.B, bin, archive, query string) float64 {
	b.Helper()
	out, err := exec.Command(filepath.Join(bin, "benchctl"), "sql", "--format", "csv", "--archive", archive, query).Output()
	if err != nil {
		b.Fatal(err)
	}
	_, value, _ := strings.Cut(strings.TrimSpace(string(out)), "\n")
	x, err := strconv.ParseFloat(value, 64)
	if err != nil {
		b.Fatalf("%s: %v", query, err)
	}
	return x
}

// BenchmarkAgainstABareZooKeeperLoop compares create-set-delete with a bare loop of the
// same go-zookeeper calls.
func BenchmarkAgainstABareZooKeeperLoop(b *testing.B) {
	// Avoid snapshots, which could hit only one tool's phase.
	deployed := drivertest.Deploy(b, zookeeper.Driver(), driver.Setup{Options: map[string]string{"snap-count": "1000000000"}})
	endpoint := deployed.Endpoints()[0]
	ops := []string{"create", "set", "delete"}
	for _, threads := range []int{1, 10, 100} {
		b.Run(fmt.Sprintf("threads=%d", threads), func(b *testing.B) {
			ours := func() map[string]clitest.Rate {
				return runOurs(b, "create-set-delete", "zookeeper", endpoint, threads, nil, ops...)
			}
			theirs := func() map[string]clitest.Rate { return runBareLoop(b, endpoint, threads) }
			pairs(b, ops, ours, theirs)
		})
	}
}

// runBareLoop runs the loop in a separate process, like benchctl's plugin.
func runBareLoop(b *testing.B, endpoint string, threads int) map[string]clitest.Rate {
	b.Helper()
	out, err := exec.Command(clitest.BareLoopCommand, endpoint, strconv.Itoa(threads)).CombinedOutput()
	if err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	rates := map[string]clitest.Rate{}
	if err := json.Unmarshal(out, &rates); err != nil {
		b.Fatalf("%v\n%s", err, out)
	}
	return rates
}
