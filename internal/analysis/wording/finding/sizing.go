package finding

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/judging/judge"
	"github.com/benchctl/benchctl/internal/text/format"
)

// Sizing is the finding of a sizing experiment, apart from who meets the targets: see [Targets].
type Sizing struct {
	Status        judge.Status
	Targets       int // their number
	Writes, Reads float64
	Candidates    []SizedCandidate
	Remote        bool // the test bed includes remote hosts
}

// SizedCandidate is one store and setup of a sizing experiment.
type SizedCandidate struct {
	Name           string
	Store          string // with the settings other than its size
	Nodes          int
	Survives       bool // a failed node
	Status         judge.Status
	Headroom       float64 // the largest multiple of the load that passed, or 0
	MachineLimited bool    // the next multiple was not judged because of this machine
}

// StateMultiple returns a multiple of the load in words, such as "twice this load".
func StateMultiple(multiple float64) string {
	switch {
	case multiple < 1:
		return format.Exact(100*multiple) + " % of this load"
	case multiple == 1:
		return "this load"
	case multiple == 2:
		return "twice this load"
	}
	return format.Exact(multiple) + " times this load"
}

// StateLoad returns a load in words, such as "100 writes and 1,000 reads per second".
func StateLoad(writes, reads float64) string {
	return join(" and ", format.If(writes > 0, stateRate(writes, "write")), format.If(reads > 0, stateRate(reads, "read"))) + " per second"
}

func stateRate(rate float64, noun string) string {
	number := strconv.FormatFloat(rate, 'g', 3, 64)
	if rate >= 10 {
		number = format.Integer(int64(rate + 0.5))
	}
	return number + " " + noun + format.If(number != "1", "s")
}

// Headline names the candidates that meet the targets.
func (s Sizing) Headline() string {
	who, met := s.name(SizedCandidate.passed)
	others, open := s.name(SizedCandidate.open)
	meets := " meet" + format.If(met == 1, "s") + " "
	all := len(s.Candidates)
	targets := s.nameTargets()
	at := " at " + StateLoad(s.Writes, s.Reads)
	var text string
	switch {
	case s.Status == judge.Violated || s.Status == judge.Incomplete:
		return verdictOpenings[s.Status] + ": sizing" + at + "."
	case s.Status == judge.TargetNotJudged:
		text = "No candidate is known to meet " + targets + at
	case met == 0:
		text = "No candidate meets " + targets + at
	case all == 1:
		text = who + meets + targets + at
	case met == all:
		text = "All candidates meet " + targets + at + ", so speed need not decide"
	case open == 0:
		text = "Only " + who + meets + targets + at
	case open == 1:
		text = who + meets + targets + at + "; " + others + " is inconclusive or not judged"
	default:
		text = who + meets + targets + at + "; " + format.Count(open, "candidate") + " are inconclusive or not judged"
	}
	return text + "."
}

// Within limits a sentence to a scope, such as "In the sizing". The sentence may begin with one of the stores, which keep their case.
func Within(scope, sentence string, stores []string) string {
	return scope + ", " + lowerUnlessNamed(sentence, stores)
}

func (s Sizing) nameTargets() string {
	if s.Targets > 1 {
		return "the targets"
	}
	return "the target"
}

// Limited returns a sentence on the candidates for which the test bed cannot carry the stated load, if there are any.
func (s Sizing) Limited() []string {
	who, n := s.name(func(c SizedCandidate) bool { return c.MachineLimited && c.Headroom < 1 })
	testbed := format.Capitalize(NameTestbed(s.Remote))
	return nonEmpty(format.If(n > 0, testbed+" is the limit for "+who+"."))
}

// NameTestbed names the machines of an experiment.
func NameTestbed(remote bool) string {
	if remote {
		return "the test bed"
	}
	return "this machine"
}

// StateSharedHosts says how many failed hosts a cluster survives whose nodes share hosts.
func StateSharedHosts(nodes, hosts, survives int) string {
	spare := "no failed host"
	if survives > 0 {
		spare = format.Count(survives, "failed host")
	}
	return fmt.Sprintf("its %d nodes share %s, so it survives %s", nodes, format.Count(hosts, "host"), spare)
}

const maxClauses = 4

func joinFewClauses(clauses []string) string {
	if more := len(clauses) - maxClauses; more > 1 {
		clauses = append(slices.Clone(clauses[:maxClauses]), fmt.Sprintf("see the table for %d more", more))
	}
	return strings.Join(clauses, "; ")
}

func joinFewNames(names []string) string {
	if more := len(names) - maxClauses; more > 1 {
		names = append(slices.Clone(names[:maxClauses]), fmt.Sprintf("%d more", more))
	}
	return List(names)
}

// RestsOnOneRun follows the name of a candidate whose pass was not repeated.
const RestsOnOneRun = "the result rests on one run"
