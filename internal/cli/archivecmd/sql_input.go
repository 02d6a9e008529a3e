package archivecmd

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// ProtectQuery puts a space before an argument of `sql` that begins with a comment, which would
// otherwise be parsed as a flag.
func ProtectQuery(root *cobra.Command, args []string) []string {
	cmd, _, err := root.Find(args)
	if err != nil || cmd.Name() != "sql" {
		return args
	}
	args = slices.Clone(args)
	for i := 0; i < len(args); i++ {
		text, dashed := strings.CutPrefix(args[i], "--")
		name, _, hasValue := strings.Cut(text, "=")
		switch flag := cmd.Flag(name); {
		case !dashed:
		case flag == nil && (strings.HasPrefix(text, " ") || strings.Contains(text, "\n")):
			args[i] = " " + args[i]
		case flag != nil && !hasValue && flag.NoOptDefVal == "":
			i++ // the flag's value
		}
	}
	return args
}

// listTables adds samples, because SQLite does not list an eponymous virtual table.
const listTables = `select name from pragma_table_list where name not like 'sqlite%' and name not like 'goose%'
	union select 'samples' order by name`

// translateDotCommand returns the query for a command of the sqlite3 shell. It returns a query unchanged.
func translateDotCommand(query string) (string, error) {
	words := strings.Fields(strings.TrimRight(query, "; \r\n"))
	if len(words) == 0 || !strings.HasPrefix(words[0], ".") {
		return query, nil
	}
	tables := listTables
	if len(words) == 2 {
		pattern := strings.ReplaceAll(strings.Trim(words[1], `'"`), "'", "''")
		tables = "select name from (" + listTables + ") where name like '" + pattern + "'"
	}
	switch {
	case len(words) > 2:
	case words[0] == ".tables":
		return tables, nil
	case words[0] == ".schema":
		return `select t.name as "table", c.name as "column", c.type
			from (` + tables + `) t, pragma_table_info(t.name) c order by t.name, c.cid`, nil
	}
	return "", cmdenv.Usagef("of sqlite3's commands, only .tables and .schema [TABLE] work here; --format chooses the output")
}

// readQuery returns the query in the arguments, or else the one on standard input.
func readQuery(a *cmdenv.App, cmd *cobra.Command, args []string) (string, error) {
	if len(args) > 0 && args[0] != "-" {
		return strings.Join(args, " "), nil
	}
	in := cmd.InOrStdin()
	if f, isFile := in.(*os.File); isFile && term.IsTerminal(int(f.Fd())) {
		fmt.Fprintln(a.Stderr, "Type a query, and end it with Ctrl-D on a new line.")
	}
	var data bytes.Buffer
	done := make(chan error, 1)
	go func() { // a blocked read must not delay Ctrl-C
		_, err := data.ReadFrom(io.LimitReader(in, limits.SQLValueSize.Max+1))
		done <- err
	}()
	var err error
	select {
	case <-cmd.Context().Done():
		return "", cmd.Context().Err()
	case err = <-done:
	}
	text, notText := input.Decode(data.Bytes())
	err = cmp.Or(err, limits.SQLValueSize.Check(int64(data.Len())), notText)
	switch {
	case err != nil:
		return "", cmdenv.Usagef("read the query from standard input: %w", err)
	case len(text) == 0:
		return "", cmdenv.Usagef("the query is missing: give it as an argument or on standard input, as in `benchctl sql 'select * from runs'`")
	}
	return string(text), nil
}
