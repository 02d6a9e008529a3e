package advicetest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/reportcmd"
	"github.com/benchctl/benchctl/internal/text/usererr"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// ErrNotApplicable is the error for a spelling that corrects no word of the command line, but one in a file.
var ErrNotApplicable = errors.New("the command line has no such word")

// Try tries the advice that the command line `after` has printed. It changes none of the user's files, and
// contacts no other machine.
func (a Advice) Try(after []string) error {
	switch a.Kind {
	case flagAdvice:
		return tryFlags(after, a.Text)
	case SelectionAdvice:
		return ParseSelection(a.Text)
	case spellingAdvice:
		return trySpelling(after, a.Text)
	}
	return tryCommand(SplitWords(a.Text)[1:], a.Kind == ExampleAdvice)
}

var termPlaceholders = strings.NewReplacer(":NUMBER", ":1", ":NAME", ":a", ":DATE", ":2026-01-31", ":N", ":1")

// ParseSelection parses a selection, which may have short forms and placeholders. It needs no archive.
func ParseSelection(text string) error {
	shorthand := selection.Shorthand{
		Now:    time.Now(),
		Newest: func(string) ([]int64, error) { return []int64{2, 1}, nil },
		Values: func([]string, func([]string)) error { return nil },
		Given:  func() ([]string, error) { return nil, nil },
	}
	expanded, err := shorthand.Expand(termPlaceholders.Replace(text))
	if err != nil {
		return err
	}
	_, err = selection.Parse(expanded.Text)
	return err
}

var nameInArgument = regexp.MustCompile(`[\pL\d_.@-]+`)

// trySpelling tries the command line with the suggested word. It may fail for another mistake, but not for that word.
func trySpelling(after []string, word string) error {
	var mistakes []string
	for _, name := range nameInArgument.FindAllString(strings.Join(after, " "), -1) {
		mistakes = append(mistakes, name, selection.Short(name))
	}
	mistakes = slices.DeleteFunc(mistakes, func(name string) bool {
		near := usererr.NearestWord(name, []string{word, selection.Short(word), strings.TrimSuffix(word, "_ns")}) != ""
		return name == word || !near && usererr.DidYouMeanSetting(name, []string{word}) == ""
	})
	if len(mistakes) == 0 {
		return ErrNotApplicable
	}
	mistake := usererr.NearestWord(word, mistakes)
	if mistake == "" {
		mistake = mistakes[len(mistakes)-1]
	}
	var corrected []string
	for _, arg := range after {
		corrected = append(corrected, nameInArgument.ReplaceAllStringFunc(arg, func(name string) string {
			if name == mistake || selection.Short(name) == mistake {
				return strings.TrimSuffix(name, mistake) + word
			}
			return name
		}))
	}
	err := tryCommand(corrected, false)
	rejected := regexp.MustCompile(`("|flag: |column: |table: )` + regexp.QuoteMeta(word) + `("|$|[ ;:]+[^\d])|did you mean ` + regexp.QuoteMeta(word) + `\?`)
	if err != nil && rejected.MatchString(strings.TrimSpace(err.Error())) {
		return fmt.Errorf("%q: %w", corrected, err)
	}
	return nil
}

func tryFlags(after []string, flags string) error {
	words := SplitWords(flags)
	if after[0] == "show" { // it quotes the error of a run, whose advice is for `run`
		after = []string{"run"}
	}
	_, own := cli.SplitBenchmarkFlags(after)
	before, mistake := cli.TryArguments(own, os.Getenv)
	if len(words) == 1 || hasPlaceholder(flags) {
		return checkFlagNames(before, words)
	}
	_, err := cli.TryArguments(slices.Concat(own, words), os.Getenv)
	if err != nil && mistake != nil && err.Error() == mistake.Error() {
		return checkFlagNames(before, words)
	}
	return err
}

func checkFlagNames(t cli.Trial, words []string) error {
	for _, word := range words {
		name, _, _ := strings.Cut(word, "=")
		if strings.HasPrefix(name, "--") && t.Cmd.Flag(name[2:]) == nil {
			return fmt.Errorf("%s has no flag %s", t.Cmd.CommandPath(), name)
		}
	}
	return nil
}

// ParseAdvice parses a suggested command. It is not `complete` if it has placeholders, or only names a
// command. Then only its names are checked.
func ParseAdvice(args []string) (t cli.Trial, complete bool, err error) {
	t, err = cli.TryArguments(args, os.Getenv)
	line := strings.Join(args, " ")
	if !t.Cmd.HasParent() || t.Cmd.HasSubCommands() && t.Cmd.Annotations[cmdenv.Selects] == "" {
		if !slices.Contains(args, "--help") {
			return t, false, errors.New("there is no such command")
		}
	}
	named, _, _ := strings.Cut("benchctl "+line, " --archive ")
	if hasPlaceholder(line) || named == t.Cmd.CommandPath() {
		return t, false, checkFlagNames(t, args)
	}
	return t, true, err
}

