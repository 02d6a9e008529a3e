package difference_test

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

func TestDifferentSidesHaveDifferentNames(t *testing.T) {
	type labels = map[string]string
	for name, c := range map[string]struct {
		by     []string
		labels []labels
		want   []string
	}{
		"a missing label and the word none": {[]string{"label.k"}, []labels{nil, {"k": "none"}}, []string{"none", `"none"`}},
		"the word none alone":               {[]string{"label.k"}, []labels{{"k": "all"}, {"k": "none"}}, []string{"all", "none"}},
		"commas":                            {[]string{"label.j", "label.k"}, []labels{{"j": "a", "k": "b,c"}, {"j": "a,b", "k": "c"}}, []string{`a,"b,c"`, `"a,b",c`}},
	} {
		var records []comparisontest.Record
		for i, l := range c.labels {
			records = append(records, comparisontest.Record{Run: int64(1 + i), Store: "s", Nodes: 1, Threads: 1, Labels: l, Phase: "get", Op: "get", Ops: 100, Throughput: 5})
		}
		all, err := difference.By(comparisontest.Compare(t, records).Comparison, c.by, "")
		if err != nil {
			t.Fatal(err)
		}
		if got := []string{all[0].Sides[0].Name, all[0].Sides[1].Name}; !slices.Equal(got, c.want) {
			t.Errorf("%s: the sides are %q, want %q", name, got, c.want)
		}
	}
}

func TestASideThatIsAVersionOfAStoreGoesByThatVersion(t *testing.T) {
	records := []comparisontest.Record{
		{Run: 1, Store: "etcd", StoreVersion: "etcd 3.7.5"},
		{Run: 2, Store: "etcd", StoreVersion: "etcd 3.4.23", Options: map[string]string{"binary": "/usr/bin/etcd"}},
		{Run: 3, Store: "nats", StoreVersion: "nats-server 2.15.4"},
	}
	for i := range records {
		records[i].Op, records[i].Ops = "set", 1
	}
	all, err := difference.Criteria{}.Split(comparisontest.Compare(t, records).Comparison, []string{"store", "store-version", "option.binary"}, "")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for side := range all[0].Sides {
		got = append(got, all[0].Label(side))
	}
	slices.Sort(got)
	if want := []string{"NATS", "etcd 3.4.23", "etcd 3.7.5"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestAnUnknownBaselineRevealsNoSecret(t *testing.T) {
	c := comparisontest.Compare(t, []comparisontest.Record{comparisontest.NewRecord("a", 1, 1, "set", 1)})
	for _, name := range []string{"x,hunter2,a", "x,y,hunter2,a", "x,X9aQ2,hunter2,a", "hunter2"} {
		_, err := difference.By(c.Comparison, []string{"label.host", "label.token", "store"}, name)
		if !errors.Is(err, difference.ErrSides) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
