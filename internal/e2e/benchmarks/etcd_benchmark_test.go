//go:build !short

package benchmarks_test

import (
	"bytes"
	"flag"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/driver/drivertest"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/plugins/etcd"
)

var prebuilt = flag.String("prebuilt", "", "directory with benchctl, its etcd plugin and etcd's benchmark, for BenchmarkPutThenGetAgainstEtcdBenchmark")

// peerKey is as long as benchctl's keys, and outside their prefix.
const peerKey = "/the-peer/1-6900000000000000/k/00000000"

// BenchmarkPutThenGetAgainstEtcdBenchmark compares the writes and reads of compare-stores with
// `benchmark put` and `benchmark range`, on one cluster of three nodes. The tool reads only one
// key, whereas benchctl reads all 250.
//
// On shared cores, the load generator that needs less CPU time leaves more to the servers.
// With separate cores, the servers have core 0 and either load generator has core 1.
func BenchmarkPutThenGetAgainstEtcdBenchmark(b *testing.B) {
	bin := *prebuilt
	peer := filepath.Join(bin, "benchmark")
	if bin == "" {
		var err error
		bin, err = clitest.Built()
		testenv.Must(b, err)
		peer = buildPeer(b, clitest.EtcdBenchmark)
	}
	b.Run("cores=shared", func(b *testing.B) { comparePutThenGet(b, bin, peer, nil, nil) })
	b.Run("cores=separate", func(b *testing.B) {
		taskset, err := exec.LookPath("taskset")
		if err != nil {
			b.Skip(err)
		}
		comparePutThenGet(b, bin, peer, []string{taskset, "-c", "0"}, []string{taskset, "-c", "1"})
	})
}

// comparePutThenGet prefixes the servers' commands with pinServers, and those of both tools with pinLoad.
func comparePutThenGet(b *testing.B, bin, peer string, pinServers, pinLoad []string) {
	const (
		clients = 64
		keys    = 250
	)
	server := slices.Concat(pinServers, []string{filepath.Join(bin, "benchctl-plugin-etcd")})
	endpoints := drivertest.Deploy(b, carried{etcd.Driver(), server}, driver.Setup{Nodes: 3}).Endpoints()
	createPeerKey(b, endpoints)
	tool := etcdTool{command: slices.Concat(pinLoad, []string{peer}), endpoints: strings.Join(endpoints, ","), clients: clients, connections: clients}
	run := func(reads driver.Consistency) map[string]clitest.Rate {
		command := slices.Concat(pinLoad, []string{
			filepath.Join(bin, "benchctl"), "run", "put-then-get@1",
			"--store", "etcd",
			"--endpoints", tool.endpoints,
			"--threads", strconv.Itoa(clients),
			"--param", "keys=" + strconv.Itoa(keys),
			"--param", "size=" + strconv.Itoa(clitest.PeerValue),
			"--reads", string(reads),
			"--warmup", "0s", // the tool has none either, and the cluster is warm
		})
		return ratesOfRun(b, bin, command, "writes", "reads")
	}
	var last map[string]clitest.Rate
	ours := func() map[string]clitest.Rate {
		sequential := run(driver.Sequential)
		linearizable := run(driver.Linearizable)
		last = map[string]clitest.Rate{"put": sequential["writes"], "serializable": sequential["reads"], "linearizable": linearizable["reads"]}
		return last
	}
	theirs := func() map[string]clitest.Rate {
		return map[string]clitest.Rate{
			"put":          tool.measure(b, last["put"].Ops, putArguments(keys)...),
			"serializable": tool.measure(b, last["serializable"].Ops, "range", peerKey, "--consistency", "s"),
			"linearizable": tool.measure(b, last["linearizable"].Ops, "range", peerKey, "--consistency", "l"),
		}
	}
	pairs(b, []string{"put", "serializable", "linearizable"}, ours, theirs)
}

// createPeerKey gives `benchmark range` a value to read. The keys of `benchmark put` contain zero
// bytes, so they cannot be passed as an argument.
func createPeerKey(b *testing.B, endpoints []string) {
	b.Helper()
	client, err := clientv3.New(clientv3.Config{Endpoints: endpoints})
	testenv.Must(b, err)
	defer client.Close()
	_, err = client.Put(b.Context(), peerKey, strings.Repeat("x", clitest.PeerValue))
	testenv.Must(b, err)
}

// etcdTool runs etcd's benchmark command.
type etcdTool struct {
	command              []string
	endpoints            string
	clients, connections int
}

func putArguments(keys int) []string {
	return []string{"put", "--key-space-size", strconv.Itoa(keys), "--key-size", strconv.Itoa(len(peerKey)), "--val-size", strconv.Itoa(clitest.PeerValue)}
}

// measure sends as many requests as last one phase at the expected throughput.
func (t etcdTool) measure(b *testing.B, expected float64, args ...string) clitest.Rate {
	b.Helper()
	total := int(expected * clitest.PhaseLasts.Seconds())
	out, cpu := t.run(b, total, args)
	_, idle := t.run(b, t.clients, args) // the cost of starting and connecting
	numberAfter := func(label string) float64 {
		found := regexp.MustCompile(label + `\s+([0-9.e+-]+)`).FindSubmatch(out)
		if found == nil {
			b.Fatalf("no %q in\n%s", label, out)
		}
		x, err := strconv.ParseFloat(string(found[1]), 64)
		testenv.Must(b, err)
		return x
	}
	return clitest.Rate{Ops: numberAfter("Requests/sec:"), P99: numberAfter(" 99% in"), CPU: (cpu - idle).Seconds() / float64(total)}
}

func (t etcdTool) run(b *testing.B, total int, args []string) (out []byte, cpu time.Duration) {
	b.Helper()
	flags := []string{"--precise", "--endpoints", t.endpoints, "--clients", strconv.Itoa(t.clients), "--conns", strconv.Itoa(t.connections), "--total", strconv.Itoa(total)}
	cmd := exec.Command(t.command[0], slices.Concat(t.command[1:], args, flags)...)
	cmd.Dir = b.TempDir() // for any report file
	out, err := cmd.CombinedOutput()
	if err != nil || bytes.Contains(out, []byte("Error distribution")) {
		b.Fatalf("%v\n%s", err, out)
	}
	return out, cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()
}
