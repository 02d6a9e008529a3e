package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const scriptPackage = endToEnd + "runs"

func TestOnlyChangedTestsAreRepeated(t *testing.T) {
	testenv.NeedProgram(t, testenv.Git, "git")
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	write := func(file string, lines ...string) {
		must(os.WriteFile(filepath.Join(scriptPackage, file), []byte(strings.Join(lines, "\n")+"\n"), 0o600))
	}
	const (
		header  = `package p; import ("os"; "testing"); var _ = os.Args`
		scripts = `func TestScripts(t *testing.T) { t.Run("edited", func(*testing.T) {}); t.Run("slow", (*testing.T).Fail) }`
		moved   = `func TestMoved(t *testing.T) { t.Fail() }`
	)
	must(os.MkdirAll(scriptPackage+"/testdata", 0o700))
	must(os.WriteFile("go.mod", []byte("module example.test\n"), 0o600))
	write("a_test.go", header, scripts, moved, `func TestEdited(*testing.T) {}`, `func TestDeleted(*testing.T) {}`)
	write("testdata/edited.txtar", "exec true")
	write("testdata/slow.txtar", "exec true")
	for _, args := range []string{"init -q", "add .", "-c user.name=a -c user.email=a@example.test commit -qm first"} {
		_, err := output(t.Context(), "git", strings.Fields(args)...)
		must(err)
	}
	var out strings.Builder
	r := &runner{dir: "binaries", out: &out, atOnce: 1, rounds: 4}
	must(r.repeatChanged(t.Context(), "HEAD", []string{"./..."}))
	if err := r.repeatChanged(t.Context(), "no-such-commit", []string{"./..."}); err == nil {
		t.Error("an unknown commit passed")
	}

	write("a_test.go", header, scripts, `func TestEdited(t *testing.T) { t.Log() }`)
	write("b_test.go", header, moved, `func Example() {}`, `func TestFailsOnce(t *testing.T) { if os.Mkdir("ran", 0o700) == nil { t.Fail() } }`)
	write("testdata/edited.txtar", "exec false")
	write("testdata/slow.txtar", "needs time", "exec true")
	if err := r.repeatChanged(t.Context(), "HEAD", []string{"./..."}); err == nil {
		t.Error("the failure in the first round was lost")
	}
	for text, want := range map[string]int{": TestEdited TestScripts/edited TestFailsOnce\n": 1, "Round ": 4, "busy loops": 2, "15 passed, 1 failed": 1} {
		if got := strings.Count(out.String(), text); got != want {
			t.Errorf("%q appears %d times, want %d:\n%s", text, got, want, &out)
		}
	}
}

func TestTenSlowestTestsAreListedOnce(t *testing.T) {
	var results []result
	for i := range 12 {
		test := result{Test: fmt.Sprint("Test", i), Action: "pass", Seconds: float64(i)}
		results = append(results, test, test, result{Test: test.Test + "/case", Action: "pass", Seconds: test.Seconds / 2})
	}
	var out strings.Builder
	printSlowest(&out, results)
	if got := out.String(); strings.Count(got, " Test") != 10 || !strings.HasSuffix(got, " Test2\n") {
		t.Error(got)
	}
}
