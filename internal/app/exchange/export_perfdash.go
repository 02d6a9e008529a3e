package exchange

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/stats"
)

// perfdashItem is a data item of Kubernetes' performance dashboard.
type perfdashItem struct {
	Data   map[string]float64 `json:"data"`
	Unit   string             `json:"unit"`
	Labels map[string]string  `json:"labels"`
}

// WritePerfdash writes a comparison as perfdash JSON, with one data item for each operation
// of each series. An item holds the averages of the runs' latency percentiles. The comparison
// must have been computed with latencies.
func WritePerfdash(to io.Writer, c *comparison.Comparison) error {
	var items []perfdashItem
	keys := seriesKeys(c)
	for _, w := range c.Workloads {
		for _, s := range w.Series {
			for _, o := range s.Operations {
				if data := perfdashData(o.Latency); len(data) > 0 {
					items = append(items, perfdashItem{Data: data, Unit: "ms", Labels: perfdashLabels(w, s, o, keys)})
				}
			}
		}
	}
	if len(items) == 0 {
		return errors.New("there is nothing to export: the selected runs have no latency percentiles")
	}
	alignLabels(items)
	encoder := json.NewEncoder(to)
	encoder.SetIndent("", "  ")
	return encoder.Encode(struct {
		Version string         `json:"version"`
		Items   []perfdashItem `json:"dataItems"`
	}{"v1", items})
}

// perfdashData returns the percentiles that have enough samples, in milliseconds.
func perfdashData(latency *comparison.Latency) map[string]float64 {
	if latency == nil {
		return nil
	}
	data := map[string]float64{}
	for name, e := range map[string]stats.Estimate{"Perc50": latency.P50, "Perc90": latency.P90, "Perc99": latency.P99} {
		if e.N > 0 {
			data[name] = e.Value / 1e6
		}
	}
	return data
}

// perfdashLabels identifies an item. The keys of a series keep their lower-case names, so
// they cannot collide with the fixed labels.
func perfdashLabels(w *comparison.Workload, s *comparison.Series, o comparison.Operation, keys []string) map[string]string {
	labels := map[string]string{"Operation": strings.ToUpper(o.Op), "Phase": o.Phase, "Workload": w.Ref()}
	if o.Group != "" {
		labels["Group"] = o.Group
	}
	for _, key := range keys {
		if value := seriesValue(w, s, key); value != "" {
			labels[key] = value
		}
	}
	return labels
}

// noLabel is the value of a label that does not apply to an item.
const noLabel = "(none)"

// alignLabels gives all items the same label names, and each item its own values. The
// dashboard selects one value of every label, so it can never show an item that lacks a
// label. It draws two items with equal labels as two builds.
func alignLabels(items []perfdashItem) {
	absent := map[string]string{}
	for _, item := range items {
		for name := range item.Labels {
			absent[name] = noLabel
		}
	}
	taken := map[string]bool{}
	for i, item := range items {
		labels := maps.Clone(absent)
		maps.Copy(labels, item.Labels)
		for n := 2; taken[fmt.Sprintf("%q", labels)]; n++ {
			labels["Operation"] = fmt.Sprintf("%s (%d)", item.Labels["Operation"], n)
		}
		items[i].Labels = labels
		taken[fmt.Sprintf("%q", labels)] = true
	}
}
