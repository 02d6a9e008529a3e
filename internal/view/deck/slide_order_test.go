package deck

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func TestSlidesAreChosenByTheirUniqueNames(t *testing.T) {
	all := []*deckSlide{
		{name: decisionName},
		{name: "lock", experiment: 6},
		{name: "stores", experiment: 6, onRequest: true},
		{name: "lock", experiment: 2},
		{name: "method", experiment: 3},
		{name: "stores", experiment: 9},
		{name: methodName},
	}
	makeNamesUnique(all)
	for names, want := range map[string]string{
		"":                       "review lock lock-2 method-3 stores method",
		"method stores-6 review": "method stores-6 review",
		"lock-6":                 "",
		"lock lock":              "",
	} {
		deck, err := chooseSlides(all, strings.Fields(names))
		var got []string
		for _, s := range deck {
			got = append(got, s.name)
		}
		if strings.Join(got, " ") != want || errors.Is(err, usererr.ErrUsage) != (want == "") {
			t.Errorf("%q chooses %q (%v), want %q", names, got, err, want)
		}
	}
}

func TestExperimentsKeepTheirTypedOrder(t *testing.T) {
	for typed, want := range map[string][]int64{
		"experiment:7,2,10":            {7, 2, 10},
		"experiment:10,7,2 store:etcd": {10, 7, 2},
		"run:5,1,90":                   {2, 7, 10},
	} {
		e, err := selection.Parse(typed)
		if err != nil {
			t.Fatal(err)
		}
		got := condition.InTypedOrder([]int64{2, 7, 10}, e)
		if !slices.Equal(got, want) {
			t.Errorf("%s has the order %v, want %v", typed, got, want)
		}
	}
}
