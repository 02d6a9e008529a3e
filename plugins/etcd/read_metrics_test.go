package etcd

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

const publishedSize = "etcd_mvcc_db_total_size_in_bytes 20480\netcd_mvcc_db_total_size_in_use_in_bytes 16384\n"

func TestQuotaInMetrics(t *testing.T) {
	for _, c := range []struct {
		name, page string
		limit      int64 // 0: unknown; -1: unlimited
	}{
		{"integer", quotaMetric + " 30000000\n", 30_000_000},
		{"exponent", "# TYPE " + quotaMetric + " gauge\n" + quotaMetric + " 2.147483648e+09\n", 2 << 30},
		{"labels and timestamp", quotaMetric + `{job="a b",instance="c"} 3e+07 1700000000000` + "\r\n", 30_000_000},
		{"disabled", quotaMetric + " -1\n", -1},
		{"beyond int64", quotaMetric + " 9.223372036854776e+18\n", 1 << 62},
		{"absent", "", 0},
		{"zero", quotaMetric + " 0\n", 0},
		{"not a number", quotaMetric + " NaN\n", 0},
		{"infinite", quotaMetric + " +Inf\n", 0},
		{"truncated", quotaMetric + " 300", 0},
		{"longer name", quotaMetric + "_total 5\n", 0},
		{"several servers", quotaMetric + `{instance="a"} 5` + "\n" + quotaMetric + `{instance="b"} 6` + "\n", 0},
	} {
		t.Run(c.name, func(t *testing.T) {
			got, err := metrics(publishedSize + c.page).space()
			if err != nil || got.Used != 20480 || got.Limit != max(0, c.limit) || got.Unlimited != (c.limit < 0) || (got.Unknown != "") != (c.limit == 0) {
				t.Errorf("%+v, %v", got, err)
			}
		})
	}
}

func TestUnknownUsageIsAnError(t *testing.T) {
	for name, handler := range map[string]http.HandlerFunc{
		"not found":        http.NotFound,
		"HTML":             func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("<html>\n<h1>Welcome</h1>\n</html>\n")) },
		"another exporter": func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("node_load1 0.5\n")) },
		"only the quota":   func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte(quotaMetric + " 5\n")) },
		"redirect": func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/metrics" {
				http.Redirect(w, r, "/other", http.StatusFound)
			}
			w.Write([]byte("\n" + publishedSize))
		},
	} {
		t.Run(name, func(t *testing.T) {
			web := httptest.NewServer(handler)
			defer web.Close()
			var space driver.Space
			page, err := new(store).metrics(t.Context(), web.URL)
			if err == nil {
				space, err = page.space()
			}
			if err == nil {
				t.Errorf("%+v", space)
			}
		})
	}
}

func TestUnknownQuotaRanksBetweenKnownOnes(t *testing.T) {
	ranked := []driver.Space{{Used: 29 << 20, Limit: 30 << 20}, {Used: 29 << 20, Unknown: "no metrics"}, {Limit: 2 << 30}, {Unlimited: true}}
	for i := range ranked[1:] {
		if free(ranked[i]) >= free(ranked[i+1]) {
			t.Errorf("%+v does not rank before %+v", ranked[i], ranked[i+1])
		}
	}
}

func FuzzMetrics(f *testing.F) {
	f.Add(publishedSize + quotaMetric + " 3e+07\netcd_server_version{server_version=\"3.4.23\"} 1\n")
	f.Fuzz(func(t *testing.T, page string) {
		_, _ = metrics(page).version()
		if s, err := metrics(page).space(); err == nil && (s.Used <= 0 || s.Limit <= 0 && !s.Unlimited && s.Unknown == "") {
			t.Errorf("%+v", s)
		}
	})
}
