package plot

import (
	"maps"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// Options holds the values of the kinds' flags.
type Options struct {
	Over      string // the x axis key of a sweep, tradeoff or history, or X,Y for a grid; empty means automatic
	By        string // comma-separated keys that a verdict compares by; empty means automatic
	Versus    string // the baseline's values for those keys; empty means automatic
	Margin    string // the margin of a verdict or history, such as 5%; empty means the default
	Published bool   // add published results
	Floor     bool   // add the machine's fsync time
	Brief     bool   // narrow the chart to the main setup, as on the slide of a report
	// Metric is a comma-separated list of metrics. In a verdict chart they are shown in
	// addition to the default metrics. In other charts they replace the workload's
	// `answers`. The comparison must have been read with the same list in Needs.Metrics.
	Metric string
	// ServerMetric is a comma-separated list of server metrics, which replace the resource
	// usage in a timeline.
	ServerMetric string
	// Picture selects one of a chart's pictures in a link, counting from 1. Make ignores it.
	Picture int
	// Change selects one of the changes that a history lists, counting from 1. 0 means all.
	Change int
	// Basis repeats [chart.Provenance.Basis] in a chart that is redrawn from its own runs.
	Basis string
	// Selection is the text that selected the runs. It has no effect.
	Selection string

	servers *servers            // set by Read
	inDeck  bool                // the chart is one of the [Slides]
	drawn   *concluded.Workload // the series that a brief verdict or grid shows
}

// given returns the options that are set, by name.
func (o Options) given() map[string]string {
	o.Versus = secret.GroupName(strings.Split(o.By, ","), o.Versus)
	given := map[string]string{"over": o.Over, "by": o.By, "vs": o.Versus, "margin": o.Margin, "metric": o.Metric, "server-metric": o.ServerMetric}
	if o.Published {
		given["published"] = "true"
	}
	if o.Floor {
		given["floor"] = "true"
	}
	if o.Brief {
		given["brief"] = "true"
	}
	if o.Change != 0 {
		given["change"] = strconv.Itoa(o.Change)
	}
	maps.DeleteFunc(given, func(_, value string) bool { return value == "" })
	return given
}

// OptionsOf returns the options recorded in a provenance.
func OptionsOf(p chart.Provenance) Options {
	o := p.Options
	change, _ := strconv.Atoi(o["change"]) // 0 if it is not set
	return Options{
		Basis:        p.Basis,
		Change:       change,
		Over:         o["over"],
		By:           o["by"],
		Versus:       o["vs"],
		Margin:       o["margin"],
		Metric:       o["metric"],
		ServerMetric: o["server-metric"],
		Published:    o["published"] == "true",
		Floor:        o["floor"] == "true",
		Brief:        o["brief"] == "true",
	}
}
