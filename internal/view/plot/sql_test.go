package plot

import (
	"compress/gzip"
	"io"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// runsWithGaps omits a store's larger cluster, one setup of another store, and some single runs.
const runsWithGaps = `with kept as (
	select *, coalesce(setup ->> '$.disk', setup ->> '$.fsync') as emulated from runs
	where not (store = 'etcd' and nodes = 3) and not (store = 'zookeeper' and nodes = 1 and threads = 1) and id % 17 > 0) `

// sqlOracle computes the value that a chart's labels promise, from the archive alone.
type sqlOracle struct {
	*testing.T
	archive  *archive.Archive
	selected string // the SQL condition for the charted runs
}

func (o sqlOracle) must(err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

// openArchive opens a copy of a committed archive.
func openArchive(t *testing.T, name string) sqlOracle {
	t.Helper()
	o := sqlOracle{T: t}
	original, err := os.Open(testenv.Fixture(name))
	o.must(err)
	defer original.Close()
	var unpacked io.Reader = original
	if strings.HasSuffix(name, ".gz") {
		unpacked, err = gzip.NewReader(original)
		o.must(err)
	}
	content, err := io.ReadAll(unpacked)
	o.must(err)
	file := filepath.Join(t.TempDir(), "archive.db")
	o.must(os.WriteFile(file, content, 0o600))
	o.archive, err = archive.Open(t.Context(), file)
	o.must(err)
	t.Cleanup(func() { o.must(o.archive.Close()) })
	return o
}

func (o sqlOracle) column(query string, args ...any) (values []float64) {
	rows, err := o.archive.Query(o.Context(), runsWithGaps+query, args...)
	o.must(err)
	defer rows.Close()
	for rows.Next() {
		var value float64
		o.must(rows.Scan(&value))
		values = append(values, value)
	}
	o.must(rows.Err())
	return values
}

// draw charts the selected runs of a table.
func (o sqlOracle) draw(name, table string) chart.Figure { return o.drawWith(name, table, Options{}) }

func (o sqlOracle) drawWith(name, table string, options Options) chart.Figure {
	var ids []int64
	for _, id := range o.column("select id from " + table + " where " + o.selected) {
		ids = append(ids, int64(id))
	}
	all, err := selection.Parse("state:complete")
	o.must(err)
	kind, _ := Find(name)
	c, err := concluded.OfRead(reader.Runs(o.Context(), o.archive, ids, all, NeedsOf(kind)))
	o.must(err)
	o.must(kind.Read(o.Context(), o.archive, c.Workloads[0]))
	f, err := kind.Make(c.Workloads[0], options)
	o.must(err)
	if len(f.Panels) == 0 {
		o.Fatal("the chart has no panels")
	}
	return f
}

// firstIn returns the first group of the first match of a pattern, or "".
func firstIn(labels, pattern string) string {
	if match := regexp.MustCompile(pattern).FindStringSubmatch(labels); match != nil {
		return match[1]
	}
	return ""
}

const storePattern = `(etcd|zookeeper|raftembed|nats|redis|ledger|journal|diary)`

// runs returns each run's value in the setup that the labels name first, in ascending order.
func (o sqlOracle) runs(labels string, average func([]float64) float64) []float64 {
	labels = strings.Replace(strings.ToLower(labels), "create, set and delete", "", 1)
	column := "throughput"
	if percentile := firstIn(labels, `\b(p50|p90|p99)\b`); percentile != "" {
		column = percentile + "_ns"
	} else if strings.Contains(labels, "per thread") || strings.Contains(labels, "and thread") {
		column = "throughput_per_thread"
	}
	emulated := "0s"
	if ms := firstIn(labels, `([1-9]) ?ms`); ms != "" {
		emulated = ms + "ms"
	}
	rounds := ""
	fixed := firstIn(labels, `same (nodes|threads)`) // a line has only the rounds that measured all of its points
	if fixed != "" {
		line := " from kept k where k.store = kept.store and k.emulated = kept.emulated and k." + fixed + " = kept." + fixed
		rounds = " and (select count(*)" + line + " and k.repeat = kept.repeat) = (select count(distinct k.nodes || ' ' || k.threads)" + line + ")"
	}
	of := func(op string) []float64 {
		return o.column("select " + column + " from kept join summaries on run_id = id where not warmup and op = '" + op + "' and emulated = '" + emulated +
			"' and store = '" + firstIn(strings.ToLower(labels), storePattern) + "' and nodes = " + firstIn(labels, `(\d+) node`) + " and threads = " + firstIn(labels, `(\d+) thread`) + rounds + " order by id")
	}
	if op := firstIn(labels, `\b(create|set|delete)\b`); op != "" {
		return slices.Sorted(slices.Values(of(op)))
	}
	operations := [][]float64{of("create"), of("set"), of("delete")}
	if strings.HasSuffix(column, "_ns") {
		slowest := slices.MaxFunc(operations, func(a, b []float64) int { return int(average(a) - average(b)) })
		return slices.Sorted(slices.Values(slowest))
	}
	var means []float64
	for i := range operations[0] {
		means = append(means, math.Cbrt(operations[0][i]*operations[1][i]*operations[2][i]))
	}
	return slices.Sorted(slices.Values(means))
}

func middleOf(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}

func geometricMeanOf(values []float64) float64 {
	if len(values) == 0 {
		return math.NaN()
	}
	mean := 1.0
	for _, value := range values {
		mean *= math.Pow(value, 1/float64(len(values)))
	}
	return mean
}

// averageIn returns the average that a figure claims to show.
func averageIn(f chart.Figure) func([]float64) float64 {
	if strings.Contains(strings.ToLower(f.Subtitle+methodOf(f)), "geometric mean") {
		return geometricMeanOf
	}
	return middleOf
}

// expect checks an average. A ratio must lie within the ratios of the runs that its labels name.
func (o sqlOracle) expect(f chart.Figure, labels string, got float64) {
	average := averageIn(f)
	sides := regexp.MustCompile(`lead of (\w+) over (\w+)`).FindStringSubmatch(labels)
	if sides == nil {
		if want := average(o.runs(labels, average)); math.IsNaN(want) || math.Abs(got/want-1) > 1e-4 {
			o.Errorf("%s: drawn %g, SQL gives %g", labels, got, want)
		}
		return
	}
	ahead, behind := o.runs(sides[1]+", "+labels, average), o.runs(sides[2]+", "+labels, average)
	if len(ahead) == 0 || len(behind) == 0 || got < ahead[0]/slices.Max(behind) || got > slices.Max(ahead)/behind[0] {
		o.Errorf("%s: drawn %g, SQL gives %g against %g", labels, got, ahead, behind)
	}
}

// drawnValues returns the numbers of a panel by their labels. `x` and `y` follow the names of positions.
func drawnValues(f chart.Figure, p chart.Panel, x, y string) map[string]float64 {
	drawn := map[string]float64{}
	place := func(i int) string {
		if p.Groups == nil {
			return strconv.Itoa(int(p.X.Places[i])) + x
		}
		return p.Groups[i] + x
	}
	switch m := p.Marks[0].(type) {
	case chart.Grid:
		for i, column := range m.Values {
			for j, value := range column {
				if !math.IsNaN(value) {
					drawn[joinWords(p.Title, place(i), p.Rows[j]+y)] = value
				}
			}
		}
	case chart.Points:
		for i, points := range m.Series {
			for _, point := range points {
				drawn[joinWords(f.Series[i].Name(), p.Title, point.Label+x, p.YLabel)] = point.Y
				drawn[joinWords(f.Series[i].Name(), p.Title, point.Label+x)] = point.X
			}
		}
	case chart.Boxes:
		for i, boxes := range m.Boxes {
			for j, box := range boxes {
				if box.N > 0 {
					drawn[joinWords(f.Series[i].Name(), p.Title, place(j), p.YLabel)] = box.Median
				}
			}
		}
	default:
		for i, line := range valuesIn(p) {
			for j, e := range line {
				if e.N > 0 {
					drawn[joinWords(f.Series[i].Name(), p.Title, place(j), p.YLabel)] = e.Value
				}
			}
		}
	}
	return drawn
}

// alongLines names what the points of a line have in common, by kind.
var alongLines = map[string]string{"replication": "same threads", "threads": "same nodes", "sweep": "same nodes", "tradeoff": "same nodes"}

func TestSlidesAgreeWithSQL(t *testing.T) {
	testenv.Slow(t)
	o := openArchive(t, "archives/fsync-matrix.db.gz")
	o.selected = "true"
	for _, slide := range Slides() {
		f := o.drawWith(slide.Name, "kept", slide.Options)
		setup := firstIn(f.Subtitle, `^([^.]*(node|thread)s?)`)
		x := ""
		if slide.Topic == "threads" {
			x = " threads"
		}
		for _, p := range f.Panels {
			for labels, value := range drawnValues(f, p, x, "") {
				o.expect(f, joinWords(labels, setup, alongLines[slide.Name]), value)
			}
		}
	}
}

func TestChartsAgreeWithSQL(t *testing.T) {
	testenv.Slow(t)
	const all, native = "true", "emulated = '0s'"
	readme := openArchive(t, "archives/fsync-matrix.db.gz")
	covered := map[string]bool{}
	for _, c := range []struct{ kind, runs, x, y string }{
		{"answers", native, "", ""},
		{"boxplot", native, "", ""},
		{"grid", all, "", " threads"},
		{"hardware", all, "", ""},
		{"latency", all, " threads", ""},
		{"replication", all, "", ""},
		{"sweep", native, " threads", ""},
		{"threads", all, " threads", ""},
		{"throughput", native, "", ""},
		{"tradeoff", native, " threads", ""},
		{"verdict", all, "", ""},
	} {
		covered[c.kind] = true
		t.Run(c.kind, func(t *testing.T) {
			o := sqlOracle{t, readme.archive, c.runs}
			f := o.draw(c.kind, "kept")
			setup := ""
			if c.kind == "hardware" {
				setup = firstIn(f.Subtitle, `(\d+ nodes?, \d+ threads?)`)
			}
			for _, p := range f.Panels {
				drawn := drawnValues(f, p, c.x, c.y)
				if len(drawn) == 0 {
					t.Errorf("the panel %q, %q is empty", p.Title, p.YLabel)
				}
				for labels, value := range drawn {
					o.expect(f, joinWords(labels, setup, alongLines[c.kind]), value)
				}
			}
		})
	}
	for _, c := range releasedRuns {
		released := openArchive(t, "compat/"+c.release+"/archive.db")
		for _, kind := range c.kinds {
			covered[kind] = true
			t.Run(kind+" of "+c.name, func(t *testing.T) {
				o := sqlOracle{t, released.archive, c.runs}
				detailChecks[kind](o, o.draw(kind, "runs"))
			})
		}
	}
	sized := openArchive(t, sizingArchive)
	for kind, f := range sizingFigures(sized) {
		covered[kind] = true
		t.Run(kind, func(t *testing.T) { sqlOracle{T: t, archive: sized.archive}.checkSizing(kind, f) })
	}
	for _, kind := range Names() {
		if !covered[kind] {
			t.Errorf("no case compares the %s chart with SQL", kind)
		}
	}
}
