//go:build !short

package benchmarks_test

import (
	"bufio"
	"fmt"
	"html"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// BenchmarkChartsPage measures the Charts page and its tab "Over time" with 720 and 7,200 runs. Each page has a
// new server, so that nothing is cached. The metrics are ratios of CPU time, and the server's peak memory:
//
//	720/plot, 7200/plot  the page against the `plot` command that it shows; the target is at most 2
//	7200/720             the page with ten times the runs; the target is at most 12
//	MiB                  the target is below 1,024
func BenchmarkChartsPage(b *testing.B) {
	bin, err := clitest.Built()
	if err != nil {
		b.Fatal(err)
	}
	program := filepath.Join(bin, "benchctl")
	for _, origin := range []string{"one-import", "weekly"} {
		b.Run(origin, func(b *testing.B) {
			const fewWeeks, manyWeeks = 10, 100
			small := importWeeks(b, program, fewWeeks, origin == "weekly")
			large := importWeeks(b, program, manyWeeks, origin == "weekly")
			for _, page := range []struct{ name, path string }{{"charts", "charts"}, {"over-time", "charts?tab=over-time"}} {
				b.Run(page.name, func(b *testing.B) {
					var few, many pageCost
					for b.Loop() {
						few.measure(b, program, small, page.path)
						many.measure(b, program, large, page.path)
					}
					b.ReportMetric(0, "ns/op")
					b.ReportMetric(few.page.Seconds()/few.plot.Seconds(), "720/plot")
					b.ReportMetric(many.page.Seconds()/many.plot.Seconds(), "7200/plot")
					b.ReportMetric(many.page.Seconds()/few.page.Seconds(), "7200/720")
					b.ReportMetric(many.page.Seconds()/float64(b.N), "7200-cpu-s")
					b.ReportMetric(float64(many.memory)/(1<<20), "MiB")
				})
			}
		})
	}
}

// importWeeks returns an archive with 72 runs for each week, in one experiment or in one for each week.
func importWeeks(b *testing.B, program string, weeks int, weekly bool) (file string) {
	const header = "store,store_version,nodes,threads,workload,op,ops,throughput,p50_ns,p99_ns,started_at,guarantees\n"
	dir := b.TempDir()
	file = filepath.Join(dir, "a.db")
	rng := rand.New(rand.NewPCG(1, 1))
	var rows strings.Builder
	for week := range weeks {
		writeWeek(&rows, rng, week)
		if weekly || week == weeks-1 {
			csv := filepath.Join(dir, "results.csv")
			if err := os.WriteFile(csv, []byte(header+rows.String()), 0o600); err != nil {
				b.Fatal(err)
			}
			execute(b, program, "import", csv, "--archive", file)
			rows.Reset()
		}
	}
	return file
}

// writeWeek writes four repeats of 18 setups. An upgrade in week 5 makes etcd faster with 64 threads.
func writeWeek(w io.Writer, rng *rand.Rand, week int) {
	const guarantees = `"{""durability"":""fsync"",""held_by"":""majority"",""reads"":""linearizable""}"`
	for run := range 72 {
		store := []string{"etcd", "zookeeper"}[run%2]
		nodes := []int{1, 3, 5}[run/2%3]
		threads := []int{1, 16, 64}[run/6%3]
		started := time.Date(2024, 1, 1+7*week, 10, run/18, 0, 0, time.UTC)
		version := "3.9.2"
		level := float64(700+60*threads) / float64(1+nodes)
		switch {
		case store != "etcd":
			level *= 1.2
		case week < 5:
			version = "3.5.17"
		default:
			version = "3.6.4"
			if threads == 64 {
				level *= 1.45
			}
		}
		for i, op := range []string{"put", "get"} {
			rate := level * float64(3+6*i) * (1 + 0.02*rng.NormFloat64())
			latency := 1e9 * float64(threads) / rate
			fmt.Fprintf(w, "%s,%s,%d,%d,kv,%s,6000,%.0f,%.0f,%.0f,%s,%s\n",
				store, version, nodes, threads, op, rate, 0.9*latency, 3*latency, started.Format(time.RFC3339), guarantees)
		}
	}
}

// pageCost sums the CPU time of a page and of its command.
type pageCost struct {
	page, plot time.Duration
	memory     int64
}

func (c *pageCost) measure(b *testing.B, program, file, path string) {
	page, server := servePage(b, program, file, path)
	c.page += server.UserTime() + server.SystemTime()
	c.memory = max(c.memory, clitest.MaxRSS(server))
	arguments := regexp.MustCompile(`benchctl (plot [^<]*)`).FindStringSubmatch(page)
	if arguments == nil {
		b.Fatalf("%s shows no command:\n%.2000s", path, page)
	}
	plot := exec.Command("sh", "-c", `exec "$0" `+html.UnescapeString(arguments[1]), program)
	plot.Dir = b.TempDir()
	out, err := plot.CombinedOutput()
	if err != nil {
		b.Fatalf("%s: %v\n%s", plot, err, out)
	}
	c.plot += plot.ProcessState.UserTime() + plot.ProcessState.SystemTime()
}

// servePage starts a server, gets one page, and stops the server.
func servePage(b *testing.B, program, file, path string) (page string, ended *os.ProcessState) {
	server := exec.CommandContext(b.Context(), program, "serve", "--listen", "127.0.0.1:0", "--archive", file)
	output, err := server.StdoutPipe()
	if err != nil {
		b.Fatal(err)
	}
	server.Stderr = server.Stdout
	if err := server.Start(); err != nil {
		b.Fatal(err)
	}
	var address string
	for lines := bufio.NewScanner(output); address == "" && lines.Scan(); {
		address = regexp.MustCompile(`http://127\S*/`).FindString(lines.Text())
	}
	response, err := http.Get(address + path)
	if err != nil {
		b.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		b.Fatalf("%s: %s, %v", path, response.Status, err)
	}
	if err := server.Process.Signal(os.Interrupt); err != nil {
		b.Fatal(err)
	}
	_ = server.Wait() // the exit code after a signal does not matter
	return string(body), server.ProcessState
}
