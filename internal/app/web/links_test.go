package web_test

import (
	"html"
	"maps"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// imported returns an archive with an experiment for each CSV file.
func imported(t *testing.T, csvs ...string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "a.db")
	into, err := archive.Open(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	defer into.Close()
	for _, csv := range csvs {
		importer := exchange.NewImporter(func(string) (record.Workload, bool) { return record.Workload{}, false })
		err := importer.Add("a.csv", strings.NewReader(csv), exchange.CSV, record.Origin{Kind: record.External, Source: "a.csv"})
		if err != nil {
			t.Fatal(err)
		}
		runs, _, err := importer.Runs()
		if err != nil {
			t.Fatal(err)
		}
		if _, err := into.Import(t.Context(), "benchctl import a.csv", runs); err != nil {
			t.Fatal(err)
		}
	}
	return file
}

var (
	linkPattern   = regexp.MustCompile(` (?:href|src|action)="([^"#][^"]*)"`)
	numberPattern = regexp.MustCompile(`/[0-9a-f]+(/|$)`)
	errorPattern  = regexp.MustCompile(`<p class="failed"`)
)

// linksOf returns the targets of a page's links within the web UI.
func linksOf(t *testing.T, page *url.URL, body string) []*url.URL {
	t.Helper()
	var links []*url.URL
	for _, found := range linkPattern.FindAllStringSubmatch(body, -1) {
		to, err := page.Parse(html.UnescapeString(found[1]))
		if err != nil || strings.HasPrefix(found[1], "/") {
			t.Errorf("%s has the link %s, which does not work under a path prefix (%v)", page, found[1], err)
		} else if to.Host == page.Host {
			links = append(links, to)
		}
	}
	return links
}

// kindOf returns the same key for links that differ only in their selection or image format.
// Following one link of each kind keeps the crawl cheap.
func kindOf(link *url.URL) string {
	query := link.Query()
	path := numberPattern.ReplaceAllString(link.Path, "/N$1")
	if strings.HasSuffix(path, ".png") {
		return "png"
	}
	query.Del("select")
	query.Del("run")
	query.Del("experiment")
	return path + "?" + query.Encode()
}

// TestEveryLink crawls the web UI of archives of different shapes. No link may lead to an error.
func TestEveryLink(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	for name, file := range map[string]func(*testing.T) string{
		"complete, failed and interrupted runs": func(t *testing.T) string { return copied(t, "schema7.db") },
		"one run":                               func(t *testing.T) string { return imported(t, "store,op,throughput\na,get,5\n") },
		"a workload with one side": func(t *testing.T) string {
			return imported(t, "workload,store,threads,op,throughput\nboth,a,1,get,5\nboth,b,1,get,6\nalone,a,1,get,7\nalone,a,2,get,8\n")
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := shown(t, file(t), "")
			next := []*url.URL{{Scheme: "http", Host: "localhost", Path: "/"}}
			seen := map[string]bool{kindOf(next[0]): true}
			for ; len(next) > 0; next = next[1:] {
				page := next[0]
				w := get(h, page.String())
				body := w.Body.String()
				// A page that is streamed reports an error in its body. Incomplete runs have no results.
				said := text(w.Body)
				if w.Code != http.StatusOK || errorPattern.MatchString(body) && !strings.HasPrefix(said, "There is nothing to ") {
					t.Errorf("%s: %d %s", page, w.Code, said)
				}
				if !strings.HasPrefix(w.Header().Get("Content-Type"), "text/html") || strings.HasPrefix(page.Path, "/files/") {
					continue
				}
				for _, to := range linksOf(t, page, body) {
					if !seen[kindOf(to)] {
						seen[kindOf(to)] = true
						next = append(next, to)
					}
				}
			}
			for _, path := range []string{"/runs/N", "/compare", "/files/report.html", "/charts/history", "/charts/answers", "/experiments", "/experiments/N", "/live", "/sql", "/workloads/N", "/plugins", "/static/style.css", "/static/pages.js"} {
				if !seen[path+"?"] {
					t.Errorf("nothing leads to %s, only to %v", path, slices.Sorted(maps.Keys(seen)))
				}
			}
		})
	}
}

func TestPagesShowTheScorecard(t *testing.T) {
	h := shown(t, imported(t, "workload,store,threads,op,throughput\nv,a,1,get,5\nv,b,1,get,6\nw,a,1,set,7\nw,b,1,set,8\n"), "")
	for path, want := range map[string]string{
		"/experiments/1":     `<td data-of="b">8[.0]*\b`,
		"/compare":           `<td data-of="b">8[.0]*\b`,
		"/files/report.html": `<span class="result">8[.0]*</span>`,
	} {
		body := get(h, "http://localhost"+path).Body.String()
		if !regexp.MustCompile(want).MatchString(body) {
			t.Errorf("%s has no %s:\n%s", path, want, text(strings.NewReader(body)))
		}
	}
	if document := get(h, "http://localhost/files/comparison.json").Body.String(); !strings.Contains(document, `"review": {`) {
		t.Errorf("the JSON has no scorecard: %.300s", document)
	}
	if style := get(h, "http://localhost/static/style.css").Body.String(); !strings.Contains(style, ".scorecard .is-best") {
		t.Error("the style sheet has no rules for the scorecard")
	}
}

func TestSQLExamplesRun(t *testing.T) {
	h := served(t, "")
	page := &url.URL{Scheme: "http", Host: "localhost", Path: "/sql"}
	examples := moreslices.Filter(linksOf(t, page, get(h, page.String()).Body.String()), func(to *url.URL) bool { return to.Query().Has("query") })
	if len(examples) == 0 {
		t.Fatal("the page has no examples")
	}
	for _, example := range examples {
		if w := get(h, example.String()); !strings.Contains(w.Body.String(), "files/rows.csv") || errorPattern.MatchString(w.Body.String()) {
			t.Errorf("%s\n%s", example.Query().Get("query"), text(w.Body))
		}
	}
}
