package plotting

import (
	"cmp"
	"io"
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
)

const csvHeader = "panel,series,at,text,value,low,high,unit,whiskers,n,x,x_low,x_high,x_unit,warning"

// unitNames holds the values of the unit columns. It omits [chart.Count], whose scale or axis names its unit.
var unitNames = map[chart.Unit]string{
	chart.Time:   "ns",
	chart.Bytes:  "bytes",
	chart.Share:  "fraction",
	chart.Ratio:  "ratio",
	chart.Factor: "ratio",
	chart.Date:   "Unix time",
}

// WriteCSV writes a line for each value that a figure draws. Every line has the figure's red warnings,
// so that sorting or filtering cannot separate a value from them.
func WriteCSV(w io.Writer, f chart.Figure) error {
	out := &csvWriter{figure: f, warning: strings.Join(f.RedLine(), " "), text: []byte(csvHeader)}
	if len(f.Trellises) > 0 { // a chart over time
		out.text = append(out.text, ",time,experiments"...)
	}
	out.text = append(out.text, '\n')
	out.addTable()
	for _, p := range f.Panels {
		out.panel = p
		for _, mark := range p.Marks {
			out.addMark(mark)
		}
	}
	_, err := w.Write(out.text)
	return err
}

type csvWriter struct {
	figure  chart.Figure
	warning string
	panel   chart.Panel // the one that is being written
	text    []byte
}

// csvLine is a drawn value.
type csvLine struct {
	series, at string
	texts      []string
	y          stats.Estimate
	x          *stats.Estimate // nil on an axis of categories
	whiskers   string          // empty for those of an estimate
	origin     []string        // the further cells of a chart over time
}

func exactly(x float64) stats.Estimate {
	return stats.Estimate{Value: x, Low: math.Inf(-1), High: math.Inf(1)}
}

// element returns an entry of a list that may be nil, or else the zero value.
func element[T any](list [][]T, i, j int) (entry T) {
	if i < len(list) && j < len(list[i]) {
		return list[i][j]
	}
	return entry
}

// placed returns the line of a value at one of the panel's places.
func (c *csvWriter) placed(series, place int, e stats.Estimate, texts ...string) csvLine {
	line := csvLine{series: c.figure.Series[series].Name(), at: c.panel.Place(place), y: e, texts: texts}
	if axis := c.panel.X; axis != nil && axis.IsQuantity() {
		line.x = new(exactly(axis.Places[place]))
	}
	return line
}

func (c *csvWriter) addMark(mark chart.Mark) {
	switch m := mark.(type) {
	case chart.Bars:
		c.addEstimates(m.Whiskers(), func(i, j int) []string {
			return []string{
				element(m.Texts, i, j), element(m.Remarks, i, j), element(m.Alerts, i, j), element(m.Captions, i, j),
				format.If(element(m.Unjudged, i, j), "undecided"),
			}
		})
	case chart.Lines:
		c.addEstimates(m.Whiskers(), func(i, j int) []string {
			return []string{element(m.Alerts, i, j), format.If(element(m.Flags, i, j), "misses"), format.If(element(m.Unjudged, i, j), "undecided")}
		})
	case chart.Trends:
		c.addTrends(m)
	case chart.Boxes:
		c.addBoxes(m)
	case chart.Points:
		c.addPoints(m.Series, "")
	case chart.Curves:
		c.addPoints(m.Series, format.If(m.Thin, "thin line"))
	case chart.Grid:
		c.addGrid(m)
	case chart.Cells:
		c.addCells(m)
	}
}

func (c *csvWriter) addEstimates(all chart.Estimates, texts func(series, place int) []string) {
	for i, estimates := range all {
		for j, e := range estimates {
			if e.N > 0 {
				c.add(c.placed(i, j, e, texts(i, j)...))
			}
		}
	}
}

func (c *csvWriter) addTrends(t chart.Trends) {
	for i, estimates := range t.Estimates {
		for j, e := range estimates {
			if e.N > 0 {
				line := c.placed(i, j, e, format.If(element(t.Hollow, i, j), "invalid or incomplete"))
				line.origin = originOf(t.Runs[i][j])
				c.add(line)
			}
		}
	}
}

// originOf returns the start of the first of some runs, and the numbers of their experiments.
func originOf(runs []chart.Run) []string {
	runs = slices.SortedFunc(slices.Values(runs), func(a, b chart.Run) int { return a.Start.Compare(b.Start) })
	var experiments []string
	for _, r := range runs {
		number := strconv.FormatInt(r.Experiment, 10)
		if !slices.Contains(experiments, number) {
			experiments = append(experiments, number)
		}
	}
	return []string{runs[0].Start.UTC().Format(time.RFC3339), strings.Join(experiments, " ")}
}

