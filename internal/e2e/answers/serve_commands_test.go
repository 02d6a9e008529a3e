package answers_test

import (
	"bytes"
	"html"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

var (
	printedCode = regexp.MustCompile(`(?s)<(?:code|pre)[^>]*>(.*?)</(?:code|pre)>`)
	toFillIn    = regexp.MustCompile(`\b(RUN|NAME|VALUE|KEY|TARGET|REASON|LOAD|HOST\d)\b`)
)

// pastedCommands returns the commands of a page that have no placeholder.
func pastedCommands(page string) (lines []string) {
	for _, found := range printedCode.FindAllStringSubmatch(page, -1) {
		line := html.UnescapeString(clitest.Tags.ReplaceAllString(found[1], ""))
		if strings.HasPrefix(line, "benchctl ") && !toFillIn.MatchString(line) {
			lines = append(lines, line)
		}
	}
	return lines
}

// The server has a relative path with a space and a quote, and the commands are pasted in another directory.
// Those that would measure or change something are only parsed.
func TestTheCommandsOfPagesWorkWhenPasted(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	const name = "Ann's runs.db"
	query := url.QueryEscape("-- why\r\nselect 'it''s', \"$HOME\" from (select 1 as \"$HOME\")")
	selected := url.QueryEscape(`NOT label.x:"a 'b" (store:etcd OR nodes:3)`)
	for _, recorded := range []string{"notebook", "invented-weeks"} {
		t.Run(recorded, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), name)
			testenv.Must(t, os.Rename(clitest.UnpackArchive(t, "archives/"+recorded+".db.gz"), file))
			t.Chdir(filepath.Dir(file))
			address := clitest.Served(t, name)
			var lines []string
			for _, page := range []string{
				"experiments", "experiments/1", "experiments/2", "runs/1", "runs?select=" + selected, "plugins", "live", "sql?query=" + query,
				"compare?experiment=1&experiment=2", "charts", "charts/throughput?experiment=1&select=" + selected, "charts/history?margin=2%25&metric=p99",
			} {
				lines = append(lines, pastedCommands(clitest.FetchPage(t, address+page))...)
			}
			slices.Sort(lines)
			lines = slices.Compact(lines)
			if len(lines) < 8 {
				t.Errorf("the pages have only the commands %q", lines)
			}
			t.Chdir(t.TempDir())
			for _, line := range lines {
				expectToWork(t, line, file)
			}
		})
	}
}

// expectToWork lets a shell split a command, which must name the archive.
func expectToWork(t *testing.T, line, file string) {
	t.Helper()
	words, err := exec.CommandContext(t.Context(), "sh", "-c", `benchctl() { printf '%s\0' "$@"; }; `+line).Output()
	testenv.Must(t, err)
	args := strings.Split(strings.TrimSuffix(string(words), "\x00"), "\x00")
	if at := slices.Index(args, "--archive"); at < 0 || args[at+1] != file {
		t.Errorf("%s does not name the archive", line)
	}
	if !slices.Contains([]string{"compare", "experiments", "history", "plot", "report", "runs", "show", "sql"}, args[0]) {
		args = append(args, "--help")
	}
	var stdout, stderr bytes.Buffer
	code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &stdout, Stderr: &stderr, Getenv: func(string) string { return "" }})
	if code != cmdenv.ExitDone {
		t.Errorf("%s exits with %d: %s", line, code, &stderr)
	}
}
