package secret

import (
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// EnvFlag is the flag that sets a variable or passes it on.
const EnvFlag = "--env"

var (
	settingPattern = regexp.MustCompile(`^([\w-]+/)?[\w.-]+=`)
	shellWord      = regexp.MustCompile(`(?s)(?:'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s'"\\])+`)
	shellQuoted    = regexp.MustCompile(`(?s)'[^']*'|"(?:\\.|[^"\\])*"|\\.`)
	// settingFlags are benchctl's flags whose value is NAME=VALUE.
	settingFlags = []string{EnvFlag, "--label", "--option", "--param"}
)

// Args masks the arguments of a command.
func (s *Set) Args(args []string) []string {
	masked := make([]string, len(args))
	previous := ""
	for i, arg := range args {
		masked[i], previous = s.argument(previous, arg), arg
	}
	return masked
}

func (s *Set) argument(previous, arg string) string {
	if previous == scriptFlag {
		return s.script(arg)
	}
	if strings.HasPrefix(previous, "-") && !strings.Contains(previous, "=") && !strings.HasPrefix(arg, "-") {
		if _, ok := start(previous, arg); ok {
			return s.Value(previous, arg)
		}
	}
	prefix := settingPattern.FindString(arg)
	name, value := strings.TrimSuffix(prefix, "="), arg[len(prefix):]
	if slices.Contains(settingFlags, name) || name == scriptFlag {
		return prefix + s.argument(name, value)
	}
	if _, option, ok := strings.Cut(name, "."); ok && previous == "--option" {
		name = option // the store's name says nothing about the value
	}
	if prefix == "" && slices.Contains(settingFlags, previous) { // a mistake such as --env NAME:VALUE, which an error will repeat
		if at := strings.IndexAny(arg, ": ="); at > 0 {
			prefix = arg[:at+1]
			name = arg[:at]
			value = arg[at+1:]
		}
	}
	if previous == "--label" || previous == "--param" {
		return prefix + s.maskLabel(name, value)
	}
	return prefix + s.Value(name, value)
}

// Command masks a command line that is quoted for a POSIX shell.
func (s *Set) Command(line string) string {
	previous := ""
	return shellWord.ReplaceAllStringFunc(line, func(word string) string {
		arg := word
		if strings.ContainsAny(word, `'"\`) {
			arg = shellQuoted.ReplaceAllStringFunc(word, unquote)
		}
		masked := s.argument(previous, arg)
		previous = arg
		if masked == arg {
			return word
		}
		return escape.Shell(masked)
	})
}

func unquote(quoted string) string {
	if quoted[0] == '\\' {
		return quoted[1:]
	}
	return quoted[1 : len(quoted)-1]
}
