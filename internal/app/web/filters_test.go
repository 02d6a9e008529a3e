package web_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"
)

const filteredRuns = `store,threads,label.host,workload,op,throughput
a,2,"x, y",w,set,1234.5
a,10,z,w,set,2000
b,2,,w,set,3000
b,10,z,w,set,4000
`

func TestFiltersSelectRuns(t *testing.T) {
	h := shown(t, imported(t, filteredRuns), "")
	runLink := regexp.MustCompile(`href="\./runs/(\d+)"`)
	for query, want := range map[string]string{
		"":        "4321",
		"store=a": "21",
		"filter=store&store=a&store=b&threads=10":  "42",
		"experiment=1&label.host=x,+y&label.host=": "31",
		"select=run:1+OR+run:4&store=b":            "4",
		"filter=store":                             "",
		"store=unknown":                            "",
		"threads=2&label.host=z":                   "",
	} {
		w := get(h, "http://localhost/runs?"+query)
		got := ""
		for _, link := range runLink.FindAllStringSubmatch(w.Body.String(), -1) {
			got += link[1]
		}
		if w.Code != http.StatusOK || got != want {
			t.Errorf("%s: %d with the runs %q, want %q", query, w.Code, got, want)
		}
		page := get(h, "http://localhost/charts?"+query).Body.String()
		if strings.Contains(page, "<svg") != (want != "") || !strings.Contains(page, `name="store" value="b"`) {
			t.Errorf("%s: the chart or the filters are wrong: %s", query, text(strings.NewReader(page)))
		}
	}
}

func TestATitleListsAllStores(t *testing.T) {
	rows := "workload,store,threads,op,throughput\n"
	for store := range strings.FieldsSeq("a b c d e f g") {
		rows += "w," + store + ",4,set,5\n"
	}
	page := get(shown(t, imported(t, rows), ""), "http://localhost/experiments").Body.String()
	if !strings.Contains(page, `<td class="what"><p>w on a, b, c, d, e, f and g</p><p class="aside">4 threads</p>`) {
		t.Errorf("the title is wrong: %s", page)
	}
}

func TestChartDownloads(t *testing.T) {
	h := shown(t, imported(t, filteredRuns), "")
	for extension, want := range map[string]string{"csv": ",1234.5,,,1/s,", "pdf": "%PDF", "svg": "<svg", "png": "\x89PNG"} {
		w := get(h, "http://localhost/files/throughput."+extension+"?select=run:1&metric=throughput")
		if w.Code != http.StatusOK || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %.300q", extension, w.Code, w.Body)
		}
	}
}

func TestPagerKeepsTheFilters(t *testing.T) {
	rows := "store,threads,op,throughput\nb,1,set,5\n"
	for i := range 51 {
		rows += fmt.Sprintf("a,%d,set,5\n", i+1)
	}
	page := get(shown(t, imported(t, rows), ""), "http://localhost/runs?store=a").Body.String()
	if !strings.Contains(page, `runs?page=2&amp;store=a"`) {
		t.Error("no link leads to the store's older runs")
	}
}

func TestTheStateFilterMatchesTheStateColumn(t *testing.T) {
	h := shown(t, imported(t, "store,op,throughput,invalid\na,set,5,false\nb,set,5,true\n"), "")
	for query, want := range map[string][2]bool{
		"":                             {true, true},
		"state=complete":               {true, false},
		"state=invalid":                {false, true},
		"state=complete&state=invalid": {true, true},
	} {
		page := get(h, "http://localhost/runs?"+query).Body.String()
		got := [2]bool{strings.Contains(page, `href="./runs/1"`), strings.Contains(page, `href="./runs/2"`)}
		if got != want || !strings.Contains(page, `name="state" value="invalid"`) {
			t.Errorf("%s: the listed runs are %v, want %v and a box for the invalid ones", query, got, want)
		}
	}
}
