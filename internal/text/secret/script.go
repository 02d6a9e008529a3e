package secret

import (
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// scriptFlag is benchctl's flag whose value is a shell script.
const scriptFlag = "--build"

var (
	// scriptWord is like shellWord, but the shell's operators also end a word. A stray quotation
	// mark does not.
	scriptWord = regexp.MustCompile(`(?s)(?:` + regexp.QuoteMeta(Mask) + `|'[^']*'|"(?:\\.|[^"\\])*"|\\.|[^\s\\;&|()<>` + "`])+")
	// referencePattern matches a word whose value comes from a variable or a command.
	referencePattern = regexp.MustCompile(`^([\w.-]+=)?("?\$([A-Za-z_]\w*|\{\w+\})"?|\$|"\$\([^"]*\)")$`)
	fallbackPattern  = regexp.MustCompile(`^\$\{\w+:?[-=](.+)\}$`)
	shellFlagPattern = regexp.MustCompile(`^-[a-z]*c$`)
)

// OfScript returns the secrets that a shell script may print: those in its text, however short, and
// those in its environment, which is given as NAME=VALUE.
func OfScript(script string, environ []string) *Set {
	s := &Set{anyLength: true}
	s.script(script)
	s.anyLength = false
	for _, variable := range environ {
		name, value, _ := strings.Cut(variable, "=")
		s.Value(name, value)
	}
	return s
}

// script masks the secrets in a shell script, and leaves its other words as they are.
func (s *Set) script(script string) string {
	var out strings.Builder
	previous, copied := "", 0
	for _, at := range scriptWord.FindAllStringIndex(script, -1) {
		separator, word := script[copied:at[0]], script[at[0]:at[1]]
		if strings.Trim(separator, " \t") != "" { // a new command
			previous = ""
		}
		out.WriteString(separator + s.maskWord(previous, word))
		copied = at[1]
		if word != "\\\n" {
			previous = word
		}
	}
	return out.String() + script[copied:]
}

// maskWord masks one word of a script.
func (s *Set) maskWord(previous, word string) string {
	arg := strings.TrimPrefix(shellQuoted.ReplaceAllStringFunc(word, unquote), "\n")
	if referencePattern.MatchString(word) {
		return word
	}
	name, value, _ := strings.Cut(arg, "=")
	if fallback := fallbackPattern.FindStringSubmatch(value); fallback != nil {
		s.Value(name, fallback[1])
	}
	if shellFlagPattern.MatchString(previous) && strings.ContainsAny(word[:1], `'"`) { // as in sh -c '...'
		previous = scriptFlag
	}
	masked := s.argument(previous, arg)
	switch {
	case masked == arg:
		return word
	case word == arg, masked == name+"="+Mask:
		return masked
	}
	return escape.Shell(masked)
}
