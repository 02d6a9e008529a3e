package cli

import (
	"database/sql"
	"encoding/json"
	"fmt"
	"html"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/plot"
	"github.com/benchctl/benchctl/internal/workload"
)

const (
	exampleStores = "name: example, threads: 1, stores: [memory, planted], setups: [{nodes: 1, options: {memory.delay: 3ms}}], "
	exampleGate   = "name: example, threads: 1, stores: memory, setups: [{name: slow, nodes: 1, options: {memory.delay: 3ms}}, {name: fast, nodes: 1}], " +
		"workloads: [{workload: creates.yaml, fail_on: ['p50>+10%']}], "
	exampleTarget = "max<1min"
)

// kindExamples holds the fields of a small experiment of each kind.
var kindExamples = map[*design.Kind]string{
	design.PlainKind:            exampleStores + "repeat: 4, workloads: [creates.yaml]",
	design.UntilDecidedKind:     exampleStores + "repeat: 8, until_decided: 5%, workloads: [creates.yaml]",
	design.HeadlineKind:         exampleStores + "repeat: 7, budget: 1h, workloads: [creates.yaml]",
	design.ScorecardKind:        exampleStores + "repeat: 2, scorecard: true, workloads: [creates.yaml, large.yaml]",
	design.DecidedScorecardKind: exampleStores + "repeat: 8, scorecard: true, until_decided: 5%, workloads: [creates.yaml, large.yaml]",
	design.GateKind:             exampleGate + "repeat: 6",
	design.AdaptiveGateKind:     exampleGate + "repeat: 7, budget: 1h",
	design.CapacityKind:         exampleStores + "require: [" + exampleTarget + "], workloads: [{workload: creates.yaml, params: {ops: [10, 20, 40]}, raise: ops}]",
	design.SizingKind:           exampleStores + "require: [" + exampleTarget + "], sizing: [1, 2], workloads: [paced.yaml]",
}

func TestEveryKindHasAnExample(t *testing.T) {
	for _, k := range design.Kinds {
		g := exampleDir(t, k)
		spec, err := experiment.ParseFile("example.yaml", []byte(g.read("example.yaml")), func(name string) (*workload.Definition, error) {
			return workload.Parse(name, []byte(g.read(name)))
		})
		if err != nil || spec.Kind() != k {
			t.Errorf("the example of %s is %s: %v", k.Noun, spec.Kind().Noun, err)
		}
	}
}

func exampleDir(t *testing.T, k *design.Kind) gateDir {
	g := newGateDir(t, map[string]string{"example.yaml": "{" + kindExamples[k] + "}"})
	testenv.Must(t, os.CopyFS(g.dir, os.DirFS("testdata/kinds")))
	return g
}

// ended runs a command whose verdict may depend on the machine's load.
func (g gateDir) ended(args ...string) *started {
	g.t.Helper()
	s := g.start(args...)
	s.ends(strings.Join(args, " "), cmdenv.ExitDone, cmdenv.ExitFailed, cmdenv.ExitThreshold)
	return s
}

// measuredExample is the example of a kind, as experiment 1 of its own archive.
type measuredExample struct {
	gateDir
	kind *design.Kind
	run  *started // the command that finished it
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
			g := exampleDir(t, k)
			first := g.start("run", "example.yaml")
			eventually(t, "a complete run", func() bool { return first.is("exists (select 1 from runs where state = 'complete')") })
			testenv.Must(t, first.cmd.Process.Signal(syscall.SIGINT))
			first.wait()
			g.checkRemaining("after an interrupt", strings.Contains(first.stderr.String(), "to resume: "))
			run := g.ended("run", "--resume", "1")
			for name, check := range laws {
				t.Run(name, func(t *testing.T) { check(measuredExample{gateDir{t, g.dir}, k, run}) })
			}
		})
	}
}

// copied returns a directory with the same archive and input files.
func (m measuredExample) copied() gateDir {
	g := exampleDir(m.t, m.kind)
	execSQL(m.gateDir, "vacuum into ?", g.path("a.db"))
	return g
}

func execSQL(g gateDir, statement string, args ...any) {
	g.t.Helper()
	db, err := sql.Open("sqlite3", g.path("a.db"))
	testenv.Must(g.t, err)
	defer db.Close()
	_, err = db.Exec(statement, args...)
	testenv.Must(g.t, err)
}

func decodeOutput[T any](s *started) (document T) {
	s.t.Helper()
	err := json.Unmarshal(s.stdout.Bytes(), &document)
	if err != nil {
		s.t.Fatalf("%v: %v\n%s", s.cmd.Args, err, &s.stderr)
	}
	return document
}

