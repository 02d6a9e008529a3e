package answers_test

import (
	"database/sql"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload"
)

func TestEveryKindHasAnExample(t *testing.T) {
	for _, k := range design.Kinds {
		g := clitest.ExampleDir(t, k)
		spec, err := experiment.ParseFile("example.yaml", []byte(g.Read("example.yaml")), func(name string) (*workload.Definition, error) {
			return workload.Parse(name, []byte(g.Read(name)))
		})
		if err != nil || spec.Kind() != k {
			t.Errorf("the example of %s is %s: %v", k.Noun, spec.Kind().Noun, err)
		}
	}
}

// measuredExample is the example of a kind, as experiment 1 of its own archive.
type measuredExample struct {
	clitest.GateDir
	kind *design.Kind
	run  *clitest.Process // the command that finished it
}

func TestLawsOfKinds(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	laws := map[string]func(measuredExample){
		"one conclusion":    measuredExample.checkOneConclusion,
		"the same slides":   measuredExample.checkSlides,
		"remaining work":    measuredExample.checkEveryStop,
		"steps stay inside": measuredExample.checkStepsStayInside,
		"other targets":     measuredExample.checkOtherTargets,
	}
	for _, k := range design.Kinds {
		t.Run(k.Noun, func(t *testing.T) {
			t.Parallel()
			g := clitest.ExampleDir(t, k)
			first := g.Start("run", "example.yaml")
			clitest.Eventually(t, "a complete run", func() bool { return first.Is("exists (select 1 from runs where state = 'complete')") })
			testenv.Must(t, first.Cmd.Process.Signal(syscall.SIGINT))
			first.Wait()
			g.CheckRemaining("after an interrupt", strings.Contains(first.Stderr.String(), "to resume: "))
			run := g.Ended("run", "--resume", "1")
			for name, check := range laws {
				t.Run(name, func(t *testing.T) { check(measuredExample{clitest.GateDir{T: t, Dir: g.Dir}, k, run}) })
			}
		})
	}
}

// copied returns a directory with the same archive and input files.
func (m measuredExample) copied() clitest.GateDir {
	g := clitest.ExampleDir(m.T, m.kind)
	execSQL(m.GateDir, "vacuum into ?", g.Path("a.db"))
	return g
}

func execSQL(g clitest.GateDir, statement string, args ...any) {
	g.T.Helper()
	db, err := sql.Open("sqlite3", g.Path("a.db"))
	testenv.Must(g.T, err)
	defer db.Close()
	_, err = db.Exec(statement, args...)
	testenv.Must(g.T, err)
}

// ranksSteps matches a conclusion that compares the stores over all steps of a search.
var ranksSteps = regexp.MustCompile(`Invalid result|[Tt]oo few runs|lead in ops|as fast as|should settle it`)

var undecided = regexp.MustCompile(`[Tt]oo few runs|inconclusive`)

// states reports whether a text has a sentence. A tie names the baseline first, and that may differ.
func states(text, sentence string) bool {
	ordered := strings.NewReplacer("planted and memory", "memory and planted")
	return strings.Contains(ordered.Replace(text), ordered.Replace(sentence))
}

func (m measuredExample) checkOneConclusion() {
	compare := []string{"compare", "--by", "store"}
	if m.kind.Fields&design.HasFailOn != 0 {
		compare = []string{"compare", "--by", results.SetupKey, "--vs", "slow"}
	}
	want := m.Reported("report")
	if len(want.Workloads) == 0 || m.kind.Judged != (want.Verdict != nil) {
		m.T.Fatalf("the report is %+v", want)
	}
	if got := m.Reported(compare...).Headlines(); !slices.EqualFunc(got, want.Headlines(), states) {
		m.T.Errorf("compare concludes %q, and report %q", got, want.Headlines())
	}
	views := map[string]string{
		"run":         m.run.Stdout.String(),
		"report":      m.Benchctl(cmdenv.ExitDone, "report"),
		"compare":     m.Benchctl(cmdenv.ExitDone, compare...),
		"experiments": fmt.Sprint(m.Listed().Findings),
		"the page":    m.ExperimentPage(),
	}
	if m.kind.Fields&design.HasScorecard != 0 { // its text has only the scorecard
		views["run"] = m.Benchctl(cmdenv.ExitDone, "run", "--resume", "1", "--json")
	}
	for name, text := range views {
		for i, headline := range want.Headlines() {
			inFull := want.Verdict == nil && states(text, want.Workloads[i].Summary.Sentences[0])
			if want.Verdict != nil && want.Verdict.Sizing != nil && (name == "run" || name == "the page") { // they have the verdict's longer form instead
				inFull = len(want.Verdict.Findings) > 0 && states(text, want.Verdict.Findings[0])
			}
			if want.Review != nil && name == "report" { // it begins with the review's shorter form
				inFull = inFull || states(text, want.Review.Finding)
			}
			if want.Verdict == nil && undecided.MatchString(headline) { // an answer says that in its cells or its footer
				inFull = inFull || undecided.MatchString(text)
			}
			if !inFull && !states(text, headline) {
				m.T.Errorf("%s lacks the conclusion %q:\n%s", name, headline, text)
			}
		}
		if m.kind.Search && ranksSteps.MatchString(text) {
			m.T.Errorf("%s has a second conclusion: %s", name, ranksSteps.FindString(text))
		}
	}
	if s := want.Workloads[0].Summary; m.kind.Search && (len(s.Invalid) > 0 || !strings.HasPrefix(want.Verdict.Headline, s.Headline)) {
		m.T.Errorf("JSON has a second conclusion: %s", s.Headline)
	}
	if m.kind.Search {
		checkChartsOfSearch(m.T, drawnCharts(m.T, m.Path("a.db"), "experiment:1", plot.All...))
	}
}

