package plot

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/view/chart"
)

// releasedRuns selects runs with samples, faults or a history, which the manual's archive lacks.
var releasedRuns = []struct {
	name, release, runs string
	kinds               []string
}{
	{"a matrix with gaps", "2021348d", "experiment = 1 and id % 7 > 0 and not (store = 'redis' and setup ->> '$.fsync' is '3ms')", []string{"cdf", "fairness", "heatmap"}},
	{"several phases", "2ea75c2", "experiment = 2", []string{"cdf", "fairness", "heatmap"}},
	{"a killed leader", "2ea75c2", "id = 7", []string{"cdf", "cost", "fairness", "heatmap", "outage", "recovery", "stability", "timeline"}},
	{"maintenance", "fe603a43", "experiment = 3", []string{"cost", "outage", "recovery"}},
	{"nights with gaps", "2021348d", "experiment = 4 and id not in (22, 38)", []string{"history"}},
}

var detailChecks = map[string]func(sqlOracle, chart.Figure){
	"cdf":       sqlOracle.checkCDF,
	"cost":      sqlOracle.checkCost,
	"fairness":  sqlOracle.checkFairness,
	"heatmap":   sqlOracle.checkHeatmap,
	"history":   sqlOracle.checkHistory,
	"outage":    sqlOracle.checkOutage,
	"recovery":  sqlOracle.checkRecovery,
	"stability": sqlOracle.checkStability,
	"timeline":  sqlOracle.checkTimeline,
}

// Relative tolerances.
const (
	floatError  = 1e-9
	hdrError    = 0.001     // of the histograms in summaries
	bucketError = 1.0 / 128 // of stats.Histogram
)

const (
	sampleEnd     = "start_ns + latency_ns"
	sampleLatency = sampleEnd + " - intended_ns"
	// measuredSamples takes a run's id as its first argument.
	measuredSamples = " from samples where run_id = ?1 and status = 'ok' and phase in (select name from phases where run_id = ?1 and not warmup)"
)

// named returns a query for the selected runs that a label names.
func (o sqlOracle) named(label string) string {
	return fmt.Sprintf("(select id from runs where %s and '%s' in ('', store) and '%s' in ('', coalesce(setup ->> '$.fsync', '0s')))",
		o.selected, firstIn(strings.ToLower(label), storePattern), firstIn(label, `fsync (\w+)`))
}

// perRun executes a query for each run that a label names, with the run's id as the first argument.
func (o sqlOracle) perRun(label, query string, args ...any) (results [][]float64) {
	for _, id := range o.column("select id from " + o.named(label)) {
		results = append(results, o.column(query, append([]any{int64(id)}, args...)...))
	}
	return results
}

// agree compares two numbers. NaN stands for a missing value.
func (o sqlOracle) agree(label string, got, want, tolerance float64) {
	o.Helper()
	if math.IsNaN(got) != math.IsNaN(want) || math.Abs(got-want) > tolerance*want {
		o.Errorf("%s: drawn %g, SQL gives %g", label, got, want)
	}
}

// printedNumber is a number in a text, and the most that rounding can have changed it.
type printedNumber struct{ value, rounding float64 }

func (n printedNumber) matches(want float64) bool {
	return math.Abs(n.value-want) <= n.rounding+hdrError*want
}

var numberWithUnit = regexp.MustCompile(`(\d[\d,]*(?:\.(\d+))?)(×| %| µs| ms| s\b)`)

// numbersIn returns the factors, fractions and durations of a text.
func numbersIn(text string) (numbers []printedNumber) {
	for _, match := range numberWithUnit.FindAllStringSubmatch(text, -1) {
		unit := map[string]float64{"×": 1, " %": 0.01, " µs": 1e3, " ms": 1e6, " s": 1e9}[match[3]]
		value, _ := strconv.ParseFloat(strings.ReplaceAll(match[1], ",", ""), 64) // the pattern admits only numbers
		numbers = append(numbers, printedNumber{value * unit, unit * math.Pow10(-len(match[2])) / 2})
	}
	return numbers
}

func (o sqlOracle) states(text string, want ...float64) {
	o.Helper()
	if !slices.EqualFunc(numbersIn(text), want, printedNumber.matches) {
		o.Errorf("%q: SQL gives %g", text, want)
	}
}

// statesRange checks a title against the extremes of some values. Invalid results get no numbers.
func (o sqlOracle) statesRange(f chart.Figure, values []float64) {
	o.Helper()
	values = slices.DeleteFunc(values, math.IsNaN)
	switch {
	case strings.Contains(strings.Join(f.Warnings, " "), "Invalid result"):
		o.states(f.Title)
	case len(numbersIn(f.Title)) == 1:
		o.states(f.Title, slices.Min(values))
		o.states(f.Title, slices.Max(values))
	default:
		o.states(f.Title, slices.Min(values), slices.Max(values))
	}
}