// conclusionOf is the part of a JSON document that states a conclusion.
type conclusionOf struct {
	Review    *struct{ Finding string }
	Verdict   *verdict.Verdict
	Workloads []struct {
		Summary struct {
			Headline  string
			Sentences []string
			Invalid   []json.RawMessage
		}
	}
}

func (c conclusionOf) headlines() (all []string) {
	if c.Verdict != nil {
		return []string{c.Verdict.Headline}
	}
	for _, l := range c.Workloads {
		all = append(all, l.Summary.Headline)
	}
	return all
}

func (g gateDir) reported(args ...string) conclusionOf {
	s := g.ended(append(args, "--json")...)
	if args[0] == "compare" {
		return decodeOutput[struct{ Compared conclusionOf }](s).Compared
	}
	return decodeOutput[conclusionOf](s)
}

func (g gateDir) listed() listing.Listed {
	return decodeOutput[listing.Listing](g.ended("experiments", "--json")).Experiments[0]
}

func (g gateDir) experimentPage() string {
	return html.UnescapeString(pageAt(g.t, strings.TrimSuffix(served(g.t, g.path("a.db")), "/")+"/experiments/1"))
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
	want := m.reported("report")
	if len(want.Workloads) == 0 || m.kind.Judged != (want.Verdict != nil) {
		m.t.Fatalf("the report is %+v", want)
	}
	if got := m.reported(compare...).headlines(); !slices.EqualFunc(got, want.headlines(), states) {
		m.t.Errorf("compare concludes %q, and report %q", got, want.headlines())
	}
	views := map[string]string{
		"run":         m.run.stdout.String(),
		"report":      m.benchctl(cmdenv.ExitDone, "report"),
		"compare":     m.benchctl(cmdenv.ExitDone, compare...),
		"experiments": fmt.Sprint(m.listed().Findings),
		"the page":    m.experimentPage(),
	}
	if m.kind.Fields&design.HasScorecard != 0 { // its text has only the scorecard
		views["run"] = m.benchctl(cmdenv.ExitDone, "run", "--resume", "1", "--json")
	}
	for name, text := range views {
		for i, headline := range want.headlines() {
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
				m.t.Errorf("%s lacks the conclusion %q:\n%s", name, headline, text)
			}
		}
		if m.kind.Search && ranksSteps.MatchString(text) {
			m.t.Errorf("%s has a second conclusion: %s", name, ranksSteps.FindString(text))
		}
	}
	if s := want.Workloads[0].Summary; m.kind.Search && (len(s.Invalid) > 0 || !strings.HasPrefix(want.Verdict.Headline, s.Headline)) {
		m.t.Errorf("JSON has a second conclusion: %s", s.Headline)
	}
	if m.kind.Search {
		checkChartsOfSearch(m.t, drawnCharts(m.t, m.path("a.db"), "experiment:1", plot.All...))
	}
}

// slidesOf returns the PNG files in the report that a command wrote, and checks that it named their deck.
func slidesOf(g gateDir, s *started) map[string]string {
	index := regexp.MustCompile(`wrote (.*)/index.html`).FindStringSubmatch(s.stderr.String())
	if index == nil {
		return nil
	}
	slides := map[string]string{}
	dir := os.DirFS(index[1])
	testenv.Must(g.t, fs.WalkDir(dir, ".", func(name string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(name) != ".png" {
			return err
		}
		if !strings.Contains(s.stderr.String(), "slides.pdf") {
			g.t.Errorf("%s does not name the deck with %s", s.cmd.Args[1], name)
		}
		content, err := fs.ReadFile(dir, name)
		slides[name] = string(content)
		return err
	}))
	return slides
}

func (m measuredExample) checkSlides() {
	written := slidesOf(m.gateDir, m.run)
	if m.kind.Slides != (len(written) > 0) {
		m.t.Fatalf("the command wrote %d slides:\n%s", len(written), &m.run.stderr)
	}
	if !m.kind.Slides {
		return
	}
	again := slidesOf(m.gateDir, m.ended("report", "1", "-o", m.path("again")))
	if !maps.Equal(written, again) {
		m.t.Errorf("the slides %v differ from those of report, %v", slices.Sorted(maps.Keys(written)), slices.Sorted(maps.Keys(again)))
	}
}

