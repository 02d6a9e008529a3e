package compose

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// screenAt80 returns the short answer, and its first paragraph as one line.
func screenAt80(t *testing.T, c *concluded.Comparison) (screen, opening string) {
	t.Helper()
	out := &fixedWidth{columns: 80}
	testenv.Must(t, Printer{More: "--notes"}.Print(out, c))
	opening, _, _ = strings.Cut(out.String(), "\n\n")
	return out.String(), strings.Join(strings.Fields(opening), " ")
}

func TestLawAComparisonBeginsWithItsVerdictAndFitsOneScreen(t *testing.T) {
	t.Parallel()
	const maxLines = 48 // as on the shortest terminal that benchctl fits an answer to
	all, err := workloads.All()
	testenv.Must(t, err)
	for seed, d := range all {
		t.Run(d.Name, func(t *testing.T) {
			for _, repeats := range []int{1, 6} {
				shape := comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: repeats}
				c := comparisontest.Compare(t, comparisontest.ShippedRecords(t, d, shape, seed))
				screen, opening := screenAt80(t, c)
				section := Printer{More: "--notes"}.NewBuilder(c, nil).build().Sections[0]
				if len(section.Finding) == 0 || !strings.HasPrefix(opening, strings.Join(strings.Fields(section.Finding[0]), " ")) {
					t.Errorf("%d repeats: the answer does not begin with a verdict:\n%s", repeats, screen)
				}
				if strings.Count(screen, "\n") > maxLines {
					t.Errorf("%d repeats: the answer has more than %d lines:\n%s", repeats, maxLines, screen)
				}
			}
		})
	}
}

func TestTheVerdictOnEachKindOfComparison(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 1))
	noisy := func(r *comparisontest.Record) { r.Throughput = 1000 * (1 + random.Float64()) }
	asVersions := func(r *comparisontest.Record) { r.Store = "etcd/" + r.Store[:1] }
	for _, c := range []struct {
		name, workload string
		repeats        int
		change         func(*comparisontest.Record)
		begins, has    string
	}{
		{"a lead", "lock", 6, nil, "etcd is 2.0", ""},
		{"a lead after a fault", "leader-kill", 6, nil, "The outage after killing the leader is", "etcd resumes writes 2.0"},
		{"a quick look", "lock", 1, nil, "The lead in throughput is not judged, because there are too few runs. As measured, etcd is 2.0", ""},
		{"noise", "sequence", 6, noisy, "The lead in throughput is inconclusive", "CI"},
		{"two builds", "lock", 6, asVersions, "etcd/e is 2.0", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			shape := comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: c.repeats}
			records := comparisontest.ShippedRecords(t, shipped(t, c.workload), shape, 1)
			for i := 0; c.change != nil && i < len(records); i++ {
				c.change(&records[i])
			}
			screen, opening := screenAt80(t, comparisontest.Compare(t, records))
			if !strings.HasPrefix(opening, c.begins) || !strings.Contains(opening, c.has) || strings.Count(screen, "too few runs") > 1 {
				t.Errorf("want an answer that begins with %q and has %q, got:\n%s", c.begins, c.has, screen)
			}
		})
	}
}

func TestAMissedRateIsStatedWithTheVerdict(t *testing.T) {
	t.Parallel()
	const phases = "phases: [{name: busy, mix: {set: 1}, rate: 200, for: 1s}]"
	d, err := workload.Parse("w", []byte("{name: w, version: 1, keys: {space: shared, count: 1}, values: {size: 8}, "+phases+"}"))
	testenv.Must(t, err)
	for _, c := range []struct {
		name                string
		achieved, unstarted float64
		want                string
	}{
		{"kept", 200, 0, ""},
		{"below it by chance", 191, 0, ""},
		{"a few last arrivals", 199, 0.005, ""},
		{"operations left waiting", 192, 0.04, "192 of 200 requests/s on ZooKeeper"},
		{"far below it", 110, 0, "110 of 200 requests/s on ZooKeeper"},
	} {
		t.Run(c.name, func(t *testing.T) {
			compared := twoStores(t, d, func(r *comparisontest.Record) {
				if r.Store != "zookeeper" || r.Repeat != 3 {
					return
				}
				r.Throughput = c.achieved
				if c.unstarted > 0 {
					w := warning.RateNotReached.New(warning.Phase("busy"), warning.Fraction(c.unstarted))
					r.Warnings = []string{w.Text}
					r.WarningDetails = []record.Warning{w}
				}
			})
			_, opening := screenAt80(t, compared)
			for _, text := range []string{opening, compared.Workloads[0].Summarize().Text()} {
				if strings.Contains(text, "missed its rate") != (c.want != "") || !strings.Contains(text, c.want) {
					t.Errorf("got %q, want %q", text, c.want)
				}
			}
		})
	}
}

func TestManyFailuresAreStatedWithTheVerdict(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"create-latency", "leader-kill"} {
		for _, repeats := range []int{1, 6} {
			for _, failed := range []int64{0, 5000} { // besides 20,000 that succeeded
				shape := comparisontest.Shape{Stores: []string{"etcd", "zookeeper"}, Repeats: repeats}
				records := comparisontest.ShippedRecords(t, shipped(t, name), shape, 1)
				for i := range records {
					if records[i].Store == "zookeeper" {
						records[i].Errors = failed
					}
				}
				_, opening := screenAt80(t, comparisontest.Compare(t, records))
				isStated := strings.Contains(opening, "20.0 % of") && strings.Contains(opening, "failed on ZooKeeper")
				if isStated != (failed > 0) {
					t.Errorf("%s, %d repeats, %d failures: %s", name, repeats, failed, opening)
				}
			}
		}
	}
}

func TestLawManyFailuresGetNoLeadInLatencyOverFewer(t *testing.T) {
	t.Parallel()
	const total = 20000
	counts := []int64{0, total / 100, total/100 + 1, total / 10, total * 49 / 100}
	d := shipped(t, "create-latency")
	for _, ahead := range []string{"etcd", "zookeeper"} {
		for _, own := range counts {
			for _, others := range counts {
				compared := twoStores(t, d, func(r *comparisontest.Record) {
					r.Errors = others
					if r.Store == ahead {
						r.Errors = own
						r.P50 = 100*time.Microsecond + r.P50/100
					}
					r.Ops = total - r.Errors
				})
				isWithheld := own > total/100 && own > others
				summary := compared.Workloads[0].Summarize()
				asJSON, err := json.Marshal(jsondoc.NewSummary(summary).Ranking[0])
				testenv.Must(t, err)
				lead := leadsOf(Printer{More: "--notes"}.NewBuilder(compared, nil).build().Sections[0])["create p50"]
				_, opening := screenAt80(t, compared)
				for _, text := range []string{lead, opening, summary.Headline, string(asJSON)} {
					claim, _, _ := strings.Cut(strings.ReplaceAll(text, ". But ", ", but "), ", but ") // another metric may still have a ratio
					if strings.Contains(claim, string(finding.ManyFailed)) != isWithheld || isWithheld && strings.Contains(claim, "×") {
						t.Errorf("%s is ahead with %d failures against %d: %s", ahead, own, others, text)
					}
				}
				if summary.Findings.NamesLeader() == isWithheld {
					t.Errorf("%s is ahead with %d failures against %d: %s", ahead, own, others, summary.Headline)
				}
			}
		}
	}
}
