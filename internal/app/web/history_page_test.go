package web_test

import (
	"fmt"
	"html"
	"math"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// nights returns daily results of two workloads. The p99 of `writes` rises with build b10 and falls
// with b18, and the throughput of `reads` falls with b14.
func nights() string {
	csv := "workload,store,threads,op,ops,throughput,p99_ns,label.build,date\n"
	for day := 1; day <= 24; day++ {
		p99, throughput := 17_000_000+day%3*100_000, 5000+day%4*10
		writes, reads := p99, throughput
		if day >= 10 {
			writes = p99 * 8 / 5
		}
		if day >= 18 {
			writes = p99 / 2
		}
		if day >= 14 {
			reads = throughput * 7 / 10
		}
		csv += fmt.Sprintf("writes,a,1,set,9000,%d,%d,b%d,2026-11-%02d\n", throughput, writes, day, day)
		csv += fmt.Sprintf("reads,a,1,get,9000,%d,%d,b%d,2026-11-%02d\n", reads, p99, day, day)
	}
	return csv
}

var (
	choicePattern = regexp.MustCompile(`(?s)<div class="choice".*?</div>`)
	ratioPattern  = regexp.MustCompile(`data-of="change">([−+]?[0-9.]+) %`)
	changePattern = regexp.MustCompile(`(rose|fell) by \d+ %|recovered`)
	titlePattern  = regexp.MustCompile(`aria-label="Chart: (.*?)"`)
)

func TestHistoryPageListsTheChanges(t *testing.T) {
	file := imported(t, nights())
	from, err := archive.OpenReadOnly(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	defer from.Close()
	all, err := selection.Parse("")
	if err != nil {
		t.Fatal(err)
	}
	want, err := results.HistoryOf(t.Context(), from, all, difference.Criteria{})
	if err != nil {
		t.Fatal(err)
	}
	h := shown(t, file, "")
	visit := func(at *url.URL) string {
		t.Helper()
		link := *at
		link.Fragment = ""
		w := get(h, link.String())
		body := w.Body.String()
		if w.Code != http.StatusOK || errorPattern.MatchString(body) {
			t.Fatalf("%s: %d %s", at, w.Code, text(w.Body))
		}
		return body
	}
	page := &url.URL{Scheme: "http", Host: "localhost", Path: "/charts/history"}
	choices := choicePattern.FindAllString(visit(page), -1)
	charts := linksOf(t, page, choices[0])
	comparisons := linksOf(t, page, choices[1])
	if len(charts) != 3 || len(comparisons) != 3 || len(want.Changes) != 3 {
		t.Fatalf("the page has %d charts and %d comparisons, and the history %d changes", len(charts), len(comparisons), len(want.Changes))
	}
	for i, c := range want.Changes {
		links := []*url.URL{charts[i], comparisons[i]}
		drawn := visit(links[0])
		change := changePattern.FindString(c.Sentence)
		title := titlePattern.FindStringSubmatch(drawn)
		if title == nil || change == "" || !strings.Contains(title[1], change) || !strings.Contains(drawn, "<svg") {
			t.Fatalf("the chart of %q has the title %q", c.Sentence, title)
		}
		downloads := linksOf(t, links[0], drawn)
		svg := slices.IndexFunc(downloads, func(to *url.URL) bool { return to.Path == "/files/history.svg" && to.Query().Has("change") })
		if svg < 0 || !strings.Contains(html.UnescapeString(visit(downloads[svg])), "<title>"+html.UnescapeString(title[1])+"</title>") {
			t.Errorf("no chart file has the title %q", c.Sentence)
		}
		compared := visit(links[1])
		e := c.Effects[0]
		isTheChange := func(cell []string) bool {
			percent, _ := strconv.ParseFloat(strings.Replace(cell[1], "−", "-", 1), 64) // 0 is no change
			return math.Abs((1+percent/100)/(e.After/e.Before)-1) <= 0.02
		}
		cells := ratioPattern.FindAllStringSubmatch(html.UnescapeString(compared), -1)
		if !slices.ContainsFunc(cells, isTheChange) {
			t.Errorf("the comparison of %q has the changes %q", c.Sentence, cells)
		}
		for _, to := range linksOf(t, links[1], compared) {
			if i == 0 && to.Query().Has("select") {
				visit(to)
			}
		}
	}
}

func TestHistoryPageRejectsBadParameters(t *testing.T) {
	h := shown(t, imported(t, nights()), "")
	for at, want := range map[string]int{
		"/charts/history?change=x":                       http.StatusBadRequest,
		"/difference?select=run:1&baseline=run:2":        http.StatusSeeOther,
		"/charts/history?change=0":                       http.StatusBadRequest,
		"/charts/history?margin=wide":                    http.StatusBadRequest,
		"/charts/history?metric=p98":                     http.StatusBadRequest,
		"/charts/history?change=9":                       http.StatusOK, // an old link still shows the list
		"/files/history.svg?change=9":                    http.StatusBadRequest,
		"/files/history.svg":                             http.StatusOK, // the workload of the first change
		"/files/history.svg?select=workload:reads":       http.StatusOK,
		"/compare?baseline=run:1":                        http.StatusBadRequest,
		"/compare?select=run:1&baseline=(((":             http.StatusBadRequest,
		"/compare?select=run:1&baseline=store:none":      http.StatusNotFound,
		"/compare?select=op:get&baseline=workload:reads": http.StatusBadRequest,
	} {
		if w := get(h, "http://localhost"+at); w.Code != want {
			t.Errorf("%s: %d, want %d: %s", at, w.Code, want, text(w.Body))
		}
	}
}

// twoWeeks returns two sessions in which b's lead over a falls from 2× to 1.25×.
func twoWeeks() string {
	csv := "workload,store,store_version,nodes,threads,op,ops,throughput,started_at\n"
	for week, speed := range []int{1000, 1600} {
		for repeat := range 6 {
			started := fmt.Sprintf("2026-11-%02dT10:0%d:00Z", 2+7*week, repeat)
			csv += fmt.Sprintf("kv,a,1.%d,3,8,set,9000,%d,%s\n", week, speed+3*repeat, started)
			csv += fmt.Sprintf("kv,b,5.0,3,8,set,9000,%d,%s\n", 2000+5*repeat, started)
		}
	}
	return csv
}

func TestPagesSayWhatChanged(t *testing.T) {
	h := shown(t, imported(t, twoWeeks()), "")
	for path, endOfOpening := range map[string]string{"/charts/history": "</section>", "/files/report.html": `<details id="appendix">`} {
		body := get(h, "http://localhost"+path).Body.String()
		_, first, _ := strings.Cut(body, "<section ")
		first, _, _ = strings.Cut(first, endOfOpening)
		if !strings.Contains(first, "rose by 60 %") || !strings.Contains(body, "<svg") || !strings.Contains(body, "a writes/s after</th>") {
			t.Errorf("%s starts with %.300s", path, first)
		}
	}
	for path, want := range map[string]string{
		"/files/comparison.json":     `"over_time"`,
		"/files/history.svg":         "rose by 60 %",
		"/charts/history?by=threads": `id="chart"`,
	} {
		if !strings.Contains(get(h, "http://localhost"+path).Body.String(), want) {
			t.Errorf("%s lacks %s", path, want)
		}
	}
}