// slidesOf returns the PNG files in the report that a command wrote, and checks that it named their deck.
func slidesOf(g clitest.GateDir, s *clitest.Process) map[string]string {
	index := regexp.MustCompile(`wrote (.*)/index.html`).FindStringSubmatch(s.Stderr.String())
	if index == nil {
		return nil
	}
	slides := map[string]string{}
	dir := os.DirFS(index[1])
	testenv.Must(g.T, fs.WalkDir(dir, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".png" {
			return err
		}
		if !strings.Contains(s.Stderr.String(), "slides.pdf") {
			g.T.Errorf("%s does not name the deck with %s", s.Cmd.Args[1], name)
		}
		content, err := fs.ReadFile(dir, name)
		slides[name] = string(content)
		return err
	}))
	return slides
}

func (m measuredExample) checkSlides() {
	written := slidesOf(m.GateDir, m.run)
	if m.kind.Slides != (len(written) > 0) {
		m.T.Fatalf("the command wrote %d slides:\n%s", len(written), &m.run.Stderr)
	}
	if !m.kind.Slides {
		return
	}
	again := slidesOf(m.GateDir, m.Ended("report", "1", "-o", m.Path("again")))
	if !maps.Equal(written, again) {
		m.T.Errorf("the slides %v differ from those of report, %v", slices.Sorted(maps.Keys(written)), slices.Sorted(maps.Keys(again)))
	}
}

// checkEveryStop takes runs from the end of the archive, as if the experiment had stopped there.
func (m measuredExample) checkEveryStop() {
	m.CheckRemaining("at the end", false)
	const last = "(select max(id) from runs)"
	const secondComplete = "(select id from runs where state = 'complete' order by id limit 1 offset 1)"
	for when, statement := range map[string]string{
		"in the last run":       "update runs set seal = null, state = 'interrupted' where id = " + last,
		"before the last run":   "delete from runs where id = " + last,
		"after the first round": "delete from runs where id > " + secondComplete,
	} {
		g := m.copied()
		execSQL(g, statement)
		g.CheckRemaining(when, true)
	}
}

func (m measuredExample) checkStepsStayInside() {
	if !m.kind.Search {
		return
	}
	g := m.copied()
	searched := g.Listed().Workloads[0]
	g.Benchctl(cmdenv.ExitDone, "run", "large.yaml", "--store", "memory,planted", "--nodes", "1", "--threads", "1", "--repeat", "1")
	for _, command := range []string{"compare memory planted", "compare --by store", "history store:memory"} {
		text := g.Benchctl(cmdenv.ExitDone, strings.Fields(command)...)
		if strings.Contains(text, searched+"@") || !strings.Contains(text, "Left out: experiment 1") {
			m.T.Errorf("%s does not leave out the search:\n%s", command, text)
		}
	}
	text := g.Benchctl(cmdenv.ExitDone, "compare", "--by", "store", "experiment:1", "phase:load")
	if !ranksSteps.MatchString(text) {
		m.T.Errorf("a selected step is not compared:\n%s", text)
	}
}

func (m measuredExample) checkOtherTargets() {
	if !m.kind.Search {
		return
	}
	own := m.Ended("report", "1", "--require", clitest.ExampleTarget)
	if own.Stdout.String() != m.Benchctl(cmdenv.ExitDone, "report", "1") || own.Cmd.ProcessState.ExitCode() != m.run.Cmd.ProcessState.ExitCode() {
		m.T.Errorf("its own target changes the answer (%s):\n%s", own.Cmd.ProcessState, &own.Stdout)
	}
	before := m.Reported("report", "1").Verdict
	for target, passes := range map[string]bool{"max<2min": before.Status == verdict.Pass, "max<1ns": false} {
		v := m.Reported("report", "1", "--require", target).Verdict
		if v.Experiment != 1 || len(v.Obstacles) > 0 || passes != (v.Status == verdict.Pass) {
			m.T.Errorf("the verdict on %s is %+v", target, v)
		}
	}
	// Every operation of memory takes 3 ms, and the other store must not pass in its place.
	m.Benchctl(cmdenv.ExitThreshold, "report", "1", "store:memory", "--require", "mean<2500us")
	m.Benchctl(cmdenv.ExitUsage, "report", "1", "--require", "lock:p99<1s")
}

func TestSizingChartHasTheNamedStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	g := clitest.ExampleDir(t, design.SizingKind)
	g.Ended("run", "example.yaml", "--repeat", "1")
	g.Ended("run", "example.yaml", "--repeat", "1", "--store", "memory", "--require", "max<1h") // another question
	g.Benchctl(cmdenv.ExitDone, "run", "large.yaml", "--store", "memory", "--nodes", "1", "--threads", "1")
	for selection, omits := range map[string]bool{"store:memory,planted": false, "workload:paced": true} {
		s := g.Ended("plot", "target", selection, "-o", "target.svg")
		for _, text := range []string{s.Stderr.String(), g.Read("target.svg")} {
			if strings.Contains(text, "Left out: planted") != omits {
				t.Errorf("%s: want a note on the omitted store: %v\n%s", selection, omits, &s.Stderr)
			}
		}
		if !strings.Contains(g.Read("target.svg"), "planted") {
			t.Errorf("%s: the chart omits a store silently", selection)
		}
	}
}
