package plot

import (
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/view/chart"
)

// onTwoDisks returns a matrix whose order changes on a slow disk.
func onTwoDisks() (records []testRecord) {
	_, native := matrixOf(threeStores)
	for _, r := range native {
		slow := r
		r.Fsync, slow.Fsync, slow.Run = "0s", "3ms", r.Run+1000
		slow.Throughput *= map[string]float64{"etcd": 0.5, "zookeeper": 0.8, "raftembed": 0.2}[r.Store]
		records = append(records, r, slow)
	}
	return records
}

func TestHardwareChart(t *testing.T) {
	_, native := matrixOf(threeStores)
	w := comparisontest.Workload(t, onTwoDisks())
	kind, options := Fitting(w)
	f, err := kind.Make(w, options)
	if err != nil || f.Title != "The lead depends on the hardware" || ForPage(w)[0].Name != "threads" {
		t.Fatal(f.Title, err)
	}
	if len(f.Series) != 3 || !slices.Equal(f.Panels[0].X.Names, []string{"this disk", "3 ms"}) {
		t.Errorf("%+v, %+v", f.Series, f.Panels[0].X)
	}

	threads, _ := Find("threads")
	both, errBoth := threads.Make(w, Options{})
	alone, errAlone := threads.Make(comparisontest.Workload(t, native), Options{})
	if errBoth != nil || errAlone != nil || !strings.HasPrefix(both.Subtitle, "On this disk") {
		t.Fatal(both.Title, errBoth, errAlone)
	}
	got, _ := both.Panels[0].Marks[0].(chart.Lines)
	want, _ := alone.Panels[0].Marks[0].(chart.Lines)
	if len(got.Estimates) != 6 || !slices.Equal(slices.Concat(got.Estimates...), slices.Concat(want.Estimates...)) {
		t.Error("the chart over threads mixes the disks")
	}
	if kind.Fits(comparisontest.Workload(t, native)) == nil {
		t.Error("a chart over one disk was accepted")
	}
}
