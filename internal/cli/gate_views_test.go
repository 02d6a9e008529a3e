package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// gateDir is a directory with an experiment file, its workload and its archive.
type gateDir struct {
	t   *testing.T
	dir string
}

func newGateDir(t *testing.T, files map[string]string) gateDir {
	t.Helper()
	g := gateDir{t, t.TempDir()}
	for name, text := range files {
		g.write(name, text)
	}
	return g
}

func (g gateDir) path(name string) string { return filepath.Join(g.dir, name) }

func (g gateDir) write(name, text string) {
	g.t.Helper()
	if err := os.WriteFile(g.path(name), []byte(text), 0o700); err != nil {
		g.t.Fatal(err)
	}
}

func (g gateDir) read(name string) string {
	g.t.Helper()
	text, err := os.ReadFile(g.path(name))
	if err != nil {
		g.t.Fatal(err)
	}
	return string(text)
}

// start starts benchctl on the archive a.db.
func (g gateDir) start(args ...string) *started {
	g.t.Helper()
	return startIn(g.t, g.dir, nil, g.path("a.db"), args...)
}

// benchctl runs a command, checks its exit code, and returns its standard output.
func (g gateDir) benchctl(code int, args ...string) string {
	g.t.Helper()
	s := g.start(args...)
	if got := s.wait(); got != code {
		g.t.Errorf("%v: exit code %d, want %d:\n%s\n%s", args, got, code, &s.stdout, &s.stderr)
	}
	return s.stdout.String()
}

// verdictIn returns the verdict of a JSON document.
func verdictIn(t *testing.T, document string) jsondoc.Verdict {
	t.Helper()
	var d struct{ Verdict jsondoc.Verdict }
	if err := json.Unmarshal([]byte(document), &d); err != nil {
		t.Fatalf("%v:\n%s", err, document)
	}
	return d.Verdict
}

func pageAt(t *testing.T, address string) string {
	t.Helper()
	response, err := http.Get(address)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v:\n%s", address, response.Status, err, body)
	}
	return string(body)
}

// The first heading of each format. A view must open with its verdict.
var (
	textHeading     = regexp.MustCompile(`\A(.*)`)
	markdownHeading = regexp.MustCompile(`(?m)^## (.*)`)
	htmlHeading     = regexp.MustCompile(`<h2[^>]*>(.*?)</h2>`)
	svgHeading      = regexp.MustCompile(`<title[^>]*>(.*?)</title>`)
	appendixHeading = regexp.MustCompile(`(?s)<details id="appendix">.*?<h2[^>]*>(.*?)</h2>`)

	// A review states a failed gate in the first warning of its first section.
	markdownWarning = regexp.MustCompile(`\A## .*\n\n(?:[^#>].*\n\n)*> (.*)\.\n`)
	htmlWarning     = regexp.MustCompile(`<main>\s*<section class="part">\s*(?:<p>.*</p>\s*)*<blockquote>\s*<p>(.*)\.</p>`)
)

