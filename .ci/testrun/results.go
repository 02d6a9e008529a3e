package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// result is the outcome of a test or subtest.
type result struct {
	Package   pkg
	Test      string // empty for a failure of the binary outside any test
	Action    string // pass, fail or skip
	Needs     testenv.Requirement
	InCluster bool // it ran inside .ci/kubernetes
	Seconds   float64
	Output    string
}

// parse reads the events of test2json. exit is the error that the process ended with.
func parse(j job, events []byte, exit error) []result {
	var results []result
	running := map[string]*result{"": {Package: j.pkg, Action: "fail"}}
	for line := range bytes.Lines(events) {
		var e struct {
			Action, Test, Output, Key, Value string
			Elapsed                          float64
		}
		if json.Unmarshal(line, &e) != nil { // printed by the go command or by .ci/kubernetes
			e.Action, e.Output = "output", string(line)
		}
		if e.Action == "run" {
			running[e.Test] = &result{Package: j.pkg, Test: e.Test, InCluster: j.cluster}
		}
		res := cmp.Or(running[e.Test], running[""])
		switch {
		case e.Action == "output":
			res.Output += e.Output
		case e.Action == "attr" && e.Key == testenv.Attr:
			res.Needs = testenv.Requirement(e.Value)
		case res.Test != "" && (e.Action == "pass" || e.Action == "fail" || e.Action == "skip"):
			res.Action, res.Seconds = e.Action, e.Elapsed
			results = append(results, *res)
			delete(running, e.Test)
		}
	}
	outside := running[""]
	delete(running, "")
	// A panic or a timeout leaves tests without a result.
	for _, test := range slices.Sorted(maps.Keys(running)) {
		running[test].Action = "fail"
		results = append(results, *running[test])
	}
	results = ofSelected(j, results)
	if exit != nil && (len(running) > 0 || !slices.ContainsFunc(results, func(res result) bool { return res.Action == "fail" })) {
		outside.Output += exit.Error() + "\n"
		results = append(results, *outside)
	}
	return results
}

// ofSelected gives every test that the job selected a result. If a parent was skipped, its
// selected subtests take its place, so that their siblings do not run a second time.
func ofSelected(j job, results []result) []result {
	skippedParent := func(r result, test string) bool { return r.Action == "skip" && strings.HasPrefix(test, r.Test+"/") }
	for _, test := range j.tests {
		if slices.ContainsFunc(results, func(r result) bool { return r.Test == test }) {
			continue
		}
		res := result{Package: j.pkg, Action: "fail", Output: test + " was selected, but did not run\n"}
		if i := slices.IndexFunc(results, func(r result) bool { return skippedParent(r, test) }); i >= 0 {
			res = results[i]
		}
		res.Test = test
		results = append(results, res)
	}
	return slices.DeleteFunc(results, func(r result) bool {
		return slices.ContainsFunc(j.tests, func(test string) bool { return skippedParent(r, test) })
	})
}

// skipped reports whether another machine or tier could have run the test.
func (r result) skipped() bool { return r.Action == "skip" && r.Needs != testenv.Capability }

// firstLines returns the start of a test's output, indented. The summary repeats it, because the
// logs of servers can push the cause of a failure out of the part of a CI log that is shown.
func (r result) firstLines() string {
	const maximum = 8
	var lines []string
	for line := range strings.Lines(r.Output) {
		line = strings.TrimSpace(line)
		framing := line == "" || strings.HasPrefix(line, "=== ") || strings.HasPrefix(line, "--- FAIL")
		if !framing && len(lines) < maximum {
			lines = append(lines, fmt.Sprintf("\n      %.200s", line))
		}
	}
	return strings.Join(lines, "")
}

// save records the skipped tests for the next tier.
func save(file string, results []result) error {
	data, err := json.Marshal(moreslices.Filter(results, func(r result) bool { return r.skipped() }))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o777); err != nil {
		return err
	}
	return os.WriteFile(file, data, 0o600)
}

// saveTimes writes the elapsed seconds of each test that ran, slowest first.
func saveTimes(file string, results []result) error {
	var table bytes.Buffer
	for _, r := range slowestFirst(results) {
		if r.Action != "skip" {
			fmt.Fprintf(&table, "%.2f\t%s\t%s\n", r.Seconds, r.Package.Dir, r.Test)
		}
	}
	return os.WriteFile(file, table.Bytes(), 0o600)
}

func slowestFirst(results []result) []result {
	return slices.SortedStableFunc(slices.Values(results), func(a, b result) int { return cmp.Compare(b.Seconds, a.Seconds) })
}

func load(file string) (skipped []result, err error) {
	data, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("run `make test` first: %w", err)
	}
	err = json.Unmarshal(data, &skipped)
	return skipped, err
}

// summarize prints the slowest, skipped and failed tests, and returns an error if the
// tier has failed.
func summarize(w io.Writer, results []result, took time.Duration, short, strict bool) error {
	var passed, skips, unexpected int
	var failed []string
	byNeed := map[testenv.Requirement]int{}
	for _, r := range results {
		switch {
		case r.Action == "pass":
			passed++
		case r.Action == "fail":
			failed = append(failed, r.Package.ImportPath+" "+r.Test+r.firstLines())
		case r.skipped():
			skips++
			byNeed[r.Needs]++
			if strict && r.Needs != testenv.Doozer {
				unexpected++
				fmt.Fprint(w, r.Output)
			}
		}
	}
	printSlowest(w, results)
	switch {
	case skips > 0 && short:
		fmt.Fprintln(w, "\nSkipped tests. `make test-all` runs them if their requirement is met:")
	case skips > 0:
		fmt.Fprintln(w, "\nSkipped tests, whose requirement this machine does not meet:")
	}
	for _, need := range slices.Sorted(maps.Keys(byNeed)) {
		fmt.Fprintf(w, "%6d  %-12s %s\n", byNeed[need], cmp.Or(need, "other"), cmp.Or(need.Remedy(), "go test -v prints the reason"))
	}
	if len(failed) > 0 {
		fmt.Fprintf(w, "\nFailed tests:\n  %s\n", strings.Join(failed, "\n  "))
	}
	fmt.Fprintf(w, "\nThe tests took %s.\n%d passed, %d failed, %d skipped\n", took.Round(time.Second), passed, len(failed), skips)
	switch {
	case len(failed) > 0:
		return errors.New("tests failed")
	case unexpected > 0:
		return fmt.Errorf("%d tests were skipped that must run here", unexpected)
	}
	return nil
}

// printSlowest prints the ten tests that took longest. A test is listed once, and not together
// with its parent or its subtests.
func printSlowest(w io.Writer, results []result) {
	var listed []string
	for _, r := range slowestFirst(results) {
		name := r.Package.Dir + " " + r.Test
		related := func(other string) bool {
			return strings.HasPrefix(name+"/", other+"/") || strings.HasPrefix(other, name+"/")
		}
		if len(listed) == 10 || r.Action == "skip" || slices.ContainsFunc(listed, related) {
			continue
		}
		if len(listed) == 0 {
			fmt.Fprintln(w, "\nSlowest tests, by elapsed time:")
		}
		listed = append(listed, name)
		fmt.Fprintf(w, "%6.1fs  %s\n", r.Seconds, name)
	}
}
