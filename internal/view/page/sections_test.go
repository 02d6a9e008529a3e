package page

import (
	"bytes"
	"html"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
	"github.com/benchctl/benchctl/internal/testing/viewtest"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// pageOf returns the outline of the report for records.
func pageOf(t *testing.T, records []comparisontest.Record) string {
	t.Helper()
	c := comparisontest.Compare(t, records)
	differences, err := difference.Criteria{}.Split(c.Comparison, nil, "")
	if err != nil {
		t.Fatal(err)
	}
	page, err := New(Review{Comparison: c, Differences: differences, Archive: "/tmp/a.db", Command: "benchctl report -o review",
		Experiments: []record.Experiment{{ID: 3, Seed: 42, Command: "benchctl run --store a,b"}},
		Draw:        func(*concluded.Workload, string) ([]Chart, error) { return nil, nil }})
	if err != nil {
		t.Fatal(err)
	}
	return outline(viewtest.Printed(t, page.WriteHTML))
}

// outline returns the text of a page, with its headings, links, lists and tables in the notation of Markdown.
func outline(page string) string {
	page = strings.NewReplacer(Style, "", Script, "").Replace(page)
	for _, rule := range [][2]string{
		{`(?s)<nav.*?</nav>`, ""},
		{`<section id="(\w+)"[^>]*>`, "{#$1}"},
		{`<h2[^>]*>`, "## "},
		{`<h3[^>]*>`, "### "},
		{`<a href="(#\w+)">(.*?)</a>`, "[$2]($1)"},
		{`<li>`, "\n- "},
		{`<tr>`, "|"},
		{`</td><td class="interval"[^>]*>`, " "},
		{`</t[dh]>`, " |"},
		{`<t[dh]\b[^>]*>`, " "},
		{`<[^>]*>`, ""},
		{` +`, " "},
	} {
		page = regexp.MustCompile(rule[0]).ReplaceAllString(page, rule[1])
	}
	return html.UnescapeString(page)
}

// section returns the text of one section of a page.
func section(page, title string) string {
	_, text, _ := strings.Cut(page, "\n## "+title+"\n")
	text, _, _ = strings.Cut(text, "\n## ")
	return strings.TrimSpace(text)
}

func TestReportStartsWithConclusion(t *testing.T) {
	one := []int{1}
	busy := func(r *comparisontest.Record) {
		w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
		r.Warnings, r.WarningDetails = []string{w.Text}, []record.Warning{w}
	}
	for name, c := range map[string]struct {
		records []comparisontest.Record
		want    []string // in this order
	}{
		"decided": {viewtest.Measured(10, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "c", Factor: 1, Durability: driver.DurableFsync, Nodes: one}),
			[]string{"b is 1.99× as fast as the runner-up", "All have the same guarantees", "| b | ", "| b 1.99× (1.9"}},
		"invalid": {comparisontest.Changed(viewtest.Measured(10, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: one}), busy),
			[]string{"Invalid result", "as fast as a", "| set ⊘ |", "Do not rely on this result:", "other processes used 1.74 of 2 cores", "Stop the other processes"}},
		"inconclusive": {viewtest.Measured(3, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: one}),
			[]string{"is not judged, because there are too few runs", "As measured, b is ", "too few runs, and are not judged", "| b 1.9× |", " benchctl run --store a,b --repeat 6\n"}},
		"a series is missing": {viewtest.Measured(10, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1, 3}}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: one}),
			[]string{"as fast as a", "no result for b on 3 nodes"}},
		"in-process": {comparisontest.Changed(viewtest.Measured(10, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: one}), func(r *comparisontest.Record) {
			if r.Store == "a" {
				r.Connections = 1
			}
		}), []string{"as fast as a", "This is not like for like: ", "in-process", "round trip (", "† |", "† Not like for like"}},
		"unequal guarantees": {viewtest.Measured(10, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: one}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableMemory, Nodes: one}),
			[]string{"b is 1.99× as fast as a", "This is not like for like: the guarantees differ", "| b 1.99×", "† |", "† Not like for like"}},
	} {
		got := section(pageOf(t, c.records), "Summary")
		rest := got
		for _, want := range c.want {
			var found bool
			if _, rest, found = strings.Cut(rest, want); !found {
				t.Errorf("%s: %q is missing or out of order in\n%s", name, want, got)
				break
			}
		}
	}
}

func TestSummaryOfSeveralWorkloadsLinksToEvidence(t *testing.T) {
	sides := []viewtest.Side{
		{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}},
		{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: []int{1}},
	}
	second := comparisontest.Changed(viewtest.Measured(6, sides...), func(r *comparisontest.Record) { r.Run, r.Workload = r.Run+10_000, "x" })
	page := pageOf(t, append(viewtest.Measured(6, sides...), second...))
	summary := section(page, "Summary")
	if n := len(regexp.MustCompile(`(?m)^\[[wx]@1\]\(#s\d+\) On .*, b is `).FindAllString(summary, -1)); n != 2 {
		t.Errorf("want a line for each workload:\n%s", summary)
	}
	for _, link := range regexp.MustCompile(`\]\(#(\w+)\)`).FindAllStringSubmatch(summary, -1) {
		if strings.Count(page, "{#"+link[1]+"}") != 1 {
			t.Errorf("#%s has no single target", link[1])
		}
	}
}

