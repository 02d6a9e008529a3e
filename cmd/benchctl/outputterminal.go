package main

import (
	"cmp"
	"math"
	"strconv"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/benchctl/benchctl/internal/views/document"
)

const (
	// usualWidth is the number of columns that output must fit if the real number is unknown.
	usualWidth = 80
	// usualHeight is the number of lines that the answer to a query may have on any terminal.
	usualHeight = 50
	// unwrappedWidth is wider than any line.
	unwrappedWidth = math.MaxInt32
)

// descriptor is an output that has a file descriptor.
type descriptor interface{ Fd() uintptr }

// onTerminal reports whether standard output is a terminal.
func (a *app) onTerminal() bool {
	f, isFile := a.environment.stdout.(descriptor)
	return isFile && term.IsTerminal(int(f.Fd()))
}

// terminalSize returns the size of standard output, or zeros if that is not a terminal.
func (a *app) terminalSize() (width, height int) {
	f, isFile := a.environment.stdout.(descriptor)
	if !isFile {
		return 0, 0
	}
	width, height, err := term.GetSize(int(f.Fd()))
	if err != nil {
		return 0, 0
	}
	return width, height
}

// sizeVariable returns the positive number in an environment variable, or 0.
func (a *app) sizeVariable(name string) int {
	n, err := strconv.Atoi(a.getenv(name))
	if err != nil {
		return 0
	}
	return max(n, 0)
}

// terminalWidth returns $COLUMNS or else the width of standard output, or 0 if that is not a terminal.
func (a *app) terminalWidth() int {
	width, _ := a.terminalSize()
	return cmp.Or(a.sizeVariable("COLUMNS"), width)
}

// screenOutput is an output that text is fitted to.
type screenOutput struct {
	*output
	app          *app
	defaultWidth int // applies if the output has no width; 0 means usualWidth
	height       int
}

var _ document.Page = screenOutput{}

func (s screenOutput) Width() int { return cmp.Or(s.width, s.defaultWidth, usualWidth) }

func (s screenOutput) Height() int { return s.height }

func (s screenOutput) CompleteCommands(text string) string { return s.app.completeCommands(text) }

// screen returns the output for the result of runs. It has a width even in a file or a pipe, because a
// result is pasted into issues and logs.
func (a *app) screen() screenOutput { return screenOutput{output: a.stdout, app: a} }

// page returns the output for the answer to a query. Unless `whole` is set, the answer is shortened to
// the height of a terminal, so that it does not grow with the archive. A file or a pipe gets the whole
// answer without wrapping, because scripts count and search its lines.
func (a *app) page(whole bool) screenOutput {
	const forNotes = 2 // on standard error
	page := a.screen()
	if !a.onTerminal() {
		page.defaultWidth = unwrappedWidth
	} else if !whole {
		_, height := a.terminalSize()
		page.height = max(usualHeight, cmp.Or(a.sizeVariable("LINES"), height)) - forNotes
	}
	return page
}

// allFlag adds the flag that turns off the shortening of a list.
func allFlag(cmd *cobra.Command, all *bool) {
	cmd.Flags().BoolVar(all, "all", false, "print the whole list on a terminal too, instead of the part that fits")
}