// medianQuantile returns the median of the runs' quantiles, or NaN if a run has too few values.
// Ranks are rounded as migrations/README.md specifies.
func medianQuantile(fraction float64, runs ...[]float64) float64 {
	return averageQuantile(middleOf, fraction, runs)
}

// averageQuantile is like medianQuantile, for any average.
func averageQuantile(average func([]float64) float64, fraction float64, runs [][]float64) float64 {
	var quantiles []float64
	for _, values := range runs {
		n := float64(len(values))
		if n*(1-fraction) < 1-floatError {
			return math.NaN()
		}
		slices.Sort(values)
		quantiles = append(quantiles, values[max(int(math.Round(fraction*n)), 1)-1])
	}
	return average(quantiles)
}

func marksOfType[M chart.Mark](p chart.Panel) (marks []M) {
	for _, mark := range p.Marks {
		if m, is := mark.(M); is {
			marks = append(marks, m)
		}
	}
	return marks
}

// checkValues compares the bars or points of a panel, gaps included, with the medians of `runs`.
// It returns those medians.
func (o sqlOracle) checkValues(f chart.Figure, p chart.Panel, runs func(series string, place int) []float64) (medians []float64) {
	for i, series := range f.Series {
		for place, e := range valuesIn(p)[i] {
			if e.N == 0 {
				e.Value = math.NaN()
			}
			want := middleOf(runs(series.Name(), place))
			o.agree(joinWords(series.Name(), p.Title, p.YLabel, strconv.Itoa(place)), e.Value, want, floatError)
			medians = append(medians, want)
		}
	}
	return medians
}

func (o sqlOracle) checkCDF(f chart.Figure) {
	for _, p := range f.Panels {
		op := firstIn(p.Title, `(\S+)$`)
		ops := cmp.Or(map[string]string{"writes": "'set', 'put', 'create'", "reads": "'get'"}[op], "'"+op+"'")
		for i, curve := range marksOfType[chart.Curves](p)[0].Series {
			name := joinWords(f.Series[i].Name(), p.YLabel, firstIn(f.Subtitle, `^([^.]*(node|thread)s?)`))
			runs := o.perRun(name, "select "+sampleLatency+measuredSamples+" and op in ("+ops+")")
			for _, point := range curve {
				quantile := 1 - math.Pow(10, -point.X)
				// A rank that ends in .5 may be rounded either way.
				const nudge = 1e-13
				want := averageQuantile(averageIn(f), quantile-nudge, runs)
				if point.Y > want*(1+hdrError) {
					want = averageQuantile(averageIn(f), quantile+nudge, runs)
				}
				o.agree(fmt.Sprintf("%s, %s, quantile %g", name, op, quantile), point.Y, want, hdrError)
			}
		}
	}
}

func (o sqlOracle) checkHeatmap(f chart.Figure) {
	elapsed := sampleEnd // a single run keeps the clock of its timeline
	if len(o.column("select id from "+o.named(""))) > 1 {
		elapsed += " - (select min(started_ns) from phases where run_id = ?1 and not warmup)"
	}
	bin := func(edges []float64, value float64) int {
		return slices.IndexFunc(edges, func(edge float64) bool { return edge > value }) - 1
	}
	for _, p := range f.Panels {
		drawn := marksOfType[chart.Cells](p)[0]
		ends := slices.Concat(o.perRun(p.Title, "select "+elapsed+measuredSamples+" order by thread, start_ns")...)
		took := slices.Concat(o.perRun(p.Title, "select "+sampleLatency+measuredSamples+" order by thread, start_ns")...)
		want := map[[2]int]float64{}
		for i := range ends {
			want[[2]int{bin(drawn.X, ends[i]), bin(drawn.Y, took[i])}]++
		}
		total := 0.0
		for x, column := range drawn.Counts {
			for y, count := range column {
				o.agree(fmt.Sprintf("%s, cell %d, %d", p.Title, x, y), count, want[[2]int{x, y}], 0)
				total += count
			}
		}
		o.agree(p.Title, total, float64(len(took)), 0)
	}
	o.states(f.Title)
}

