package plotting_test

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/view/chart"
)

func TestCSVKeepsTextsAndNumbersApart(t *testing.T) {
	bars := chart.Bars{
		Estimates: chart.Estimates{{
			{Value: -2.5, Low: -9, High: 9, Min: -3, Max: -2, N: 3},
			{Value: 70, N: 1, AtLeast: true},
			chart.Endless(2),
			{},
		}},
		Alerts: chart.Alerts{{"40 % failed", "", "", ""}},
		Ranges: true,
	}
	f := chart.Figure{
		Series:   []chart.Series{{Words: []string{"=1+2"}}},
		Panels:   []chart.Panel{{Title: "@rate", Groups: []string{"+a;b", "c", "d", "e"}, Y: chart.Scale{Of: "1/s"}, Marks: []chart.Mark{bars}}},
		Warnings: []string{"long"},
		Wordings: map[string]string{"long": "Invalid result of x."},
	}
	var got strings.Builder
	err := plotting.WriteCSV(&got, f)
	want := `panel,series,at,text,value,low,high,unit,whiskers,n,x,x_low,x_high,x_unit,warning
'@rate,'=1+2,"'+a;b",40 % failed,-2.5,-3,-2,1/s,range,3,,,,,Invalid result of x.
'@rate,'=1+2,c,at least,,70,,1/s,,1,,,,,Invalid result of x.
'@rate,'=1+2,d,not recovered,,,,1/s,,2,,,,,Invalid result of x.
`
	if err != nil || got.String() != want {
		t.Errorf("got %v and\n%s\nwant\n%s", err, &got, want)
	}
}
