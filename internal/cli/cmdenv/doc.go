// Package cmdenv has what all commands share. Start at [App], which holds the output streams and opens the archive.
//
// The package also escapes output and fits it to a terminal, writes files, reads SELECT arguments and their
// shorthand, defines the flags that several commands have, and turns an error into hints and an exit code.
package cmdenv
