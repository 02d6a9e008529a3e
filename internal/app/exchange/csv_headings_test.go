package exchange

import (
	"fmt"
	"testing"
)

func TestParse(t *testing.T) {
	for want, titles := range map[string][]string{
		"p99_ns 1e+06":     {"p99_ms", "P99 (ms)", "p99_latency_ms", "99% Line [msec]", "Latency 99th (milliseconds)", "p99.0 ms"},
		"p99_ns 1000":      {"99thPercentileLatency(us)", "p99 (µs)"},
		"p99_ns 0":         {"99%", "99th", "p99"},
		"p999_ns 1e+09":    {"p99.9 (s)", "p99_9_sec", "99,9% (s)", "p999_seconds"},
		"mean_ns 1e+06":    {"AVG-LATENCY-MS", "Average Response Time (ms)"},
		"unstored 0":       {"p9.9_ms", "p99.99", "75%", "min_latency_ms"},
		"throughput 1":     {"rps", "Requests/sec", "req_s", "ops_per_sec", "Throughput(ops/sec)", "Requests per second"},
		"throughput 1000":  {"kops/s", "Throughput (k)", "throughput_kops", "ops/ms"},
		"throughput 0":     {"Throughput (MB/s)", "AVG-THROUGHPUT"},
		"ops 0":            {"Requests", "# Samples"},
		" 0":               {"target_rps", "Failures/s", "max_clients", "get_p99_ms", "Latency (ms)", "p99 (reads)", "99"},
		"service_p50_ns 1": {"service median (ns)"},
		"seconds 0.001":    {"RunTime(ms)"},
		"error_rate 0":     {"Error %", "errors (%)"},
		"store_version 0":  {"Version"},
		"throughput 1e+06": {"Mops/s", "Throughput (M)"},
		"max_ns 6e+10":     {"max (min)"},
		"threads 0":        {"Clients", "User Count"},
		"p50_ns 1e+06":     {"median_ms"},
		"started_at 0":     {"Date"},
	} {
		for _, title := range titles {
			m := parseHeading(title)
			scale, _ := unitScale(m.Column, m.Unit) // 0 without a suitable unit
			if got := fmt.Sprint(m.Column, " ", scale); got != want {
				t.Errorf("%s: got %s, want %s", title, got, want)
			}
		}
	}
}
