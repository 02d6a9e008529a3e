package cmdenv

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// SelectionArguments describes the commands whose arguments end with one selection. `compare`
// can take two, and expands them itself.
var SelectionArguments = map[string]struct {
	First        int  // the index of the selection's first word
	keyedNumbers bool // see selection.Shorthand
}{
	"runs": {}, "experiments": {}, "report": {}, "history": {}, "export": {}, "profile": {},
	"plot": {First: 1}, "archive prune": {keyedNumbers: true},
	"archive backup": {First: 1}, "archive remove": {keyedNumbers: true},
}

// AcceptShorthand expands the short forms in a selection before its command runs. The command
// then prints and records a selection that will mean the same later.
func (a *App) AcceptShorthand(cmd *cobra.Command) {
	for _, sub := range cmd.Commands() {
		a.AcceptShorthand(sub)
	}
	arguments, takesSelection := SelectionArguments[strings.TrimPrefix(cmd.CommandPath(), cmd.Root().Name()+" ")]
	if !takesSelection {
		return
	}
	run := cmd.RunE
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) <= arguments.First {
			return run(cmd, args)
		}
		expanded, err := a.Expand(cmd.Context(), arguments.keyedNumbers, strings.Join(args[arguments.First:], " "))
		if err != nil {
			return err
		}
		if cmd.Name() == "export" && (slices.Contains(args, selection.Last) || slices.Contains(args, "latest")) {
			tables.WriteNotes(a.Stderr, "·", []string{"to export one run instead of an experiment, write run:last or run:NUMBER"})
		}
		return run(cmd, append(slices.Clone(args[:arguments.First]), expanded[0].Text))
	}
}

// shorthand returns the expander of short forms, which opens the archive if it needs it. The caller must call `done`.
func (a *App) shorthand(ctx context.Context) (_ selection.Shorthand, done func()) {
	var opened *archive.Archive
	open := sync.OnceValues(func() (*archive.Archive, error) {
		from, err := a.OpenQuietly(ctx)
		if err == nil {
			opened = from
			from.OnDamage(func(archive.Problem) {}) // the command itself reports corrupt runs
		}
		return from, err
	})
	return results.Shorthand(ctx, open, a.Now()), func() {
		if opened != nil {
			_ = opened.Close() // read-only, so the error does not matter
		}
	}
}

// Expand expands the short forms in selections, and prints what `last` and `previous` stood for.
func (a *App) Expand(ctx context.Context, keyedNumbers bool, selections ...string) ([]selection.Expansion, error) {
	shorthand, done := a.shorthand(ctx)
	defer done()
	shorthand.KeyedNumbers = keyedNumbers
	var all []selection.Expansion
	var notes []string
	for _, text := range selections {
		expanded, err := shorthand.Expand(text)
		if err != nil {
			return nil, expansionError(text, err)
		}
		all = append(all, expanded)
		notes = append(notes, expanded.Notes...)
	}
	a.noteExpansions(notes)
	return all, nil
}

// expandAgainst expands the arguments of `compare --baseline` into the selections of the candidate and the baseline.
func (a *App) expandAgainst(ctx context.Context, args []string) ([]string, error) {
	shorthand, done := a.shorthand(ctx)
	defer done()
	text := strings.Join(args, " ")
	own, baseline, err := shorthand.ExpandAgainst(text)
	if err != nil {
		return nil, expansionError(text, err)
	}
	a.noteExpansions(own.Notes)
	return []string{own.Text, baseline}, nil
}

func expansionError(text string, err error) error {
	if _, mistyped := errors.AsType[*selection.ShorthandError](err); mistyped {
		return Usagef("selection %q: %w", text, err)
	}
	return err
}

func (a *App) noteExpansions(notes []string) {
	if len(notes) > 0 {
		tables.WriteNotes(a.Stderr, "·", []string{strings.Join(slices.Compact(notes), "; ")})
	}
}

// SideArguments holds the expanded arguments of `compare`.
type SideArguments struct {
	Selections []string
	ListKey    string // the key whose listed values are the sides, if any
}

// ExpandSides expands the arguments of `compare`, which are two selections unless a flag chooses
// the sides. Other arguments that list several stores, experiments or the like, as in
// `etcd nats redis nodes:3`, become one selection.
func (a *App) ExpandSides(ctx context.Context, args []string, sidesChosen, twoArchives bool) (sides SideArguments, err error) {
	if twoArchives {
		sides.Selections, err = a.expandAgainst(ctx, args)
		return sides, err
	}
	if !sidesChosen && len(args) == 3 && slices.Contains([]string{"vs", "vs.", "versus"}, args[1]) {
		args = []string{args[0], args[2]}
	}
	if sidesChosen || len(args) != 2 {
		args = []string{strings.Join(args, " ")}
	}
	expanded, err := a.Expand(ctx, false, args...)
	if err != nil {
		return sides, err
	}
	for _, e := range expanded {
		sides.Selections = append(sides.Selections, e.Text)
	}
	switch {
	case sidesChosen:
		return sides, nil
	case len(expanded) == 2 && (len(expanded[0].Lists) != 1 || !restricts(expanded[1].Text, expanded[0].Lists[0])): // each is one side
		return sides, nil
	case len(expanded[0].Lists) == 1:
		sides.ListKey = expanded[0].Lists[0]
		return sides, nil
	}
	return sides, Usagef("name two selections (quote any that has several words), or use --by KEY or --baseline FILE")
}

// restricts reports whether a selection narrows a list of values of a key, instead of being the
// other side of a comparison, as nodes:3 does in `etcd,nats nodes:3`.
func restricts(text, key string) bool {
	expression, err := selection.Parse(text)
	return err == nil && !slices.Contains(expression.Keys(), key)
}
