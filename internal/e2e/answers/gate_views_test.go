package answers_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/testing/teststores"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// verdictIn returns the verdict of a JSON document.
func verdictIn(t *testing.T, document string) jsondoc.Verdict {
	t.Helper()
	var d struct{ Verdict jsondoc.Verdict }
	if err := json.Unmarshal([]byte(document), &d); err != nil {
		t.Fatalf("%v:\n%s", err, document)
	}
	return d.Verdict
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
		{name: "missing", candidate: healthy + ", defective.defect: " + teststores.FailedRun, status: verdict.NotJudged, code: cmdenv.ExitFailed, repaired: verdict.Pass},
		{name: "lost node", candidate: healthy + ", defective.defect: " + teststores.LostNode, nodes: 2, status: verdict.NotJudged, code: cmdenv.ExitFailed, repaired: verdict.Pass},
		{name: "lost write", candidate: healthy + ", defective.defect: " + teststores.LostWrite, status: verdict.Violated, code: cmdenv.ExitViolated,
			repaired: verdict.Violated, repairedCode: cmdenv.ExitViolated},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			g := clitest.NewGateDir(t, map[string]string{"creates.yaml": plantedWorkload, "armed": ""})
			armed := fmt.Sprintf(", defective.armed: %q", g.Path("armed"))
			g.Write("gate.yaml", fmt.Sprintf(plantedGate, max(c.nodes, 1), cmp.Or(c.baseline, healthy)+armed, c.candidate+armed, plantedThreshold))
			ran := g.Benchctl(c.code, "run", "gate.yaml")
			want := verdictIn(t, g.Benchctl(cmdenv.ExitDone, "report", "--json"))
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
			shows("the comment", markdownHeading, g.Read("a-gate.md"))
			shows("report", textHeading, g.Benchctl(cmdenv.ExitDone, "report", "experiment:1"))
			g.Benchctl(cmdenv.ExitDone, "report", "-o", "review")
			showsInReport := func(view, page string) {
				t.Helper()
				shows(view+"'s appendix", appendixHeading, page)
				if c.status != verdict.Pass {
					shows(view, htmlWarning, page)
				}
			}
			showsInReport("index.html", g.Read("review/index.html"))
			if c.status != verdict.Pass {
				shows("report.md", markdownWarning, g.Read("review/report.md"))
			}
			for name, sides := range map[string][]string{
				"compare --by": {"compare", "--by", "label.setup", "--vs", "baseline"},
				"compare A B":  {"compare", "label.setup:baseline", "label.setup:candidate"},
			} {
				shows(name, textHeading, g.Benchctl(cmdenv.ExitDone, sides...))
				shows(name+" --fail-on", textHeading, g.Benchctl(c.code, append(sides, "--fail-on", plantedThreshold)...))
			}
			by := []string{"compare", "--by", "label.setup"}
			gated := slices.Concat(by, []string{"--vs", "baseline", "--fail-on", plantedThreshold})
			shows("compare as Markdown", markdownHeading, g.Benchctl(cmdenv.ExitDone, append(by, "--format", "markdown")...))
			shows("compare --fail-on as Markdown", markdownHeading, g.Benchctl(c.code, append(gated, "--format", "markdown")...))
			holds("compare --json", g.Benchctl(cmdenv.ExitDone, append(by, "--json")...))
			holds("compare --fail-on --json", g.Benchctl(c.code, append(gated, "--json")...))

			address := clitest.Served(t, g.Path("a.db"))
			for _, page := range []string{"experiments/1", "compare", "compare?select=experiment:1&by=label.setup"} {
				shows(page, htmlHeading, clitest.PageAt(t, address+page))
			}
			showsInReport("report.html", clitest.PageAt(t, address+"files/report.html"))
			holds("comparison.json", clitest.PageAt(t, address+"files/comparison.json"))

			if c.status != verdict.Pass {
				g.Benchctl(cmdenv.ExitDone, "plot", "verdict", "-o", "plot.svg")
				shows("plot verdict", svgHeading, g.Read("plot.svg"))
				shows("the report's verdict chart", svgHeading, g.Read("review/verdict.svg"))
				shows("the web UI's verdict chart", svgHeading, clitest.PageAt(t, address+"files/verdict.svg"))
				g.Benchctl(cmdenv.ExitDone, "plot", "throughput", "-o", "throughput.svg")
				if title := headingOf(svgHeading, g.Read("throughput.svg")); !strings.HasSuffix(title, "?") {
					t.Errorf("the throughput chart claims %q", title)
				}
			}

			// A resume repeats the defective run. Its new timings may change the rest of the
			// headline, and there is one more attempt, so it is compared with a new report.
			for _, asJSON := range []bool{false, true} {
				g.Write("armed", "")
				g.Write("a-gate.md", "")
				resumed := g.Benchctl(c.code, "run", "--resume", "1", fmt.Sprint("--json=", asJSON))
				if want = verdictIn(t, g.Benchctl(cmdenv.ExitDone, "report", "--json")); want.Status != c.status {
					t.Errorf("status %q after a resume, want %q", want.Status, c.status)
				}
				if asJSON {
					holds("run --resume --json", resumed)
				} else {
					shows("run --resume", textHeading, resumed)
				}
				shows("the comment after a resume", markdownHeading, g.Read("a-gate.md"))
			}
			if c.repaired == "" {
				return
			}
			if err := os.RemoveAll(g.Path("armed")); err != nil {
				t.Fatal(err)
			}
			for _, args := range [][]string{{"run", "--resume", "1"}, gated} {
				if got := verdictIn(t, g.Benchctl(c.repairedCode, append(args, "--json")...)); got.Status != c.repaired {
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
	g := clitest.NewGateDir(t, map[string]string{
		"creates.yaml": plantedWorkload, "a-gate.md": "## No regression found: gate\n\nDetails: `benchctl compare --explain experiment:1`\n",
		"gate.yaml": strings.Replace(fmt.Sprintf(plantedGate, 1, healthy, healthy, plantedThreshold), "repeat: 6", "repeat: 500", 1),
	})
	s := g.Start("run", "gate.yaml")
	clitest.Eventually(t, "enough runs to judge", func() bool { return s.Is("(select count(*) from runs where state = 'complete') >= 10") })
	if err := s.Cmd.Process.Signal(os.Interrupt); err != nil || s.Wait() != cmdenv.ExitInterrupted {
		t.Fatal(err, s.Stderr.String())
	}
	if comment := g.Read("a-gate.md"); saysPass.MatchString(comment) {
		t.Errorf("the comment:\n%s", comment)
	}
	for code, args := range map[int][]string{cmdenv.ExitDone: {"report"}, cmdenv.ExitFailed: {"compare", "--by", "label.setup", "--vs", "baseline", "--fail-on", plantedThreshold}} {
		if got := verdictIn(t, g.Benchctl(code, append(args, "--json")...)); got.Status != verdict.NotJudged {
			t.Errorf("%v: %+v", args, got)
		}
	}

	// Among other runs, the verdict says which experiment it is about.
	g.Benchctl(cmdenv.ExitDone, "run", "creates.yaml", "--store", "memory", "--nodes", "1", "--threads", "1")
	if got := verdictIn(t, g.Benchctl(cmdenv.ExitDone, "report", "--json")); got.Experiment != 1 || !strings.Contains(got.Headline, "experiment 1") {
		t.Errorf("with a later experiment: %+v", got)
	}
}
