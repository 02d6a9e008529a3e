package main

import (
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
)

// rule is a line of .ci/parts.txt, which assigns tests of the full tier to a part of a check.
type rule struct {
	part   string
	source string // a pattern for a file, or for a directory above it
	test   string // a test or subtest, or empty for all tests of the source
}

// partition is a list of rules. The first one that covers a test decides, and the last one covers all tests.
type partition []rule

func readPartition(file string) (partition, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	var rules partition
	var part string
	for i, line := range strings.Split(string(text), "\n") {
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		switch {
		case len(words) == 0:
		case len(words) == 2 && (words[0] == "change" || words[0] == "release"):
			part = words[1]
		case part == "" || !strings.HasPrefix(line, "\t"):
			return nil, fmt.Errorf("%s:%d: expected `change PART`, `release PART`, or a tab and a rule of that part", file, i+1)
		case len(words) == 1:
			rules = append(rules, rule{part: part, source: words[0]})
		default:
			for _, test := range words[1:] {
				rules = append(rules, rule{part: part, source: words[0], test: test})
			}
		}
	}
	if len(rules) == 0 || rules[len(rules)-1] != (rule{part: part, source: "*"}) {
		return nil, fmt.Errorf("%s: the last rule must be *, so that every test has a part", file)
	}
	return rules, nil
}

func (p partition) names() []string {
	var names []string
	for _, r := range p {
		names = append(names, r.part)
	}
	return slices.Compact(names)
}

func (r rule) coversFile(file string) bool {
	for ; file != "."; file = path.Dir(file) {
		matches, err := path.Match(r.source, file)
		if err == nil && matches {
			return true
		}
	}
	return false
}

// within reports whether a test is the parent itself, or one of its subtests.
func within(test, parent string) bool {
	return strings.HasPrefix(test+"/", parent+"/")
}

// share returns the part's share of a test: the test or subtests to run, and the subtests to omit
// from them because earlier rules give them to other parts.
func (p partition) share(part, file, test string) (run, omit []string) {
	for _, r := range p {
		whole := r.test == "" || within(test, r.test)
		switch {
		case !r.coversFile(file):
		case whole && r.part == part:
			return []string{test}, omit
		case whole:
			return run, omit
		case !within(r.test, test):
		case r.part == part:
			run = append(run, r.test)
		default:
			omit = append(omit, r.test)
		}
	}
	return run, omit
}

// narrow returns the skipped tests that belong to a part, and the subtests to omit by import path.
func (p partition) narrow(part string, skipped []result) ([]result, map[string][]string, error) {
	var selected []result
	omitted := map[string][]string{}
	filesByDir := map[string]map[string]string{}
	for _, r := range skipped {
		dir := r.Package.Dir
		if filesByDir[dir] == nil {
			files, err := testFiles(dir)
			if err != nil {
				return nil, nil, err
			}
			filesByDir[dir] = files
		}
		function, _, _ := strings.Cut(r.Test, "/")
		file, found := filesByDir[dir][function]
		if !found {
			return nil, nil, fmt.Errorf("%s no longer has %s: run `make test` again", dir, function)
		}
		run, omit := p.share(part, file, r.Test)
		for _, test := range run {
			r.Test = test
			selected = append(selected, r)
		}
		omitted[r.Package.ImportPath] = append(omitted[r.Package.ImportPath], omit...)
	}
	return selected, omitted, nil
}

// packagesOf returns the packages that have a test which the part would run if the short tier skipped it.
func (p partition) packagesOf(part string, all []pkg) ([]string, error) {
	var paths []string
	for _, candidate := range all {
		files, err := testFiles(candidate.Dir)
		if err != nil {
			return nil, err
		}
		for test, file := range files {
			run, _ := p.share(part, file, test)
			if len(run) > 0 {
				paths = append(paths, "./"+candidate.Dir)
				break
			}
		}
	}
	return paths, nil
}

// testFiles maps each test function of a directory to its file.
func testFiles(dir string) (map[string]string, error) {
	sources, err := filepath.Glob(filepath.Join(dir, "*_test.go"))
	if err != nil {
		return nil, err
	}
	files := map[string]string{}
	for _, file := range sources {
		tests, err := readTests(file)
		if err != nil {
			return nil, err
		}
		for _, test := range tests {
			files[test.name] = file
		}
	}
	return files, nil
}