// The commands that are safe to execute, besides a dry run.
var (
	// queries need only the archive, so that even an example must work.
	queries = []string{"compare", "experiments", "history", "report", "runs", "show", "sql", "suite show", "workload show"}
	// readers change nothing either, but may read a file or start a plugin.
	readers = []string{"archive info", "archive verify", "explain", "plugin describe", "plugin list", "suite list", "workload check", "workload list"}
	// fileWriters get a temporary --output.
	fileWriters = []string{"export", "plot", "profile", "report"}
	// archiveWriters get a copy of the archive.
	archiveWriters = []string{"archive merge", "archive note", "archive upgrade", "import"}
)

// tryCommand executes a command if that is safe, does a dry run of a local experiment, and only parses anything else.
func tryCommand(args []string, isExample bool) error {
	t, complete, err := ParseAdvice(args)
	if err != nil || !complete || t.Cmd.Flags().Changed("help") {
		return err
	}
	name := strings.TrimPrefix(t.Cmd.CommandPath(), "benchctl ")
	given := t.Cmd.Flags().Changed
	words := t.Cmd.Flags().Args()
	if slices.Contains(args, "--") || slices.Contains(words, "-") || given("repair") { // no flag can be added, it reads input, or it deletes
		return nil
	}
	scratch, err := adviceScratch()
	if err != nil {
		return err
	}
	defer os.RemoveAll(scratch)
	accepted := []int{cmdenv.ExitDone, cmdenv.ExitThreshold, cmdenv.ExitViolated}
	switch {
	case t.App.SpecSources[t.Cmd] != nil:
		local, err := StaysLocal(t)
		if err != nil || !local {
			return err
		}
		args = append(args, "--dry-run")
		accepted = []int{cmdenv.ExitDone}
	case slices.Contains(queries, name) && !given("output"):
	case isExample:
		return parseSelectionArguments(name, words)
	case name == "archive verify":
		accepted = append(accepted, cmdenv.ExitArchive) // it is suggested for a corrupt archive
	case slices.Contains(readers, name):
	case slices.Contains(fileWriters, name):
		args = append(args, "--output", filepath.Join(scratch, scratchOutput(t)))
	case slices.Contains(archiveWriters, name):
		copied := filepath.Join(scratch, "copy.db")
		if err := copyArchiveFiles(t.App.ArchivePath, copied); err != nil {
			return err
		}
		args = append(args, "--archive", copied)
	default:
		return parseSelectionArguments(name, words)
	}
	var failure Transcript
	code := cli.Run(context.Background(), cmdenv.Environment{Args: args, Stdout: io.Discard, Stderr: &failure, Getenv: os.Getenv})
	// Advice must leave the consent to resume a foreign plan to the user.
	asksForConsent := strings.Contains(failure.Text.String(), cmdenv.Remedies[usererr.TrustPlan])
	if !slices.Contains(accepted, code) && !asksForConsent {
		return fmt.Errorf("exit code %d: %s", code, &failure.Text)
	}
	return nil
}

// adviceScratch makes a directory next to the log, because a script may fill or inspect its own TMPDIR.
func adviceScratch() (string, error) {
	parent, _ := filepath.Split(os.Getenv(AdviceLogVariable))
	return os.MkdirTemp(parent, "advice")
}

// scratchOutput returns a name for the output of a command. The suggested extension chooses the format.
func scratchOutput(t cli.Trial) string {
	switch {
	case t.Cmd.Flags().Changed("output"):
		return "output" + filepath.Ext(t.Cmd.Flag("output").Value.String())
	case t.Cmd.Name() == "plot" && t.Cmd.Flags().Arg(0) != reportcmd.EveryKind:
		return "output.svg"
	}
	return "output"
}

func copyArchiveFiles(from, to string) error {
	for _, suffix := range []string{"", "-wal"} {
		data, err := os.ReadFile(from + suffix)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		if err := os.WriteFile(to+suffix, data, 0o600); err != nil {
			return err
		}
	}
	return nil
}

// parseSelectionArguments parses the terms among the arguments of a command that is not executed.
func parseSelectionArguments(command string, words []string) error {
	arguments, takesSelection := cmdenv.SelectionArguments[command]
	if !takesSelection || len(words) < arguments.First {
		return nil
	}
	for _, word := range words[arguments.First:] {
		if !cmdenv.AsTerm.MatchString(word) {
			continue // it needs the archive
		}
		if err := ParseSelection(word); err != nil {
			return err
		}
	}
	return nil
}

// otherHosts matches the fields of a plan that name anything but this machine's own processes.
var otherHosts = regexp.MustCompile(`"(endpoints|hosts|node_hosts)":\s*\[\s*"`)

// StaysLocal reports whether an experiment names no host and no endpoint. A dry run would contact them.
func StaysLocal(t cli.Trial) (bool, error) {
	if t.Plan != nil {
		plan, err := json.Marshal(t.Plan)
		return !otherHosts.Match(plan), err
	}
	ctx := context.Background()
	from, err := t.App.OpenQuietly(ctx)
	if err != nil {
		return false, err
	}
	defer from.Close()
	id, err := strconv.ParseInt(t.Cmd.Flag("resume").Value.String(), 10, 64)
	if err != nil {
		return false, err
	}
	resumed, err := from.Experiment(ctx, id)
	return !otherHosts.Match(resumed.Plan), err
}
