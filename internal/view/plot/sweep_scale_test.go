package plot

import (
	"slices"
	"testing"
)

func TestSweepPlacesPresetsOnTheirScale(t *testing.T) {
	const source = "name: w\nversion: 1\nsummary: s\nsource: s\nkeys: {space: shared, count: $cluster.nodes}\nvalues: {size: 8}\n" +
		"params: {cluster: {default: small, help: h, scale: nodes, presets: {small: {nodes: 50}, large: {nodes: 1000}}}}\n" +
		"phases: [{name: load, for: 1s, mix: {put: 1}}]"
	var records []testRecord
	for i, cluster := range []string{"400", "large", "small"} {
		records = append(records, testRecord{
			Run: int64(i + 1), Store: "s", Threads: 1, Definition: source, Params: map[string]string{"cluster": cluster},
			Phase: "load", Op: "put", Ops: 1000, Throughput: 1000,
		})
	}
	f, err := made(t, "sweep", records, Options{})
	if err != nil {
		t.Fatal(err)
	}
	if p := f.Panels[0]; !slices.Equal(p.Groups, []string{"small", "400", "large"}) || p.X == nil || !slices.Equal(p.X.Places, []float64{50, 400, 1000}) {
		t.Errorf("values %q on the axis %+v", p.Groups, p.X)
	}
}
