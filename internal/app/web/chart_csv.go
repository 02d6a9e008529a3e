package web

import (
	"encoding/csv"
	"io"
	"math"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/view/chart"
)

// unitNames has the units of unrounded values. The name of a panel has that of a count.
var unitNames = map[chart.Unit]string{
	chart.Time:    "ns",
	chart.Bytes:   "bytes",
	chart.Share:   "fraction",
	chart.Percent: "fraction",
	chart.Ratio:   "ratio",
	chart.Factor:  "ratio",
}

// writeValues writes a line of CSV for each cell of a chart's tables. Bars and lines also get unrounded numbers.
func writeValues(w io.Writer, figure chart.Figure) error {
	lines := [][]string{{"panel", "series", "at", "text", "value", "low", "high", "unit"}}
	for _, panel := range figure.Panels {
		for _, mark := range panel.Marks {
			var estimates chart.Estimates
			switch m := mark.(type) {
			case chart.Curves:
				if len(figure.Tables) == 0 {
					lines = append(lines, curveLines(figure, panel, m)...)
				}
			case chart.Bars:
				estimates = m.Estimates
			case chart.Lines:
				estimates = m.Estimates
			case chart.Trends:
				estimates = m.Estimates
				mark = chart.Lines{Estimates: estimates} // its table has a row for each series
			}
			alone := figure
			alone.Tables = nil
			alone.Panels = []chart.Panel{panel}
			alone.Panels[0].Marks = []chart.Mark{mark}
			for _, table := range alone.Values() {
				lines = append(lines, valueLines(table, estimates, panel.Y.Unit)...)
			}
		}
	}
	for _, table := range figure.Tables {
		lines = append(lines, valueLines(table, nil, chart.Count)...)
	}
	return csv.NewWriter(w).WriteAll(lines)
}

func valueLines(table chart.Values, estimates chart.Estimates, unit chart.Unit) (lines [][]string) {
	names := 1 + table.Words
	for i, row := range table.Rows {
		for j, cell := range row[names:] {
			line := []string{table.Title, strings.Join(row[:names], ", "), table.Columns[names+j], cell}
			if estimates == nil {
				lines = append(lines, append(line, "", "", "", ""))
				continue
			}
			e := estimates[i][j]
			switch {
			case e.N == 0:
			case e.AtLeast:
				lines = append(lines, append(line, "", finite(e.Value), "", unitNames[unit]))
			case e.Known():
				lines = append(lines, append(line, finite(e.Value), finite(e.Low), finite(e.High), unitNames[unit]))
			default:
				lines = append(lines, append(line, finite(e.Value), "", "", unitNames[unit]))
			}
		}
	}
	return lines
}

// curveLines lists the points of distributions, which have no table. Their positions are fractions of all values.
func curveLines(figure chart.Figure, panel chart.Panel, curves chart.Curves) (lines [][]string) {
	title := strings.Trim(panel.Title+", "+panel.YLabel, ", ")
	for i, points := range curves.Series {
		for _, p := range points {
			if figure.Provenance.Kind == "cdf" { // its axis counts nines
				p.X = 1 - math.Pow(10, -p.X)
			}
			at := strconv.FormatFloat(p.X, 'g', 10, 64)
			lines = append(lines, []string{title, figure.Series[i].Name(), at, p.Label, finite(p.Y), "", "", unitNames[panel.Y.Unit]})
		}
	}
	return lines
}

// finite formats a number, or returns "" if it is unknown.
func finite(x float64) string {
	if math.IsNaN(x) || math.IsInf(x, 0) {
		return ""
	}
	return strconv.FormatFloat(x, 'f', -1, 64)
}
