package cmdenv

import (
	"regexp"
	"strings"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Selects is the annotation on commands that take SELECT arguments.
const Selects = "select"

var (
	dashed = regexp.MustCompile(`^-+([A-Za-z][\w.-]*:.*)`)
	// AsTerm matches an argument that is written as a term of a selection.
	AsTerm = regexp.MustCompile(`^[\w.-]+:`)
)

// CheckWords rejects SELECT terms that begin with a hyphen, before cobra can parse them as
// flags. Otherwise -op:delete would mean -o with the file p:delete. Arguments after -- are
// not checked.
func CheckWords(root *cobra.Command, args []string) error {
	cmd, _, err := root.Find(args)
	if err != nil || cmd.Annotations[Selects] == "" {
		return nil
	}
	for _, arg := range args {
		if arg == "--" {
			return nil
		}
		match := dashed.FindStringSubmatch(arg)
		if match == nil {
			continue
		}
		if _, err := selection.Parse("NOT " + match[1]); err != nil {
			return Usagef("%q would be parsed as flags: write NOT key:value to exclude runs", arg)
		}
		return Usagef("%q would be parsed as flags: write NOT %s to exclude those runs", arg, match[1])
	}
	return nil
}

// CheckOutput rejects an output file name that looks like a SELECT term, or that belongs to an SQLite database.
func CheckOutput(flag, name string) error {
	if AsTerm.MatchString(name) && !strings.ContainsAny(name, `/\`) {
		return Usagef("%s %s looks like a part of SELECT: write ./%s for a file name, or NOT key:value to exclude runs", flag, name, name)
	}
	return CheckOutputTarget(flag, name)
}
