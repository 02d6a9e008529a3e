package usage_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestTutorials follows each tutorial from its first command to its pictures.
func TestTutorials(t *testing.T) {
	t.Parallel()
	for path, needs := range map[string]func(*testing.T){
		"guides/start.md":          func(t *testing.T) { testenv.Slow(t) },
		"guides/history.md":        func(t *testing.T) { testenv.Slow(t) },
		"guides/adding-a-store.md": func(t *testing.T) { testenv.NeedProgram(t, testenv.Memcached, "memcached") },
	} {
		t.Run(filepath.Base(path), func(t *testing.T) {
			t.Parallel()
			needs(t)
			followTutorial(t, clitest.DocPage(t, path))
		})
	}
}

var (
	tutorialBlock   = regexp.MustCompile("(?ms)^```(\\w+)(?: file=(\\S+))?\n(.*?)^```$")
	tutorialPicture = regexp.MustCompile(`!\[[^\]]*\]\(([^)]+)\)`)
	varyingOutput   = regexp.MustCompile(`[0-9…]|^\PL*$`)
)

// followTutorial follows a page in an empty directory, as a reader would:
//
//   - A block that starts with "```LANGUAGE file=NAME" is saved as NAME in the current directory.
//   - In a "```console" block, each line that starts with "$ " is a command, which must succeed.
//     The lines below it must appear in its output, unless they contain a digit or "…".
//   - A run or a suite gets short phases, and may miss a target, because that depends on the machine.
//   - The commands must write a file with the name of each picture on the page, in any directory.
func followTutorial(t *testing.T, text string) {
	s := clitest.Shell{Dir: t.TempDir(), Env: append(os.Environ(), "XDG_DATA_HOME="+t.TempDir(), "BENCHCTL_ARCHIVE=benchctl.db")}
	s.Env = append(s.Env, "CGO_ENABLED=1") // a generated plugin then reuses the packages compiled for the tests
	commands := 0
	for _, block := range tutorialBlock.FindAllStringSubmatch(text, -1) {
		language, file, content := block[1], block[2], block[3]
		if file != "" {
			testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, file), []byte(content), 0o600))
		}
		if language != "console" {
			continue
		}
		for _, step := range strings.Split("\n"+content, "\n$ ")[1:] {
			line, shown, _ := strings.Cut(step, "\n")
			s = follow(t, s, line, shown)
			commands++
		}
	}
	pictures := tutorialPicture.FindAllStringSubmatch(text, -1)
	if commands == 0 || len(pictures) != strings.Count(text, "![") {
		t.Errorf("the page has %d commands and %d pictures", commands, len(pictures))
	}
	for _, picture := range pictures {
		if s.Must(t, "find . -name "+filepath.Base(picture[1])) == "" {
			t.Errorf("no command draws the page's picture %s", picture[1])
		}
	}
}

// follow runs a tutorial's command, and compares its output with the lines that the page shows.
// It returns the shell for the next command, which `cd` and `export` change.
func follow(t *testing.T, s clitest.Shell, line, shown string) clitest.Shell {
	t.Helper()
	if dir, ok := strings.CutPrefix(line, "cd "); ok {
		s.Dir = filepath.Join(s.Dir, dir)
		return s
	}
	if assignment, ok := strings.CutPrefix(line, "export "); ok {
		s.Env = append(s.Env, s.Must(t, "printf %s "+assignment))
		return s
	}
	if strings.HasPrefix(line, "benchctl suite run ") {
		line += shortSuite
	}
	if strings.HasPrefix(line, "benchctl run ") {
		line += shortRun
	}
	stdout, stderr, code, err := s.Run(line)
	missed := code == cmdenv.ExitThreshold && strings.Contains(line, "--require")
	if err != nil || code != cmdenv.ExitDone && !missed {
		t.Fatalf("%s\nexits with %d, %v:\n%s%s", line, code, err, stdout, stderr)
	}
	collapse := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for want := range strings.Lines(shown) {
		if !varyingOutput.MatchString(want) && !strings.Contains(collapse(stdout+stderr), collapse(want)) {
			t.Errorf("%s\ndoes not print %q:\n%s%s", line, want, stdout, stderr)
		}
	}
	return s
}
