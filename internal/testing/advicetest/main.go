// Package advicetest checks that the advice which benchctl prints works. It finds the suggested commands,
// flags, selections and spellings in a text, and tries them.
package advicetest

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/benchctl/benchctl/internal/cli"
)

// AdviceLogVariable names the file that lists the advice that a script has tried.
const AdviceLogVariable = "TEST_ADVICE_LOG"

const adviceFailed = "advice does not work: "

// WatchAdvice makes benchctl try its own advice in a script. Advice that does not work fails the script.
func WatchAdvice(e *testscript.Env) {
	e.Setenv(AdviceLogVariable, NewAdviceLog(e.T().(testing.TB)))
}

// NewAdviceLog returns a file for [AdviceLogVariable], whose failures fail the test when it ends.
func NewAdviceLog(t testing.TB) string {
	file := filepath.Join(t.TempDir(), "advice")
	t.Cleanup(func() {
		log, _ := os.ReadFile(file) // there is none without advice
		for line := range strings.Lines(string(log)) {
			if strings.HasPrefix(line, adviceFailed) {
				t.Error(line)
			} else {
				t.Log(strings.TrimSpace(line))
			}
		}
	})
	return file
}

// Transcript collects both output streams.
type Transcript struct {
	mu   sync.Mutex
	Text bytes.Buffer
}

// Write appends to the text. It is safe for concurrent use.
func (t *Transcript) Write(b []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.Text.Write(b)
}

// MainTryingAdvice is benchctl's main function in tests. If [AdviceLogVariable] names a log, it tries the
// advice that it has printed before it exits, and logs the results.
func MainTryingAdvice() {
	// There is no log outside scripts, or in a sandbox that hides it.
	log, err := os.OpenFile(os.Getenv(AdviceLogVariable), os.O_APPEND|os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil || len(os.Args) == 1 {
		cli.Main()
	}
	var printed Transcript
	var stdout io.Writer = os.Stdout
	if !printsData(os.Args[1:]) {
		stdout = copiedStdout{io.MultiWriter(&printed, os.Stdout)}
	}
	code := cli.RunProcess(stdout, io.MultiWriter(&printed, os.Stderr))
	tried, _ := io.ReadAll(log) // at worst, advice is tried twice
	for _, a := range AdviceIn(printed.Text.String()) {
		entry := fmt.Appendf(nil, "%s %q after %s\n", a.Kind, a.Text, os.Args[1])
		if bytes.Contains(tried, entry) {
			continue
		}
		err := a.Try(os.Args[1:])
		switch {
		case errors.Is(err, ErrNotApplicable):
			entry = append([]byte("skipped "), entry...)
		case err != nil:
			entry = fmt.Appendf(nil, "tried %s%s%q after %q: %q\n", entry, adviceFailed, a.Text, os.Args[1:], err)
		default:
			entry = append([]byte("tried "), entry...)
		}
		tried = append(tried, entry...)
		if _, err := log.Write(entry); err != nil {
			panic(err)
		}
	}
	os.Exit(code)
}

// copiedStdout lets benchctl see whether standard output is a terminal.
type copiedStdout struct{ io.Writer }

func (copiedStdout) Fd() uintptr { return os.Stdout.Fd() }

// printsData reports whether standard output has data or the manual, whose commands are not advice for
// the present situation.
func printsData(args []string) bool {
	return slices.ContainsFunc(args, func(arg string) bool {
		return slices.Contains([]string{"--json", "json", "sql", "export", "-h", "--help", "help", "man", "explain", "completion", "__complete"}, arg)
	})
}
