package answers_test

import (
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
)

// sqlResult is one result of an archive, as a query of the view results computes it.
type sqlResult struct {
	Store, Op               string
	Nodes, Threads          int
	Throughput, P99, Median float64
}

func sqlResults(t *testing.T, archive, where string) (all []sqlResult) {
	t.Helper()
	testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, archive, "sql", "--json", `select store, op, nodes, threads, median(throughput) as median,
		average(throughput, geometric) as throughput, average(p99_ns, geometric) as p99 from results where `+where+` group by series`), &all))
	if len(all) == 0 {
		t.Fatalf("no results where %s", where)
	}
	return all
}

func TestLawSQLAndJSONAgreeOnEveryResult(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for name, c := range map[string]struct {
		archive, change string
		geometric       bool
	}{
		"paired, with a budget": {"archives/compare-stores-2.db.gz", "", true},
		"only paired":           {"archives/compare-stores-2.db.gz", withoutBudget, true},
		"only a budget":         {"archives/compare-stores-2.db.gz", withoutPairing, true},
		"neither":               {"archives/compare-stores-2.db.gz", withoutBudget + withoutPairing, false},
	} {
		t.Run(name, func(t *testing.T) {
			archive := clitest.UnpackArchive(t, c.archive)
			db, err := sql.Open("sqlite3", archive)
			testenv.Must(t, err)
			_, err = db.Exec(c.change + "select 1")
			testenv.Must(t, errors.Join(err, db.Close()))
			type estimate struct {
				Value     float64
				Geometric bool
			}
			var report struct {
				Workloads []struct {
					Series []struct {
						Name       string
						Operations []struct {
							Op         string
							Throughput estimate
							Latency    struct {
								P99 estimate `json:"p99_ns"`
							}
						}
					}
				}
			}
			testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, archive, "report", "--json"), &report))
			values := map[string][2]estimate{}
			for _, s := range report.Workloads[0].Series {
				for _, o := range s.Operations {
					values[s.Name+" "+o.Op] = [2]estimate{o.Throughput, o.Latency.P99}
				}
			}
			for _, r := range sqlResults(t, archive, "true") {
				got := values[fmt.Sprintf("%s, %s, %s %s", r.Store, format.Count(r.Nodes, "node"), format.Count(r.Threads, "thread"), r.Op)]
				for i, want := range []float64{r.Throughput, r.P99} {
					if math.Abs(got[i].Value/want-1) > 1e-9 || got[i].Geometric != c.geometric {
						t.Errorf("SQL has %+v, and JSON %+v", r, got)
					}
				}
			}
		})
	}
}

const (
	withoutBudget  = "update experiments set plan = json_remove(plan, '$.budget_ns');"
	withoutPairing = "update runs set setup = json_remove(setup, '$.paired');"
)

func TestLawOneResultHasOneValueInEveryView(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	archive := clitest.UnpackArchive(t, "archives/compare-stores-2.db.gz")
	dir := t.TempDir()
	clitest.ArchiveOutput(t, archive, "report", "-o", dir)
	views := map[string]string{
		"screen":  clitest.ScreenOf(t, archive, "report", "last"),
		"notes":   string(clitest.ArchiveOutput(t, archive, "report", "--notes")),
		"compare": string(clitest.ArchiveOutput(t, archive, "compare", "--by", "store")),
		"history": string(clitest.ArchiveOutput(t, archive, "history")),
	}
	response, err := http.Get(strings.TrimSuffix(clitest.Served(t, archive), "/") + "/files/report.html?select=experiment:1")
	testenv.Must(t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	testenv.Must(t, err)
	views["web UI"] = string(body)
	for _, name := range []string{"index.html", "report.md", "slides/stores.svg", "slides/replication.svg", "slides/threads.svg", "slides/latency.svg"} {
		content, err := os.ReadFile(filepath.Join(dir, name))
		testenv.Must(t, err)
		views[name] = string(content)
	}
	results := sqlResults(t, archive, "true")
	legitimate := map[string]bool{}
	for _, r := range results {
		legitimate[format.Number(r.Throughput)] = true
	}
	for name, text := range views {
		// The ends of an interval may equal any number.
		text = regexp.MustCompile(`\([^()]* to [^()]*\)|\[[\d,]+, [\d,]+\]`).ReplaceAllString(text, "")
		for _, r := range results {
			median := format.Number(r.Median)
			if r.Median >= 1000 && !legitimate[median] && regexp.MustCompile(`[ >]`+median+`[ </]`).MatchString(text) {
				t.Errorf("%s has the median of %+v", name, r)
			}
			want := format.Number(r.Throughput)
			if name == "slides/latency.svg" {
				want = metric.Nanoseconds.Format(r.P99)
			}
			if name == "report.md" {
				want = format.Number(format.ThreeDigits(r.Throughput))
			}
			main := r.Nodes == 3 && r.Threads == 64
			isBrief := name == "report.md" || strings.HasPrefix(name, "slides/")
			if (main || !isBrief) && !strings.Contains(text, want) {
				t.Errorf("%s lacks %s, the value of %+v", name, want, r)
			}
		}
	}
}