func (c *csvWriter) addBoxes(b chart.Boxes) {
	for i, boxes := range b.Boxes {
		for j, box := range boxes {
			if box.N == 0 {
				continue
			}
			median := stats.Estimate{Value: box.Median, Low: box.Low, High: box.High, Min: box.Low, Max: box.High, N: box.N}
			c.add(c.placed(i, j, median, "median", box.Alert))
			c.add(c.placed(i, j, exactly(box.Q1), "first quartile", box.Alert))
			c.add(c.placed(i, j, exactly(box.Q3), "third quartile", box.Alert))
			for _, run := range box.Beside {
				c.add(c.placed(i, j, exactly(run), "run", box.Alert))
			}
		}
	}
}

func (c *csvWriter) addPoints(all [][]chart.Point, remark string) {
	withWhiskers := func(value float64, e stats.Estimate) stats.Estimate {
		if e.N == 0 {
			return exactly(value)
		}
		e.Value = value
		return e
	}
	for i, points := range all {
		for _, p := range points {
			if math.IsNaN(p.Y) { // a gap in a line
				continue
			}
			e := withWhiskers(p.X, p.Across)
			if !c.panel.X.IsQuantity() {
				e.Value = p.At
			}
			c.add(csvLine{series: c.figure.Series[i].Name(), at: finite(e.Value), texts: []string{p.Label, remark}, y: withWhiskers(p.Y, p.Up), x: &e})
		}
	}
}

func (c *csvWriter) addGrid(g chart.Grid) {
	c.panel.Y.Unit = g.Unit
	for i, column := range g.Values {
		for j, value := range column {
			if !math.IsNaN(value) {
				texts := []string{element(g.Labels, i, j), element(g.Alerts, i, j)}
				c.add(csvLine{series: c.panel.Rows[j], at: c.panel.Groups[i], texts: texts, y: exactly(value)})
			}
		}
	}
}

// addCells gives each cell the edges of its row and its column as bounds, and the lower ones as values.
func (c *csvWriter) addCells(cells chart.Cells) {
	for i, column := range cells.Counts {
		x := stats.Estimate{Value: cells.X[i], Low: cells.X[i], High: cells.X[i+1]}
		for j, n := range column {
			if n > 0 {
				y := stats.Estimate{Value: cells.Y[j], Low: cells.Y[j], High: cells.Y[j+1], N: int(n)}
				c.add(csvLine{series: c.panel.Title, at: finite(x.Value), y: y, x: &x, whiskers: "cell"})
			}
		}
	}
}

// addTable writes the cells of a slide's table. A row of one cell names the panel.
func (c *csvWriter) addTable() {
	for r, row := range c.figure.Table {
		if len(row) == 1 {
			c.panel.Title = row[0]
		}
		for column := 1; r > 0 && column < len(row); column++ {
			number := c.figure.Brief.Numbers[[2]int{r, column}]
			c.panel.Y = number.Scale
			if number.Estimate.N == 0 {
				number.Estimate = exactly(math.NaN())
			}
			texts := []string{row[column], format.If(slices.Contains(c.figure.Brief.Distrusted, [2]int{r, column}), "invalid or failed")}
			c.add(csvLine{series: c.figure.Table[0][column], at: row[0], texts: texts, y: number.Estimate})
		}
	}
}

func (c *csvWriter) add(line csvLine) {
	p := c.panel
	e := line.y
	value := finite(e.Value)
	low := finite(e.Low)
	high := finite(e.High)
	switch {
	case math.IsInf(e.Value, 1):
		line.texts = append(line.texts, "not recovered")
	case e.AtLeast:
		line.texts = append(line.texts, "at least")
		low = value
		value, high = "", ""
	case low == "" || line.whiskers != "":
	case e.Low == e.Min && e.High == e.Max:
		line.whiskers = "range"
	default:
		line.whiskers = "confidence interval"
	}
	x := make([]string, 4) // the columns x, x_low, x_high and x_unit
	if line.x != nil {
		x = []string{finite(line.x.Value), finite(line.x.Low), finite(line.x.High), cmp.Or(unitNames[p.X.Unit], c.figure.XLabel)}
	}
	cells := slices.Concat(
		[]string{format.JoinNames(p.Title, p.YLabel), line.series, line.at, format.JoinNames(line.texts...)},
		[]string{value, low, high, cmp.Or(unitNames[p.Y.Unit], p.Y.Of), line.whiskers, format.If(e.N > 0, strconv.Itoa(e.N))},
		x,
		[]string{c.warning},
		line.origin,
	)
	for _, cell := range cells {
		c.text = append(escape.AppendCSV(c.text, cell), ',')
	}
	c.text[len(c.text)-1] = '\n'
}

// finite formats a number, or returns "" if it is unknown.
func finite(x float64) string {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return ""
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}
