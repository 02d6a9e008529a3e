package plot

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/view/chart"
)

// variantsOfEtcd measures some runs once for each value, in separate experiments.
func variantsOfEtcd(runs []testRecord, set func(*testRecord, string), values ...string) (all []testRecord) {
	for i, value := range values {
		all = append(all, edited(only(runs, func(r testRecord) bool { return r.Store == "etcd" }), func(r *testRecord) {
			r.Run += int64(1000 * i)
			r.Experiment = int64(i + 1)
			r.Started = r.Started.Add(time.Duration(i) * time.Hour)
			set(r, value)
		})...)
	}
	return all
}

func withVersion(r *testRecord, version string) { r.StoreVersion = version }

func TestVariantsHaveShadesInTheOrderOfTheirMeasurement(t *testing.T) {
	withOption := func(r *testRecord, value string) { r.Options = map[string]string{"batch": value} }
	withLabel := func(r *testRecord, value string) {
		r.Labels = map[string]string{"config": value}
		if value == "after" {
			withOption(r, "1")
		}
	}
	together := func(imported bool) []testRecord {
		return edited(variantsOfEtcd(at("10"), withVersion, "3.6.4", "3.5.17"), func(r *testRecord) {
			r.Experiment = 1
			r.Imported = imported
		})
	}
	for name, c := range map[string]struct {
		records        []testRecord
		want, subtitle string
	}{
		"labels":         {variantsOfEtcd(at("10"), withLabel, "before", "after"), "before; after", "“after” has batch 1"},
		"versions":       {variantsOfEtcd(at("10"), withVersion, "3.6.4", "3.5.17", "3.7.0"), "3.6.4; 3.5.17; 3.7.0", "etcd"},
		"one import":     {together(true), "3.6.4; 3.5.17", "etcd"},
		"one experiment": {together(false), "3.5.17; 3.6.4", "etcd"},
		"options":        {variantsOfEtcd(at("10", "50"), withOption, "100", "1"), "batch 100; batch 1", "etcd"},
	} {
		for _, kind := range []string{"throughput", "latency", "boxplot"} {
			f := mustMake(t, kind, c.records, Options{Metric: map[string]string{"latency": "p99"}[kind]})
			var names []string
			for i, s := range f.Series {
				names = append(names, s.Name())
				if s.Store != "etcd" || i > 0 && s.Shade >= f.Series[i-1].Shade {
					t.Errorf("%s, %s: the series are %+v", name, kind, f.Series)
				}
			}
			if strings.Join(names, "; ") != c.want || !strings.Contains(f.Subtitle, "etcd") || !strings.Contains(f.Subtitle, c.subtitle) {
				t.Errorf("%s, %s: %q under %q", name, kind, names, f.Subtitle)
			}
		}
	}
}

func TestAVerdictBeginsWithTheEarlierVariant(t *testing.T) {
	withLabel := func(r *testRecord, value string) { r.Labels = map[string]string{"config": value} }
	for _, c := range [][3]string{{"before", "after", ""}, {"after", "before", ""}, {"before", "after", "after"}} {
		f := mustMake(t, "verdict", variantsOfEtcd(at("10"), withLabel, c[0], c[1]), Options{Versus: c[2]})
		want := c[0]
		if c[2] != "" {
			want = c[2]
		}
		if !strings.HasSuffix(f.Series[0].Name(), want) {
			t.Errorf("%q: the series are %+v", c, f.Series)
		}
	}
}

func TestGridComparesOnlyEqualLoads(t *testing.T) {
	loads := slices.Concat(gridded(), edited(gridded(), func(r *testRecord) {
		r.Run += 500
		r.Threads = 64
	}))
	for name, c := range map[string]struct {
		records []testRecord
		versus  string
		want    int // panels of leads
	}{
		"one build":  {variantsOfEtcd(loads, withVersion, "old"), "", 0},
		"two builds": {variantsOfEtcd(loads, withVersion, "old", "new"), "", 3},
		"a baseline": {variantsOfEtcd(loads, withVersion, "old", "new"), "old", 3},
	} {
		leads := 0
		for _, p := range mustMake(t, "grid", c.records, Options{Over: "threads,size", Versus: c.versus}).Panels {
			cells := p.Marks[0].(chart.Grid)
			if cells.Unit != chart.Factor {
				continue
			}
			leads++
			if slices.ContainsFunc(slices.Concat(cells.Values...), func(lead float64) bool { return lead > 1.01 }) {
				t.Errorf("%s: equal builds have the leads %v in %q", name, cells.Values, p.Title)
			}
		}
		if leads != c.want {
			t.Errorf("%s: %d panels of leads, want %d", name, leads, c.want)
		}
	}
}
