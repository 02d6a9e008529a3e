package clitest

import (
	"encoding/json"
	"html"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/sizing"
	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/results/listing"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const (
	exampleStores = "name: example, threads: 1, stores: [memory, planted], setups: [{nodes: 1, options: {memory.delay: 3ms}}], "
	exampleGate   = "name: example, threads: 1, stores: memory, setups: [{name: slow, nodes: 1, options: {memory.delay: 3ms}}, {name: fast, nodes: 1}], " +
		"workloads: [{workload: creates.yaml, fail_on: ['p50>+10%']}], "
	raisedWorkload = "{workload: creates.yaml, params: {ops: [10, 20, 40]}, raise: ops}"
)

// ExampleTarget is the target of the example experiments that need one.
const ExampleTarget = "max<1min"

// kindExamples holds the fields of a small experiment of each kind.
var kindExamples = map[*design.Kind]string{
	design.PlainKind:            exampleStores + "repeat: 4, workloads: [creates.yaml]",
	design.UntilDecidedKind:     exampleStores + "repeat: 8, until_decided: 5%, workloads: [creates.yaml]",
	design.HeadlineKind:         exampleStores + "repeat: 7, budget: 1h, workloads: [creates.yaml]",
	design.ScorecardKind:        exampleStores + "repeat: 2, scorecard: true, workloads: [creates.yaml, large.yaml]",
	design.DecidedScorecardKind: exampleStores + "repeat: 8, scorecard: true, until_decided: 5%, workloads: [creates.yaml, large.yaml]",
	design.GateKind:             exampleGate + "repeat: 6",
	design.AdaptiveGateKind:     exampleGate + "repeat: 7, budget: 1h",
	design.CapacityKind:         exampleStores + "require: [" + ExampleTarget + "], workloads: [" + raisedWorkload + "]",
	design.SizingKind:           exampleStores + "require: [" + ExampleTarget + "], sizing: [1, 2], workloads: [paced.yaml]",
}

// ExampleDir returns a directory with example.yaml, a small experiment of the given kind, and its workloads.
func ExampleDir(t *testing.T, k *design.Kind) GateDir {
	g := NewGateDir(t, map[string]string{"example.yaml": "{" + kindExamples[k] + "}"})
	testenv.Must(t, os.CopyFS(g.Dir, os.DirFS(testenv.Fixture("kinds"))))
	return g
}

// Ended runs a command whose verdict may depend on the machine's load.
func (g GateDir) Ended(args ...string) *Process {
	g.T.Helper()
	s := g.Start(args...)
	s.Ends(strings.Join(args, " "), cmdenv.ExitDone, cmdenv.ExitFailed, cmdenv.ExitThreshold)
	return s
}

func decodeOutput[T any](s *Process) (document T) {
	s.T.Helper()
	err := json.Unmarshal(s.Stdout.Bytes(), &document)
	if err != nil {
		s.T.Fatalf("%v: %v\n%s", s.Cmd.Args, err, &s.Stderr)
	}
	return document
}

// Conclusion is the part of a JSON document that states a conclusion.
type Conclusion struct {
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

// Headlines returns the headline of the verdict, or else that of each workload.
func (c Conclusion) Headlines() (all []string) {
	if c.Verdict != nil {
		return []string{c.Verdict.Headline}
	}
	for _, l := range c.Workloads {
		all = append(all, l.Summary.Headline)
	}
	return all
}

// Reported runs `report` or `compare` with --json, and returns its conclusion.
func (g GateDir) Reported(args ...string) Conclusion {
	s := g.Ended(append(args, "--json")...)
	if args[0] == "compare" {
		return decodeOutput[struct{ Compared Conclusion }](s).Compared
	}
	return decodeOutput[Conclusion](s)
}

// Listed returns the first experiment that `experiments` lists.
func (g GateDir) Listed() listing.Listed {
	return decodeOutput[listing.Listing](g.Ended("experiments", "--json")).Experiments[0]
}

// ExperimentPage returns the web UI's page of experiment 1, with its HTML entities decoded.
func (g GateDir) ExperimentPage() string {
	return html.UnescapeString(PageAt(g.T, strings.TrimSuffix(Served(g.T, g.Path("a.db")), "/")+"/experiments/1"))
}

// CheckRemaining checks that every view says whether work remains.
func (g GateDir) CheckRemaining(when string, want bool) {
	g.T.Helper()
	resumes := regexp.MustCompile(`To resume it:\s+benchctl run --resume 1`)
	for view, got := range map[string]bool{
		"experiments": g.Listed().State == "interrupted",
		"report":      resumes.MatchString(g.Benchctl(cmdenv.ExitDone, "report")),
		"the page":    strings.Contains(g.ExperimentPage(), "is unfinished"),
		"a dry run":   len(decodeOutput[struct{ Runs []json.RawMessage }](g.Ended("run", "--resume", "1", "--dry-run", "--json")).Runs) > 0,
	} {
		// On a busy machine a step may be invalid, and a resume may then measure it once more.
		if view == "a dry run" && got && !want && strings.Contains(g.Benchctl(cmdenv.ExitDone, "report"), string(sizing.StepNotJudged)) {
			continue
		}
		if got != want {
			g.T.Errorf("%s, work remains according to %s: %v, want %v", when, view, got, want)
		}
	}
}
