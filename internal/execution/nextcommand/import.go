package nextcommand

import "github.com/benchctl/benchctl/internal/values/escape"

// ColumnFlag returns the flag of an import that says what the column with a heading holds.
func ColumnFlag(heading, meaning string) string {
	return "--column " + escape.Shell(heading+"="+meaning)
}

// SetFlag returns the flag of an import that gives a value which the file lacks.
func SetFlag(name, value string) string {
	return "--set " + escape.Shell(name+"="+value)
}
