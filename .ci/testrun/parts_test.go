package main

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func writePartition(t *testing.T, text string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "parts.txt")
	err := os.WriteFile(file, []byte(text), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	return file
}

// The short tier may skip a test at any level, so the result must not depend on that level.
func TestEachSubtestHasOnePart(t *testing.T) {
	rules, err := readPartition(writePartition(t, "change a\n\tx TestA/1 TestB # why\nrelease b\n\tx/f*\nrelease c\n\t*\n"))
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ file, test, want string }{
		{"x/f_test.go", "TestA/1/i", "a"},
		{"x/f_test.go", "TestA/10", "b"},
		{"x/g_test.go", "TestA/2", "c"},
		{"x/y/g_test.go", "TestB/1", "a"},
		{"x/f_test.go", "TestBB", "b"},
		{"xy/f_test.go", "TestB", "c"},
		{".ci/f_test.go", "TestA/1", "c"},
	} {
		includes := func(parent string) bool { return within(c.test, parent) }
		for skipped := c.test; skipped != "."; skipped = filepath.Dir(skipped) {
			for _, part := range rules.names() {
				run, omit := rules.share(part, c.file, skipped)
				runs := slices.ContainsFunc(run, includes) && !slices.ContainsFunc(omit, includes)
				if runs != (part == c.want) {
					t.Errorf("%v, skipped as %s: part %s runs %q without %q", c, skipped, part, run, omit)
				}
			}
		}
	}
}

func TestAPartitionThatCouldLoseTestsIsRejected(t *testing.T) {
	for name, text := range map[string]string{
		"empty":           "",
		"no last rule":    "change a\n\tx\n",
		"narrow last one": "change a\n\t* TestA\n",
		"no part":         "\t*\n",
		"unknown check":   "change a\n\tx\nnightly b\n\t*\n",
	} {
		_, err := readPartition(writePartition(t, text))
		if err == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

// A renamed test would otherwise move to the release check unnoticed.
func TestEveryRuleNamesATest(t *testing.T) {
	t.Chdir(testenv.Path("."))
	unused, err := readPartition(partsFile)
	if err != nil {
		t.Fatal(err)
	}
	pkgs, err := list(t.Context(), []string{"./...", "./.ci/testrun"})
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range pkgs {
		files, err := testFiles(p.Dir)
		if err != nil {
			t.Fatal(err)
		}
		for test, file := range files {
			unused = slices.DeleteFunc(unused, func(r rule) bool {
				script, isScript := strings.CutPrefix(r.test, "TestScripts/")
				if isScript && test == "TestScripts" {
					_, err := os.Stat(filepath.Join(p.Dir, "testdata", script+".txtar"))
					return err == nil && r.coversFile(file)
				}
				return (r.test == "" || within(r.test, test)) && r.coversFile(file)
			})
		}
	}
	for _, r := range unused {
		t.Errorf("%s: no test matches %s %s", partsFile, r.source, r.test)
	}
}