func headingOf(format *regexp.Regexp, text string) string {
	m := format.FindStringSubmatch(text)
	if m == nil {
		return ""
	}
	return strings.ReplaceAll(html.UnescapeString(m[1]), `\`, "")
}

// saysPass matches a verdict, a count or a table cell that reports a pass.
var saysPass = regexp.MustCompile(`No regression found|\d+ passed|(?m)^pass |\| pass |>pass<|"status": "pass"`)

// The effects are far beyond the threshold, and the phase is too short for a warning about
// background load, so the verdicts do not depend on the machine.
const (
	plantedThreshold = "p50>+300%"
	plantedWorkload  = `{name: creates, version: 1, summary: A hundred creates, source: test, keys: {space: thread, choose: sequential},
values: {size: 20}, phases: [{name: load, mix: {create: 1}, ops: 100}]}`
	plantedGate = `name: gate
stores: defective
repeat: 6
threads: 1
setups:
  - {name: baseline, nodes: %[1]d, options: {%[2]s}}
  - {name: candidate, nodes: %[1]d, options: {%[3]s}}
workloads:
  - {workload: creates.yaml, fail_on: ['%[4]s']}
`
	healthy = "defective.delay: 50us"
)

func TestEveryViewShowsTheSameVerdict(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	for _, c := range []struct {
		name                string
		baseline, candidate string
		nodes               int
		status              verdict.Status
		code                int
		// The status and exit code after a resume in which the defect does not recur. The
		// status is empty if the defect is in every run.
		repaired     verdict.Status
		repairedCode int
	}{
		{name: "healthy", candidate: healthy, status: verdict.Pass, code: cmdenv.ExitDone},
		{name: "slower", candidate: "defective.delay: 2ms", status: verdict.Regression, code: cmdenv.ExitThreshold},
		{name: "failing", candidate: healthy + ", defective.failures: 27", status: verdict.Regression, code: cmdenv.ExitThreshold},
		{name: "invalid", baseline: healthy + ", defective.failures: 76", candidate: healthy + ", defective.failures: 76", status: verdict.NotJudged, code: cmdenv.ExitFailed},
		// In these cases the other five repeats would be enough to pass.
		{name: "missing", candidate: healthy + ", defective.defect: " + failedRun, status: verdict.NotJudged, code: cmdenv.ExitFailed, repaired: verdict.Pass},
		{name: "lost node", candidate: healthy + ", defective.defect: " + lostNode, nodes: 2, status: verdict.NotJudged, code: cmdenv.ExitFailed, repaired: verdict.Pass},
		{name: "lost write", candidate: healthy + ", defective.defect: " + lostWrite, status: verdict.Violated, code: cmdenv.ExitViolated,
			repaired: verdict.Violated, repairedCode: cmdenv.ExitViolated},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			g := newGateDir(t, map[string]string{"creates.yaml": plantedWorkload, "armed": ""})
			armed := fmt.Sprintf(", defective.armed: %q", g.path("armed"))
			g.write("gate.yaml", fmt.Sprintf(plantedGate, max(c.nodes, 1), cmp.Or(c.baseline, healthy)+armed, c.candidate+armed, plantedThreshold))
			ran := g.benchctl(c.code, "run", "gate.yaml")
			want := verdictIn(t, g.benchctl(cmdenv.ExitDone, "report", "--json"))
			if want.Status != c.status {
				t.Fatalf("status %q, want %q:\n%s", want.Status, c.status, ran)
			}
			if c.name == "failing" && !regexp.MustCompile(`27.* candidate`).MatchString(want.Headline) {
				t.Errorf("the headline %q omits the failures", want.Headline)
			}
			checkNoPass := func(view, text string) {
				t.Helper()
				if said := saysPass.FindString(text); said != "" && c.status != verdict.Pass {
					t.Errorf("%s says %q:\n%.4000s", view, said, text)
				}
			}
			// A verdict on the thresholds of `compare` is named after the workload, and its sides
			// may be named after their selections.
			same := func(headline string) bool {
				return strings.NewReplacer(": creates@1", ": gate", "label.setup:", "setup ").Replace(headline) == want.Headline
			}
			shows := func(view string, format *regexp.Regexp, text string) {
				t.Helper()
				if got := headingOf(format, text); !same(got) {
					t.Errorf("%s opens with %q, want %q", view, got, want.Headline)
				}
				checkNoPass(view, text)
			}
			holds := func(view, document string) {
				t.Helper()
				got := verdictIn(t, document)
				if got.Status != c.status || !same(got.Headline) || got.Summary != want.Summary || !slices.Equal(got.Regressions, want.Regressions) || len(got.Obstacles) != len(want.Obstacles) {
					t.Errorf("%s has %+v, want %+v", view, got, want)
				}
				checkNoPass(view, document)
			}

			shows("run", textHeading, ran)
			shows("the comment", markdownHeading, g.read("a-gate.md"))
			shows("report", textHeading, g.benchctl(cmdenv.ExitDone, "report", "experiment:1"))
			g.benchctl(cmdenv.ExitDone, "report", "-o", "review")
			showsInReport := func(view, page string) {
				t.Helper()
				shows(view+"'s appendix", appendixHeading, page)
				if c.status != verdict.Pass {
					shows(view, htmlWarning, page)
				}
			}
			showsInReport("index.html", g.read("review/index.html"))
			if c.status != verdict.Pass {
				shows("report.md", markdownWarning, g.read("review/report.md"))
			}
			for name, sides := range map[string][]string{
				"compare --by": {"compare", "--by", "label.setup", "--vs", "baseline"},
				"compare A B":  {"compare", "label.setup:baseline", "label.setup:candidate"},
			} {
				shows(name, textHeading, g.benchctl(cmdenv.ExitDone, sides...))
				shows(name+" --fail-on", textHeading, g.benchctl(c.code, append(sides, "--fail-on", plantedThreshold)...))
			}
			by := []string{"compare", "--by", "label.setup"}
			gated := slices.Concat(by, []string{"--vs", "baseline", "--fail-on", plantedThreshold})
			shows("compare as Markdown", markdownHeading, g.benchctl(cmdenv.ExitDone, append(by, "--format", "markdown")...))
			shows("compare --fail-on as Markdown", markdownHeading, g.benchctl(c.code, append(gated, "--format", "markdown")...))
			holds("compare --json", g.benchctl(cmdenv.ExitDone, append(by, "--json")...))
			holds("compare --fail-on --json", g.benchctl(c.code, append(gated, "--json")...))

			address := served(t, g.path("a.db"))
			for _, page := range []string{"experiments/1", "compare", "compare?select=experiment:1&by=label.setup"} {
				shows(page, htmlHeading, pageAt(t, address+page))
			}
			showsInReport("report.html", pageAt(t, address+"files/report.html"))
			holds("comparison.json", pageAt(t, address+"files/comparison.json"))

			if c.status != verdict.Pass {
				g.benchctl(cmdenv.ExitDone, "plot", "verdict", "-o", "plot.svg")
				shows("plot verdict", svgHeading, g.read("plot.svg"))
				shows("the report's verdict chart", svgHeading, g.read("review/verdict.svg"))
				shows("the web UI's verdict chart", svgHeading, pageAt(t, address+"files/verdict.svg"))
				g.benchctl(cmdenv.ExitDone, "plot", "throughput", "-o", "throughput.svg")
				if title := headingOf(svgHeading, g.read("throughput.svg")); !strings.HasSuffix(title, "?") {
					t.Errorf("the throughput chart claims %q", title)
				}
			}

			// A resume repeats the defective run. Its new timings may change the rest of the
			// headline, and there is one more attempt, so it is compared with a new report.
			for _, asJSON := range []bool{false, true} {
				g.write("armed", "")
				g.write("a-gate.md", "")
				resumed := g.benchctl(c.code, "run", "--resume", "1", fmt.Sprint("--json=", asJSON))
				if want = verdictIn(t, g.benchctl(cmdenv.ExitDone, "report", "--json")); want.Status != c.status {
					t.Errorf("status %q after a resume, want %q", want.Status, c.status)
				}
				if asJSON {
					holds("run --resume --json", resumed)
				} else {
					shows("run --resume", textHeading, resumed)
				}
				shows("the comment after a resume", markdownHeading, g.read("a-gate.md"))
			}
			if c.repaired == "" {
				return
			}
			if err := os.RemoveAll(g.path("armed")); err != nil {
				t.Fatal(err)
			}
			for _, args := range [][]string{{"run", "--resume", "1"}, gated} {
				if got := verdictIn(t, g.benchctl(c.repairedCode, append(args, "--json")...)); got.Status != c.repaired {
					t.Errorf("%v after the repair: %+v, want %q", args, got, c.repaired)
				}
			}
		})
	}
}

// A pipeline may post the comment even after an interrupt, so an earlier pass must not remain.
func TestInterruptedGateDoesNotPass(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	g := newGateDir(t, map[string]string{
		"creates.yaml": plantedWorkload, "a-gate.md": "## No regression found: gate\n\nDetails: `benchctl compare --explain experiment:1`\n",
		"gate.yaml": strings.Replace(fmt.Sprintf(plantedGate, 1, healthy, healthy, plantedThreshold), "repeat: 6", "repeat: 500", 1),
	})
	s := g.start("run", "gate.yaml")
	eventually(t, "enough runs to judge", func() bool { return s.is("(select count(*) from runs where state = 'complete') >= 10") })
	if err := s.cmd.Process.Signal(os.Interrupt); err != nil || s.wait() != cmdenv.ExitInterrupted {
		t.Fatal(err, s.stderr.String())
	}
	if comment := g.read("a-gate.md"); saysPass.MatchString(comment) {
		t.Errorf("the comment:\n%s", comment)
	}
	for code, args := range map[int][]string{cmdenv.ExitDone: {"report"}, cmdenv.ExitFailed: {"compare", "--by", "label.setup", "--vs", "baseline", "--fail-on", plantedThreshold}} {
		if got := verdictIn(t, g.benchctl(code, append(args, "--json")...)); got.Status != verdict.NotJudged {
			t.Errorf("%v: %+v", args, got)
		}
	}

	// Among other runs, the verdict says which experiment it is about.
	g.benchctl(cmdenv.ExitDone, "run", "creates.yaml", "--store", "memory", "--nodes", "1", "--threads", "1")
	if got := verdictIn(t, g.benchctl(cmdenv.ExitDone, "report", "--json")); got.Experiment != 1 || !strings.Contains(got.Headline, "experiment 1") {
		t.Errorf("with a later experiment: %+v", got)
	}
}
