package web_test

import (
	"crypto/sha256"
	"fmt"
	"html"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"golang.org/x/image/font/sfnt"

	"github.com/benchctl/benchctl/internal/app/web"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// commands is a stub implementation of Commands.
type commands struct{}

func (commands) Runs(selection string) string { return "runs " + selection }
func (commands) Show(run int64) string        { return fmt.Sprint("show ", run) }
func (commands) Answer(q web.Question) string { return fmt.Sprintf("%+v", q) }
func (commands) Plot(kind, selection string, _ plot.Options) string {
	return "plot " + kind + selection
}
func (commands) Query(query string) string { return "sql " + query }
func (commands) Check(store string) string { return "check " + store }

// served returns a handler for an archive written by an older benchctl.
func served(t testing.TB, token string) http.Handler {
	t.Helper()
	return shown(t, copied(t, "schema7.db"), token)
}

// copied returns a copy of one of internal/archive's test archives.
func copied(t testing.TB, name string) string {
	t.Helper()
	content, err := os.ReadFile(testenv.ArchiveFixture(name))
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), "a.db")
	if err := os.WriteFile(file, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

// shown returns a handler for an archive file.
func shown(t testing.TB, file, token string) http.Handler {
	t.Helper()
	from, err := archive.OpenReadOnly(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := from.Close(); err != nil {
			t.Error(err)
		}
	})
	s := &web.Server{Archive: from, Program: "benchctl", Commands: commands{}, Names: []string{"bench.example"}, Token: token}
	return s.Handler(t.Context())
}