func TestInvalidWorkloadIsNamed(t *testing.T) {
	sides := []viewtest.Side{
		{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1}},
		{Store: "b", Factor: 2, Durability: driver.DurableFsync, Nodes: []int{1}},
	}
	w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", 1.74), warning.Cores(2), warning.Fraction(0.87))
	busy := comparisontest.Changed(viewtest.Measured(6, sides...), func(r *comparisontest.Record) {
		r.Run, r.Workload, r.Warnings, r.WarningDetails = r.Run+10_000, "x", []string{w.Text}, []record.Warning{w}
	})
	summary := section(pageOf(t, append(viewtest.Measured(6, sides...), busy...)), "Summary")
	if !regexp.MustCompile(`(?s)\[w@1\]\S+ On 1 node .*\[x@1\]\S+ Invalid result.*Do not rely on x@1: other processes`).MatchString(summary) {
		t.Errorf("want only x@1 to be called invalid:\n%s", summary)
	}
}

func TestReportDoesNotRepeatItself(t *testing.T) {
	records := viewtest.Measured(8, viewtest.Side{Store: "a", Factor: 1, Durability: driver.DurableFsync, Nodes: []int{1, 3}}, viewtest.Side{Store: "b", Factor: 2, Durability: driver.DurableMemory, Nodes: []int{1}})
	for i := range records {
		w := warning.BackgroundLoad.New(warning.Phase("set"), warning.Float("used", float64(i)/50), warning.Cores(2), warning.Fraction(float64(i)/100))
		records[i].Warnings, records[i].WarningDetails = []string{w.Text}, []record.Warning{w}
	}
	records[0].Errors = 5
	page := pageOf(t, records)
	_, evidence, _ := strings.Cut(page, "\n## Throughput\n") // the summary quotes the evidence
	for _, said := range []string{"a: writes acknowledged after fsync on a majority", "other processes used", "benchctl run --store a,b", "Experiment 3 (seed 42)", "5 of 800,005 set operations failed"} {
		if n := strings.Count(evidence, said); n != 1 {
			t.Errorf("%q stands %d times in\n%s", said, n, page)
		}
	}
	var titles []string
	for _, m := range regexp.MustCompile(`(?m)^##+ (.*)$`).FindAllStringSubmatch(page, -1) {
		titles = append(titles, m[1])
	}
	want := []string{"Summary", "Throughput", "Latency", "Resource usage", "Statistical details", "Guarantees", "Limits and warnings", "Failures", "Method", "Environment", "How to reproduce"}
	if !slices.Equal(titles, want) {
		t.Errorf("sections %q, want %q", titles, want)
	}
	for _, want := range []string{
		"- b, 1 node, 10 threads, phase set: other processes used 0.460 of 2 cores (23 %) (the worst, in 24 of 24 runs)",
		"| a, 1 node, 10 threads | set | 5 | 800,005 | 0.000625 % |",
		"\nbenchctl report -o review\n",
		"- 3 series, each run 8 times.",
		"| b 2.00× (1.95–2.06) † |",
		"| 1.00 ms ± 2 % | 1.00 MiB ± 0 % |",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("no %q in\n%s", want, page)
		}
	}
}

// The report includes the files that its commands refer to.
func TestReportIncludesInputFiles(t *testing.T) {
	page := Page{}
	page.add(Section{Title: "How to reproduce", Code: []string{"benchctl run a.yaml"}, Files: []File{{"The experiment file a", "name: a\n# ```\nstores: <b>\n"}}})
	written := viewtest.Printed(t, page.WriteHTML)
	for _, want := range []string{"The experiment file a", "name: a\n# ```\nstores: &lt;b&gt;"} {
		if !strings.Contains(written, want) {
			t.Errorf("no %q in the page", want)
		}
	}
}

// The page allows only its own script and style.
func TestReportIsSelfContained(t *testing.T) {
	const hostile = "<script>alert(1)</script>`<img src=x onerror=alert(2)>`"
	page := Page{Title: hostile, Lead: hostile}
	page.add(Section{
		Title: hostile, Text: []string{hostile}, Groups: []tables.Group{{Name: hostile, Notes: []string{hostile}}}, Code: []string{hostile},
		Tables: []tables.Named{{Name: hostile, Columns: []tables.Column{{Name: hostile, Right: false}}, Rows: [][]string{{hostile}}, Folds: true}},
	})
	var b bytes.Buffer
	if err := page.WriteHTML(&b); err != nil {
		t.Fatal(err)
	}
	html := b.String()
	if n := strings.Count(html, "<script>"); n != 1 {
		t.Errorf("%d scripts", n)
	}
	for _, pattern := range []string{`<img`, `\son[a-z]+=`, `\sstyle=`, `\ssrc=`, `https?://`} {
		if found := regexp.MustCompile(pattern).FindString(strings.ReplaceAll(html, "src=x onerror=alert(2)", "")); found != "" {
			t.Errorf("%q stands in the page", found)
		}
	}
	if !strings.Contains(html, "default-src &#39;none&#39;") || len(Script) > 10<<10 {
		t.Errorf("no policy, or a script of %d bytes", len(Script))
	}
}

func TestAMissedRateIsAnAlert(t *testing.T) {
	r := comparisontest.NewRecord("a", 3, 10, "set", 93.7)
	r.Offered.Rate = 200
	c := comparisontest.Compare(t, []comparisontest.Record{r})
	missed := c.Workloads[0].Summarize().Findings.StateShortfalls()[0]
	got := SummarySection(c).Conclusion
	if !slices.ContainsFunc(got.Alerts, func(a Alert) bool { return a.Text == missed }) || strings.Contains(got.Findings[0].Text, missed) {
		t.Errorf("want %q only as an alert: %+v", missed, got)
	}
}
