package main

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestEachTestRunsInOneTier runs both tiers on a package whose tests record that they ran.
func TestEachTestRunsInOneTier(t *testing.T) {
	testenv.Slow(t)
	ran := filepath.Join(t.TempDir(), "ran")
	t.Setenv("TESTRUN_RAN", ran)
	t.Chdir(testenv.Path("."))
	dir, err := os.MkdirTemp(".ci/testrun/testdata", "binaries")
	if err != nil {
		t.Fatal(err)
	}
	defer os.RemoveAll(dir)
	parts := writePartition(t, "change one\n\t.ci TestOmitted/a TestAlone\nrelease other\n\t*\n")
	const unexpected = "1 tests were skipped that must run here"
	for _, step := range []struct {
		args                  []string
		part, ran, prints, is string
	}{
		{[]string{"short", "./.ci/testrun/testdata/tiers"}, "one", "TestPlain TestStores/bundled", "2  redis        apt-get install redis-server", ""},
		{[]string{"rest"}, "", "TestOmitted/a TestOmitted/b TestStores/installed_(1+1) TestAlone", "1  redis ", unexpected},
		{[]string{"rest"}, "one", "TestOmitted/a TestAlone", "0 skipped", ""},
		{[]string{"rest"}, "other", "TestOmitted/b TestStores/installed_(1+1)", "1  redis ", unexpected},
		{[]string{"rest"}, "third", "", "", "unknown part third; the parts are: one other"},
	} {
		err := os.WriteFile(ran, nil, 0o600)
		if err != nil {
			t.Fatal(err)
		}
		var out strings.Builder
		r := &runner{dir: dir, partsFile: parts, part: step.part, out: &out, atOnce: 1}
		var is string
		if err := r.tier(t.Context(), step.args, nil, true); err != nil {
			is = err.Error()
		}
		got, err := os.ReadFile(ran)
		if err != nil || strings.TrimSpace(string(got)) != step.ran || is != step.is || !strings.Contains(out.String(), step.prints) {
			t.Errorf("%s ran %q (%v), want %q; it returned %q, want %q, and printed:\n%s", step.args[0], got, err, step.ran, is, step.is, &out)
		}
	}
}

func TestSelectedSubtestsInheritTheSkipOfTheirParent(t *testing.T) {
	got := ofSelected(job{tests: []string{"TestA/b", "TestA/c"}}, []result{{Test: "TestA", Action: "skip", Needs: testenv.NoRace}})
	want := []result{{Test: "TestA/b", Action: "skip", Needs: testenv.NoRace}, {Test: "TestA/c", Action: "skip", Needs: testenv.NoRace}}
	if diff := cmp.Diff(want, got); diff != "" {
		t.Error(diff)
	}
}

func TestNoFailureIsLost(t *testing.T) {
	const run, pass = `{"Action":"run","Test":"TestA"}` + "\n", `{"Action":"pass","Test":"TestA"}` + "\n"
	exit := errors.New("exit status 2")
	for name, test := range map[string]struct {
		job    job
		events string
		exit   error
		fails  bool
	}{
		"passes":                 {events: run + pass},
		"fails":                  {events: run + `{"Action":"fail","Test":"TestA"}`, exit: exit, fails: true},
		"panics":                 {events: run, exit: exit, fails: true},
		"fails in TestMain":      {events: run + pass, exit: exit, fails: true},
		"does not start":         {events: "no such file\n", exit: exit, fails: true},
		"selected test is gone":  {job: job{tests: []string{"TestB"}}, events: run + pass, fails: true},
		"case that cannot apply": {events: run + `{"Action":"attr","Test":"TestA","Key":"needs","Value":"` + string(testenv.Capability) + `"}` + "\n" + `{"Action":"skip","Test":"TestA"}`},
		"skip without a reason":  {events: run + `{"Action":"skip","Test":"TestA"}`, fails: true},
	} {
		t.Run(name, func(t *testing.T) {
			var out strings.Builder
			if err := summarize(&out, parse(test.job, []byte(test.events), test.exit), 0, false, true); (err != nil) != test.fails {
				t.Errorf("got %v:\n%s", err, &out)
			}
		})
	}
}

func TestTheSummaryRepeatsTheCauseOfAFailure(t *testing.T) {
	output := "=== RUN   TestA\n    a_test.go:9: got 1, want 2\n" + strings.Repeat("        a server's log\n", 100)
	var out strings.Builder
	err := summarize(&out, []result{{Test: "TestA", Action: "fail", Output: output}}, 0, false, true)
	if err == nil || !strings.Contains(out.String(), "TestA\n      a_test.go:9: got 1, want 2\n") || strings.Count(out.String(), "\n") > 20 {
		t.Errorf("got %v:\n%s", err, &out)
	}
}
