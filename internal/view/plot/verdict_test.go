package plot

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/slidetest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestAVerdictClaimsOnlyWhatAllRowsShow(t *testing.T) {
	unequal := at("90")
	for i, r := range unequal {
		if r.Store == "zookeeper" {
			unequal[i].Durability = "memory"
		}
	}
	for name, c := range map[string]struct {
		records     []testRecord
		title, lead string
	}{
		"different":   {at("90"), "ZooKeeper is 2.00× as fast as etcd", "is 2.00× as fast"},
		"unequal":     {unequal, verdictQuestion, "unequal guarantees"},
		"equivalent":  {at("10"), "etcd and ZooKeeper are within 5 % of each other in throughput", "equivalent"},
		"noisy":       {at("50"), verdictQuestion, "inconclusive"},
		"one repeat":  {only(at("90"), func(r testRecord) bool { return r.Repeat == 0 }), verdictQuestion, "too few"},
		"partly sure": {at("50", "90"), "With reads 90, ZooKeeper is 2.00× as fast as etcd", "inconclusive"},
	} {
		f := mustMake(t, "verdict", c.records, Options{By: "store"})
		leads := f.Panels[0].Marks[0].(chart.Bars).Leads
		if f.Title != c.title || !strings.Contains(leads[2], c.lead) { // the total of the first mix
			t.Errorf("%s: %q, %q", name, f.Title, leads)
		}
	}
}

func TestLawRowsOfHardRunsAreLegible(t *testing.T) {
	testenv.Slow(t)
	theme := chart.SlidePreset
	hard := hardRecords()
	for _, c := range []struct {
		kind    string
		records [][]testRecord
	}{
		{"verdict", [][]testRecord{costed(), hard["eighteen"], hard["million"], hard["some-errors"]}},
		{"boxplot", [][]testRecord{hard["one-point"], hard["long-names"], hard["million"]}},
		{"cost", [][]testRecord{costed()}},
		{"grid", [][]testRecord{gridded(), hard["million"]}},
		{"outage", [][]testRecord{faulted(), heldApart()}},
		{"recovery", [][]testRecord{faulted(), heldApart()}},
	} {
		for i, records := range c.records {
			f := figureOf(t, c.kind, records)
			name := fmt.Sprint("rows-", c.kind, i)
			for _, picture := range f.Pictures() {
				var svg bytes.Buffer
				err := picture.Render(&svg, chart.SVG, theme)
				if err != nil {
					t.Fatal(err)
				}
				slidetest.Check(t, name, svg.Bytes())
			}
		}
	}
}

func TestCostStatesTheHeapOfAJVM(t *testing.T) {
	o := openArchive(t, "archives/both-suites-5.db.gz")
	for store, want := range map[string]bool{"zookeeper": true, "etcd": false} {
		o.selected = "experiment = 1 and store = '" + store + "'"
		subtitle := o.draw("cost", "runs").Subtitle
		if strings.Contains(subtitle, "heap=512m") != want {
			t.Errorf("%s: %q", store, subtitle)
		}
	}
}

func TestAStoreThatNeverLeadsIsNotMissing(t *testing.T) {
	o := openArchive(t, "archives/both-suites-5.db.gz")
	o.selected = "experiment = 1"
	f := o.drawWith("verdict", "runs", Options{Brief: true})
	if len(f.Missing) > 0 || len(f.Estimates()) == 0 {
		t.Errorf("missing: %q, drawn: %v", f.Missing, f.Estimates())
	}
}
