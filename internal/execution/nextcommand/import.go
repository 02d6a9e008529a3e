package nextcommand

import (
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/values/escape"
)

// ColumnFlag returns the flag of an import that says what the column with a heading holds.
func ColumnFlag(heading, meaning string) string {
	return "--column " + escape.Shell(heading+"="+meaning)
}

// SetFlag returns the flag of an import that gives a value which the file lacks.
func SetFlag(name, value string) string {
	return "--set " + escape.Shell(name+"="+value)
}

var setFlag = regexp.MustCompile(`'--set=([^']*)|--set '([^']*)|--set[ =](\S+)`)

// SetValues returns the pairs NAME=VALUE that the command of an import sets.
func SetValues(command string) (pairs []string) {
	for _, match := range setFlag.FindAllStringSubmatch(command, -1) {
		pairs = append(pairs, strings.Join(match[1:], ""))
	}
	return pairs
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