func (o sqlOracle) checkFairness(f chart.Figure) {
	const threads = "(select threads from runs where id = ?1)"
	const ofOperation = measuredSamples + " and op = ?2"
	var shares []float64
	indexes := map[string][]float64{}
	for _, p := range f.Panels {
		op, _, _ := strings.Cut(p.YLabel, ",")
		for i, points := range marksOfType[chart.Points](p)[0].Series {
			name := f.Series[i].Name()
			index := o.perRun(name, "select total(n) * total(n) / total(n * n) / "+threads+" from (select count(*) as n"+ofOperation+" group by thread)", op)
			indexes[name] = append(indexes[name], middleOf(slices.Concat(index...)))
			last, err := strconv.ParseFloat(strings.TrimPrefix(p.X.Names[i], "0–"), 64)
			o.must(err)
			for _, point := range points {
				thread := int(point.X - p.X.Places[i] + last/2)
				where := fmt.Sprintf("%s, %s, thread %d", name, p.YLabel, thread)
				if strings.Contains(p.YLabel, "p99") {
					o.agree(where, point.Y, medianQuantile(0.99, o.perRun(name, "select "+sampleLatency+ofOperation+" and thread = ?3", op, thread)...), bucketError)
					continue
				}
				share := middleOf(slices.Concat(o.perRun(name, "select avg(thread = ?3) * "+threads+ofOperation, op, thread)...))
				o.agree(where, point.Y, share, floatError)
				shares = append(shares, share)
			}
		}
	}
	if !strings.HasSuffix(f.Title, "?") {
		o.statesRange(f, shares)
	}
	for name, values := range indexes {
		if want := fmt.Sprintf("%s %.3f", name, slices.Min(values)); !strings.Contains(strings.ToLower(strings.Join(f.Caption, " ")), strings.ToLower(want)) {
			o.Errorf("%q: SQL gives a Jain index of %s", f.Caption, want)
		}
	}
}

func (o sqlOracle) checkTimeline(f chart.Figure) {
	width, err := time.ParseDuration(firstIn(methodOf(f), `every (\d+) ms`) + "ms")
	o.must(err)
	for _, p := range f.Panels {
		for _, curves := range marksOfType[chart.Curves](p) {
			quantity := p.YLabel
			for i, curve := range curves.Series {
				for _, point := range curve {
					if math.IsNaN(point.Y) { // a break in the line
						continue
					}
					at := time.Duration(point.X)
					want, tolerance := o.timelineValue(quantity, f.Series[i].Name(), at, width)
					o.agree(joinWords(f.Series[i].Name(), quantity, at.String()), point.Y, want, tolerance)
				}
			}
		}
	}
	o.states(f.Title, o.perRun("", "select outage_ns from faults where run_id = ?1")[0]...)
	failed := o.perRun("", "select count(*) from samples where run_id = ?1 and status <> 'ok'")[0][0]
	if !strings.Contains(f.Subtitle, fmt.Sprintf(" %g requests failed", failed)) {
		o.Errorf("%q: SQL gives %g", f.Subtitle, failed)
	}
}

// timelineValue returns the value of an operation or a process in the interval around a time.
func (o sqlOracle) timelineValue(quantity, series string, at, width time.Duration) (value, tolerance float64) {
	usage := map[string]string{"CPU cores": "cpu_seconds / seconds", "Memory, MiB": "rss_bytes / 1048576.0", "Disk writes, MiB/s": "written_bytes / 1048576.0 / seconds"}[quantity]
	if series == "offered" {
		return o.perRun("", "select offered_rate from phases where run_id = ?1 and not warmup")[0][0], floatError
	}
	if usage != "" {
		series = strings.Replace(series, "load generator", "client", 1)
		return middleOf(o.perRun("", "select "+usage+" from node_seconds where run_id = ? and node = ? and second = ?", series, int(at.Seconds()))[0]), floatError
	}
	const phase = " from phases where run_id = ?1 and ?2 between started_ns and ended_ns"
	from := int64(at.Truncate(width))
	to := from + int64(width)
	took := o.perRun("", "select "+sampleLatency+" from samples where run_id = ?1 and phase = (select name"+phase+") and "+sampleEnd+" between ?3 and ?4 - 1 and (status <> 'ok') = ?5",
		int64(at), from, to, series == "failed")[0]
	switch series {
	case "median":
		return medianQuantile(0.5, took), bucketError
	case "p99":
		if len(took) < 100 {
			return slices.Max(took), bucketError
		}
		return medianQuantile(0.99, took), bucketError
	}
	seconds := o.perRun("", "select (min(ended_ns, ?4) - max(started_ns, ?3)) / 1e9"+phase, int64(at), from, to)[0][0]
	return float64(len(took)) / seconds, floatError
}

