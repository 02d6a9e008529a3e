// Package nextcommand derives new command lines from the archived command line or settings of an experiment.
package nextcommand

import (
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
)

// word matches one word of a command line that was quoted for a POSIX shell.
var word = regexp.MustCompile(`(?:\$'(?:\\.|[^'\\])*'|'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+`)

// wordsOf splits a command line, and keeps its quotes. Most have none, and need no slow regular expression.
func wordsOf(command string) []string {
	if strings.ContainsAny(command, `'"\`) || format.Printable(command) < len(command) {
		return word.FindAllString(command, -1)
	}
	return strings.Fields(command)
}

// withoutFlags removes some flags, each of which takes a value.
func withoutFlags(command string, names ...string) string {
	var kept []string
	words := wordsOf(command)
	for i := 0; i < len(words); i++ {
		flag, _, joined := strings.Cut(words[i], "=")
		name, isFlag := strings.CutPrefix(flag, "--")
		if !isFlag || !slices.Contains(names, name) {
			kept = append(kept, words[i])
		} else if !joined {
			i++ // skip its value
		}
	}
	return strings.Join(kept, " ")
}

// InArchive makes a command line name an archive by its absolute path, instead of any that it names. The
// line then means the same in any directory and environment. Words after "--" belong to another program.
func InArchive(command, archive string) string {
	absolute, err := filepath.Abs(archive)
	if err == nil {
		archive = absolute
	}
	rest := ""
	for _, at := range word.FindAllStringIndex(command, -1) {
		if command[at[0]:at[1]] == "--" {
			command, rest = command[:at[0]], " "+command[at[0]:]
			break
		}
	}
	return withoutFlags(command, "archive") + " --archive " + escape.Shell(archive) + rest
}
