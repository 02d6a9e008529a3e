package nextcommand

import (
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/escape"
)

// ColumnFlag returns the flag of an import that says what the column with a heading holds.
func ColumnFlag(heading, meaning string) string {
	return "--column " + escape.Shell(heading+"="+meaning)
}

// SetFlag returns the flag of an import that gives a value which the file lacks.
func SetFlag(name, value string) string {
	return "--set " + escape.Shell(name+"="+value)
}

var (
	setFlag    = flagPattern("--set")
	columnFlag = flagPattern("--column")
)

func flagPattern(name string) *regexp.Regexp {
	return regexp.MustCompile(`'` + name + `=([^']*)|` + name + ` '([^']*)|` + name + `[ =](\S+)`)
}

// SetValues returns the pairs NAME=VALUE that the command of an import sets.
func SetValues(command string) []string { return flagValues(setFlag, command) }

// ColumnMeanings returns the pairs HEADING=MEANING in the command of an import.
func ColumnMeanings(command string) []string { return flagValues(columnFlag, command) }

func flagValues(flag *regexp.Regexp, command string) (values []string) {
	for _, match := range flag.FindAllStringSubmatch(command, -1) {
		values = append(values, strings.Join(match[1:], ""))
	}
	return values
}

var settingColumn = regexp.MustCompile(`=((?:param|label)\.[^\s':]+)(?:[\s']|$)`)

// NamedSettings returns the keys, such as param.size, that the command of an import gives to columns. It omits those that
// are kept as text.
func NamedSettings(command string) (keys []string) {
	for _, match := range settingColumn.FindAllStringSubmatch(command, -1) {
		keys = append(keys, match[1])
	}
	return keys
}