func (o sqlOracle) checkCost(f chart.Figure) {
	const wholeSeconds = " join phases p using (run_id) where run_id = ?1 and p.name = ?2 and second * 1e9 >= started_ns and (second + 1) * 1e9 <= ended_ns"
	const perOperation = " / (select total(ops) from thread_seconds" + wholeSeconds + ")"
	for _, p := range f.Panels {
		ofNode := map[string]string{
			"CPU time per operation":      "1e9 * sum(cpu_seconds)" + perOperation,
			"Bytes written per operation": "sum(written_bytes)" + perOperation,
			"Peak memory":                 "max(rss_bytes)",
		}[p.YLabel]
		query := "select sum(used) from (select " + ofNode + " as used from node_seconds" + wholeSeconds + " and node <> 'client' group by node) having count(used) > 0"
		o.checkValues(f, p, func(series string, place int) []float64 {
			phase, setup, _ := strings.Cut(p.Groups[place], ", ")
			runs := o.perRun(joinWords(series, setup), query, phase)
			values := slices.Concat(runs...)
			if len(values) < len(runs) { // a bar needs a value from every run
				return nil
			}
			return values
		})
	}
}

// faultValues returns the known values of a column for one kind of fault, in ascending order.
func (o sqlOracle) faultValues(series, fault, column string) []float64 {
	return o.column("select "+column+" as value from faults where value is not null and action || ':' || target = ? and run_id in "+o.named(series)+" order by 1", fault)
}

// recoveryTime is the later of the throughput's recovery and the end of the outage.
const recoveryTime = "max(recovered_ns, outage_ns, first_ack_ns * (outage_ns > max(2 * outage_before_ns, 50e6)))"

func (o sqlOracle) checkOutage(f chart.Figure) {
	columns := map[string]string{"outage": "outage_ns", "outage of the worst thread": "thread_outage_ns", "until throughput recovered": recoveryTime}
	for _, p := range f.Panels {
		o.checkValues(f, p, func(series string, place int) []float64 {
			return o.faultValues(series, p.Groups[place], columns[strings.ToLower(p.YLabel)])
		})
	}
	o.statesOutages(f, f.Panels[0].Groups[0])
}

// checkRecovery expects so few faults that each has its own bar.
func (o sqlOracle) checkRecovery(f chart.Figure) {
	for _, p := range f.Panels {
		column := map[string]string{"Outage": "outage_ns", "Throughput recovery": recoveryTime}[p.YLabel]
		for i, bars := range marksOfType[chart.Bars](p)[0].Estimates {
			drawn := map[string][]float64{}
			for place, e := range bars {
				fault, _, _ := strings.Cut(p.Groups[place], ", fault ")
				values := drawn[fault]
				if e.N > 0 && !math.IsInf(e.Value, 1) {
					values = append(values, e.Value)
				}
				drawn[fault] = values
			}
			for fault, values := range drawn {
				slices.Sort(values)
				want := o.faultValues(f.Series[i].Name(), fault, column)
				if !slices.Equal(values, want) {
					o.Errorf("%s, %s, %s: drawn %g, SQL gives %g", f.Series[i].Name(), fault, p.YLabel, values, want)
				}
			}
		}
	}
	fault, _, _ := strings.Cut(f.Panels[0].Groups[0], ", fault ")
	o.statesOutages(f, fault)
}

func (o sqlOracle) statesOutages(f chart.Figure, fault string) {
	var medians []float64
	if !strings.HasSuffix(f.Title, "?") {
		for _, series := range f.Series {
			medians = append(medians, middleOf(o.faultValues(series.Name(), fault, "outage_ns")))
		}
	}
	o.states(f.Title, medians...)
}

// checkHistory expects a change in p99, and one x position for each start time.
func (o sqlOracle) checkHistory(f chart.Figure) {
	between := func(series string, first, last int) []float64 {
		return o.column("select p99_ns from summaries join (select id, dense_rank() over (order by started_at) - 1 as place from runs where "+o.selected+
			") on id = run_id where place between ? and ? and id in "+o.named(series), first, last)
	}
	var titled []float64
	for _, p := range f.Panels[:1] { // the others have the throughput and the ratios
		o.checkValues(f, p, func(series string, place int) []float64 { return between(series, place, place) })
		for i, levels := range marksOfType[chart.Levels](p)[0] {
			var before float64
			for _, level := range levels {
				nights := between(f.Series[i].Name(), 0, level.Place-1)
				if level.Label != "" {
					nights = between(f.Series[i].Name(), level.Place, len(p.X.Places))
				}
				after := 1.0 // without outliers, a level is the geometric mean
				for _, p99 := range nights {
					after *= math.Pow(p99, 1/float64(len(nights)))
				}
				o.agree("the level of "+f.Series[i].Name(), level.Value, after, 1e-4)
				if before > 0 {
					o.states(level.Label, after/before-1)
				}
				if before > 0 && strings.Contains(strings.ToLower(f.Title), f.Series[i].Store) {
					titled = []float64{after/before - 1}
				}
				before = after
			}
		}
	}
	o.states(f.Title, titled...)
}