// checkRemaining checks that every view says whether work remains.
func (g gateDir) checkRemaining(when string, want bool) {
	g.t.Helper()
	resumes := regexp.MustCompile(`To resume it:\s+benchctl run --resume 1`)
	for view, got := range map[string]bool{
		"experiments": g.listed().State == "interrupted",
		"report":      resumes.MatchString(g.benchctl(cmdenv.ExitDone, "report")),
		"the page":    strings.Contains(g.experimentPage(), "is unfinished"),
		"a dry run":   len(decodeOutput[struct{ Runs []json.RawMessage }](g.ended("run", "--resume", "1", "--dry-run", "--json")).Runs) > 0,
	} {
		// On a busy machine a step may be invalid, and a resume may then measure it once more.
		if view == "a dry run" && got && !want && strings.Contains(g.benchctl(cmdenv.ExitDone, "report"), string(sizing.StepNotJudged)) {
			continue
		}
		if got != want {
			g.t.Errorf("%s, work remains according to %s: %v, want %v", when, view, got, want)
		}
	}
}

// checkEveryStop takes runs from the end of the archive, as if the experiment had stopped there.
func (m measuredExample) checkEveryStop() {
	m.checkRemaining("at the end", false)
	const last = "(select max(id) from runs)"
	const secondComplete = "(select id from runs where state = 'complete' order by id limit 1 offset 1)"
	for when, statement := range map[string]string{
		"in the last run":       "update runs set seal = null, state = 'interrupted' where id = " + last,
		"before the last run":   "delete from runs where id = " + last,
		"after the first round": "delete from runs where id > " + secondComplete,
	} {
		g := m.copied()
		execSQL(g, statement)
		g.checkRemaining(when, true)
	}
}

func (m measuredExample) checkStepsStayInside() {
	if !m.kind.Search {
		return
	}
	g := m.copied()
	searched := g.listed().Workloads[0]
	g.benchctl(cmdenv.ExitDone, "run", "large.yaml", "--store", "memory,planted", "--nodes", "1", "--threads", "1", "--repeat", "1")
	for _, command := range []string{"compare memory planted", "compare --by store", "history store:memory"} {
		text := g.benchctl(cmdenv.ExitDone, strings.Fields(command)...)
		if strings.Contains(text, searched+"@") || !strings.Contains(text, "Left out: experiment 1") {
			m.t.Errorf("%s does not leave out the search:\n%s", command, text)
		}
	}
	text := g.benchctl(cmdenv.ExitDone, "compare", "--by", "store", "experiment:1", "phase:load")
	if !ranksSteps.MatchString(text) {
		m.t.Errorf("a selected step is not compared:\n%s", text)
	}
}

func (m measuredExample) checkOtherTargets() {
	if !m.kind.Search {
		return
	}
	own := m.ended("report", "1", "--require", exampleTarget)
	if own.stdout.String() != m.benchctl(cmdenv.ExitDone, "report", "1") || own.cmd.ProcessState.ExitCode() != m.run.cmd.ProcessState.ExitCode() {
		m.t.Errorf("its own target changes the answer (%s):\n%s", own.cmd.ProcessState, &own.stdout)
	}
	before := m.reported("report", "1").Verdict
	for target, passes := range map[string]bool{"max<2min": before.Status == verdict.Pass, "max<1ns": false} {
		v := m.reported("report", "1", "--require", target).Verdict
		if v.Experiment != 1 || len(v.Obstacles) > 0 || passes != (v.Status == verdict.Pass) {
			m.t.Errorf("the verdict on %s is %+v", target, v)
		}
	}
	// Every operation of memory takes 3 ms, and the other store must not pass in its place.
	m.benchctl(cmdenv.ExitThreshold, "report", "1", "store:memory", "--require", "mean<2500us")
	m.benchctl(cmdenv.ExitUsage, "report", "1", "--require", "lock:p99<1s")
}

func TestSizingChartHasTheNamedStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	g := exampleDir(t, design.SizingKind)
	g.ended("run", "example.yaml", "--repeat", "1")
	g.ended("run", "example.yaml", "--repeat", "1", "--store", "memory", "--require", "max<1h") // another question
	g.benchctl(cmdenv.ExitDone, "run", "large.yaml", "--store", "memory", "--nodes", "1", "--threads", "1")
	for selection, omits := range map[string]bool{"store:memory,planted": false, "workload:paced": true} {
		s := g.ended("plot", "target", selection, "-o", "target.svg")
		for _, text := range []string{s.stderr.String(), g.read("target.svg")} {
			if strings.Contains(text, "Left out: planted") != omits {
				t.Errorf("%s: want a note on the omitted store: %v\n%s", selection, omits, &s.stderr)
			}
		}
		if !strings.Contains(g.read("target.svg"), "planted") {
			t.Errorf("%s: the chart omits a store silently", selection)
		}
	}
}