// get requests a page.
func get(h http.Handler, address string, headers ...string) *httptest.ResponseRecorder {
	r := httptest.NewRequest(http.MethodGet, address, nil)
	for i := 0; i < len(headers); i += 2 {
		r.Header.Set(headers[i], headers[i+1])
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	return w
}

func TestRequestGuard(t *testing.T) {
	h := served(t, "")
	for _, c := range []struct {
		name, address string
		headers       []string
		want          int
	}{
		{"this machine", "http://127.0.0.1:7070/", nil, 200},
		{"by its name", "http://localhost:7070/", nil, 200},
		{"by address of version 6", "http://[::1]:7070/", nil, 200},
		{"by a name that it has", "http://bench.example/", nil, 200},
		{"by a name that somebody has turned to it", "http://evil.example:7070/", nil, 421},
		{"a page of its own", "http://127.0.0.1:7070/live", []string{"Origin", "http://127.0.0.1:7070", "Sec-Fetch-Site", "same-origin"}, 200},
		{"a page of another site", "http://127.0.0.1:7070/", []string{"Origin", "http://evil.example"}, 403},
		{"a page of another port", "http://127.0.0.1:7070/", []string{"Origin", "http://127.0.0.1:8080"}, 403},
		{"a page without an origin", "http://127.0.0.1:7070/", []string{"Origin", "null"}, 403},
		{"a picture on another site", "http://127.0.0.1:7070/files/throughput.svg", []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "no-cors", "Sec-Fetch-Dest", "image"}, 403},
		{"a frame on another site", "http://127.0.0.1:7070/", []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "iframe"}, 403},
		{"a link on another site", "http://127.0.0.1:7070/", []string{"Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "document"}, 200},
		{"its own page behind a proxy", "http://127.0.0.1:7070/complete", []string{"Origin", "https://proxy.example", "Sec-Fetch-Site", "same-origin"}, 200},
		{"its own script behind a proxy without TLS", "http://127.0.0.1:7070/static/charts.js", []string{"Origin", "http://proxy.example"}, 200},
		{"a script on another site", "http://127.0.0.1:7070/static/charts.js", []string{"Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "cors"}, 403},
		{"another site behind a proxy", "http://127.0.0.1:7070/sql", []string{"Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "cors"}, 403},
		{"a sibling site behind a proxy", "http://127.0.0.1:7070/sql", []string{"Origin", "https://other.proxy.example", "Sec-Fetch-Site", "same-site", "Sec-Fetch-Mode", "cors"}, 403},
		{"a rebound name, which is its own origin", "http://evil.example:7070/", []string{"Origin", "http://evil.example:7070", "Sec-Fetch-Site", "same-origin"}, 421},
		{"a script of a rebound name", "http://evil.example:7070/static/charts.js", nil, 421},
		{"a path that leads up", "http://127.0.0.1:7070/static/../../a.db", nil, 400},
		{"the same in disguise", "http://127.0.0.1:7070/static/%2e%2e%2fpages.html", nil, 400},
	} {
		t.Run(c.name, func(t *testing.T) {
			w := get(h, c.address, c.headers...)
			if w.Code != c.want {
				t.Errorf("%d, want %d: %.200s", w.Code, c.want, w.Body)
			}
			if w.Header().Get("Access-Control-Allow-Origin") != "" || !strings.Contains(w.Header().Get("Content-Security-Policy"), "default-src 'self'") {
				t.Errorf("headers %v", w.Header())
			}
		})
	}
	w := httptest.NewRecorder()
	h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "http://127.0.0.1/", nil))
	if w.Code != http.StatusMethodNotAllowed {
		t.Errorf("POST: %d", w.Code)
	}
}

func TestTokenAuthentication(t *testing.T) {
	h := served(t, "secret")
	for _, address := range []string{"http://10.0.0.1/", "http://10.0.0.1/?token=wrong", "http://10.0.0.1/static/pages.js", "http://10.0.0.1/live/events"} {
		if w := get(h, address); w.Code != http.StatusUnauthorized || strings.Contains(w.Body.String(), "secret") {
			t.Errorf("%s: %d %s", address, w.Code, w.Body)
		}
	}
	w := get(h, "http://10.0.0.1//evil.example/?select=state:complete&token=secret")
	if to := w.Header().Get("Location"); w.Code != http.StatusSeeOther || to != "./?select=state%3Acomplete" {
		t.Errorf("it leads to %q with %d", to, w.Code)
	}
	cookie := w.Result().Cookies()[0]
	if !cookie.HttpOnly || strings.Contains(cookie.Value, "secret") {
		t.Errorf("cookie %v", cookie)
	}
	if w := get(h, "http://10.0.0.1/", "Cookie", cookie.Name+"="+cookie.Value); w.Code != 200 {
		t.Errorf("with the cookie: %d", w.Code)
	}
}

// Every page reports that the archive is empty.
func TestAnEmptyArchive(t *testing.T) {
	file := filepath.Join(t.TempDir(), "a.db")
	made, err := archive.Open(t.Context(), file)
	if err != nil {
		t.Fatal(err)
	}
	if err := made.Close(); err != nil {
		t.Fatal(err)
	}
	h := shown(t, file, "")
	for at, want := range map[string]string{
		"/": "no runs yet", "/experiments": "no experiments yet", "/compare": "no runs yet", "/charts/history": "no runs yet", "/plugins": "no runs yet",
		"/runs": "no runs yet", "/files/slides.pdf": "no runs yet",
		"/charts": "no runs yet", "/charts/threads": "no runs yet",
		"/runs/last": "no runs yet", "/files/runs.csv": "no runs yet", "/live": "No run in progress", "/workloads": "create-set-delete", "/sql?query=select+count(*)+from+runs": "1 row",
		"/sql?query=--+why%0D%0A/*+c+*/select+6*7": "1 row",
	} {
		if w := get(h, "http://localhost"+at); w.Code >= 500 || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s", at, w.Code, text(w.Body))
		}
	}
}

var failure = regexp.MustCompile(`(?s)<p class="(?:failed|nothing)"[^>]*>(.*?)</p>`)

// text returns a page's error message, or else its beginning.
func text(page io.Reader) string {
	content, _ := io.ReadAll(page)
	if found := failure.FindSubmatch(content); found != nil {
		return html.UnescapeString(string(found[1]))
	}
	return fmt.Sprintf("%.300s", content)
}

func TestErrorPages(t *testing.T) {
	h := served(t, "")
	for at, want := range map[string]string{
		"/nothing":                     "404 There is no such page.",
		"/runs/77":                     "404 no run 77",
		"/runs/x":                      "404 Invalid run ID",
		"/runs?select=sotre:x":         "400 did you mean store",
		"/compare?select=state:failed": "200 There is nothing to compare",
		"/experiments/x":               "404 Invalid experiment ID",
		"/experiments/999":             "404 ",
		"/runs?select=last+999":        "400 last:999",
		"/runs?select=999":             "400 no experiment 999",
		"/compare?baseline=run:1":      "400 Select the runs to compare",
		"/compare?baseline=run:1&select=run:2&by=store": "400 Clear either",
		"/experiments?note=nothing":                     "404 has a note with these words",
		"/compare?by=op":                                "400 unknown run key",
		"/charts?experiment=99":                         "404 no runs of experiment",
		"/files/review.svg?run=1":                       "400 single run",
		"/charts/pie":                                   "404 Unknown chart",
		"/files/throughput.gif":                         "400 the chart file name must end in",
		"/sql?query=attach+'x'+as+y":                    "200 query rejected: only read-only access to this archive is allowed",
		"/sql?query=--+select%0Aattach+'x'+as+y":        "200 query rejected",
		"/workloads/x":                                  "404 There is no such workload",
		"/runs?select=" + strings.Repeat("x", 5000):     "400 longer than",
	} {
		w := get(h, "http://localhost"+at)
		code, words, _ := strings.Cut(want, " ")
		if said := text(w.Body); fmt.Sprint(w.Code) != code || !strings.Contains(said, words) {
			t.Errorf("%.60s: %d %s, want %s", at, w.Code, said, want)
		}
	}
	// A link from another site fills in the query but does not run it.
	for _, path := range []string{"/sql", "/files/rows.csv"} {
		w := get(h, "http://localhost"+path+"?query=select+7*6", "Sec-Fetch-Site", "cross-site", "Sec-Fetch-Mode", "navigate", "Sec-Fetch-Dest", "document")
		if said := text(w.Body); !strings.Contains(said, "came from another site") || strings.Contains(said, "42") {
			t.Error(path, said)
		}
	}
}

// FuzzQuery requests every page with arbitrary query strings. None may cause a server error or
// be reflected as unescaped HTML.
func FuzzQuery(f *testing.F) {
	h := served(f, "")
	paths := []string{"/", "/experiments", "/compare", "/charts/throughput", "/charts/history", "/charts/sweep", "/charts/verdict", "/files/latency.svg", "/files/runs.csv", "/sql", "/complete", "/difference", "/files/slides.pdf", "/charts", "/files/threads.csv"}
	for _, value := range []string{"", "store:etcd", "(((", `label.x:"<script>alert(1)</script>"`, "last:5 OR", "nodes:1..3 NOT op:set", "/(/", "\x00\xff", "param.size:,"} {
		f.Add(uint8(0), value, value, "2")
		f.Add(uint8(2), value, "store", value)
		f.Add(uint8(4), "", value, value)
	}
	f.Fuzz(func(t *testing.T, path uint8, first, second, third string) {
		at := paths[int(path)%len(paths)]
		query := url.Values{"select": {first}, "by": {second}, "over": {second}, "query": {second}, "vs": {third}, "page": {third}, "baseline": {third}, "filter": {second}}
		w := get(h, "http://localhost"+at+"?"+query.Encode())
		if w.Code >= 500 {
			t.Errorf("%s?%s: %d %s", at, query.Encode(), w.Code, text(w.Body))
		}
		if strings.HasPrefix(w.Header().Get("Content-Type"), "text/html") && strings.Contains(w.Body.String(), "<script>alert") {
			t.Errorf("%s?%s has a script that was asked for", at, query.Encode())
		}
	})
}

// TestUPlotChecksums compares the vendored files with the hashes in their README.
func TestUPlotChecksums(t *testing.T) {
	readme, err := os.ReadFile("static/uplot/README.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"uPlot.esm.js", "uPlot.min.css"} {
		content, err := os.ReadFile("static/uplot/" + name)
		if err != nil {
			t.Fatal(err)
		}
		if line := fmt.Sprintf("%s: %x", name, sha256.Sum256(content)); !strings.Contains(string(readme), line) {
			t.Errorf("the README does not say %s", line)
		}
	}
}

func TestURLsKeepMetrics(t *testing.T) {
	h := served(t, "")
	if w := get(h, "http://127.0.0.1:7070/charts/answers?metric=p95"); w.Code != 200 || !strings.Contains(w.Body.String(), "p95 latency") {
		t.Errorf("%d: %.300s", w.Code, w.Body)
	}
	for _, path := range []string{"/compare", "/charts/answers", "/files/answers.svg", "/files/report.html"} {
		if w := get(h, "http://127.0.0.1:7070"+path+"?metric=p98"); w.Code != 400 || !strings.Contains(w.Body.String(), "unknown metric") {
			t.Errorf("%s: %d: %.300s", path, w.Code, w.Body)
		}
	}
}

func TestComparisonURLsKeepMargin(t *testing.T) {
	h := shown(t, imported(t, twoWeeks()), "")
	if w := get(h, "http://127.0.0.1:7070/compare?margin=2%25"); w.Code != 200 || !strings.Contains(w.Body.String(), "Margin:2%") || !strings.Contains(w.Body.String(), "margin=2%25") {
		t.Errorf("%d: %.300s", w.Code, w.Body)
	}
	if w := get(h, "http://127.0.0.1:7070/compare?margin=wide"); w.Code != 400 || !strings.Contains(w.Body.String(), "invalid margin") {
		t.Errorf("%d: %.300s", w.Code, w.Body)
	}
}

func TestStreamsTellAProxyNotToBuffer(t *testing.T) {
	server := httptest.NewServer(served(t, ""))
	defer server.Close()
	for _, path := range []string{"/live/events", "/sql"} {
		response, err := server.Client().Get(server.URL + path)
		if err != nil {
			t.Fatal(err)
		}
		response.Body.Close()
		if response.Header.Get("X-Accel-Buffering") != "no" {
			t.Errorf("%s: %v", path, response.Header)
		}
	}
}

// severalWorkloads returns an archive whose experiments 1 and 2 have one workload, and 3 has another.
func severalWorkloads(t *testing.T) http.Handler {
	t.Helper()
	const head = "workload,store,op,throughput\n"
	file := imported(t, head+"w,a,get,50\nw,b,get,60\n", head+"w,a,get,20\nw,b,get,30\n", head+"v,c,set,7\n")
	return shown(t, file, "")
}

func TestRedirects(t *testing.T) {
	h := severalWorkloads(t)
	for _, c := range []struct {
		from, to string
		status   int
	}{
		{"/?select=store:a", "./runs?select=store:a", http.StatusOK},
		{"/compare?experiment=2&experiment=1", "./compare?baseline=experiment:1&select=experiment:2", http.StatusOK},
		{"/?compare=yes&experiment=3&experiment=1", "./compare?baseline=experiment:1&select=experiment:3", http.StatusBadRequest}, // of two workloads
		{"/compare?experiment=1&experiment=2&experiment=3", "./compare?by=experiment&select=experiment:1,2,3", http.StatusOK},
	} {
		to := get(h, "http://localhost"+c.from).Header().Get("Location")
		got, _ := url.QueryUnescape(to)
		status := get(h, "http://localhost"+to[1:]).Code
		if got != c.to || status != c.status {
			t.Errorf("%s leads to %s with %d, want %s with %d", c.from, got, status, c.to, c.status)
		}
	}
}

func TestPartsOfComparisons(t *testing.T) {
	h := severalWorkloads(t)
	for _, c := range []struct{ path, has, lacks string }{
		{"/compare?baseline=1&select=2", "/files/report.html?by=experiment&amp;select=", "--notes"},
		{"/compare?baseline=1&select=2", "/files/comparison.json?by=experiment&amp;select=", "--notes"},
		{"/compare?baseline=2&select=1", "&amp;vs=2", "&amp;vs=1"},
		{"/compare?baseline=1&select=2", "<svg", "--notes"},
		{"/compare?select=1&metric=cpu,throughput", "cpu is not shown", "throughput is not shown"},
		{"/compare?select=1&metric=outage", "outage is not shown", "not compared"},
		{"/compare?select=1&by=store&metric=cpu", "cpu is not compared", "cpu is not shown"},
		{"/compare?by=store", "all details&#34;", "--notes"},
		{"/compare?by=store&vs=c", "both store c and another store", "only one store"},
	} {
		body := get(h, "http://localhost"+c.path).Body.String()
		if !strings.Contains(body, c.has) || strings.Contains(body, c.lacks) {
			t.Errorf("%s must have %q, but not %q: %s", c.path, c.has, c.lacks, text(strings.NewReader(body)))
		}
	}
}

func TestAnExperimentWithoutResultsHasItsResumeCommand(t *testing.T) {
	h := served(t, "")
	for id, want := range map[string]bool{"1": false, "2": true, "4": true} { // complete, interrupted and failed
		if got := strings.Contains(get(h, "http://localhost/experiments/"+id).Body.String(), "To resume, run:"); got != want {
			t.Errorf("experiment %s has the command: %t, want %t", id, got, want)
		}
	}
}

func TestTheFontsOfChartsAreServed(t *testing.T) {
	h := served(t, "")
	fonts := map[string]bool{}
	for _, name := range regexp.MustCompile(`url\((\S+\.ttf)\)`).FindAllStringSubmatch(get(h, "http://localhost/static/style.css").Body.String(), -1) {
		file := get(h, "http://localhost/static/"+name[1]).Body
		_, err := sfnt.Parse(file.Bytes())
		if err != nil {
			t.Errorf("%s: %v", name[1], err)
		}
		fonts[file.String()] = true
	}
	if len(fonts) != 2 {
		t.Errorf("got %d fonts, want a regular and a bold one", len(fonts))
	}
}
