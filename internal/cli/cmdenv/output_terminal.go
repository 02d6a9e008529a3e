package cmdenv

import (
	"cmp"
	"io"
	"math"
	"strconv"

	"golang.org/x/term"

	"github.com/benchctl/benchctl/internal/view/document"
)

// Environment holds the process's arguments, output streams and environment variables.
type Environment struct {
	Args           []string
	Stdout, Stderr io.Writer
	Getenv         func(string) string
}

const (
	// UsualWidth is the number of columns that output must fit if the real number is unknown.
	UsualWidth = 80
	// UsualHeight is the number of lines that the answer to a query may have on any terminal.
	UsualHeight = 50
	// unwrappedWidth is wider than any line.
	unwrappedWidth = math.MaxInt32
)

// Descriptor is an output that has a file descriptor.
type Descriptor interface{ Fd() uintptr }

// OnTerminal reports whether standard output is a terminal.
func (a *App) OnTerminal() bool {
	d, isFile := a.Environment.Stdout.(Descriptor)
	return isFile && term.IsTerminal(int(d.Fd()))
}

// terminalSize returns the size of standard output, or zeros if that is not a terminal.
func (a *App) terminalSize() (width, height int) {
	d, isFile := a.Environment.Stdout.(Descriptor)
	if !isFile {
		return 0, 0
	}
	width, height, err := term.GetSize(int(d.Fd()))
	if err != nil {
		return 0, 0
	}
	return width, height
}

// sizeVariable returns the positive number in an environment variable, or 0.
func (a *App) sizeVariable(name string) int {
	n, err := strconv.Atoi(a.Getenv(name))
	if err != nil {
		return 0
	}
	return max(n, 0)
}

// TerminalWidth returns $COLUMNS or else the width of standard output, or 0 if that is not a terminal.
func (a *App) TerminalWidth() int {
	width, _ := a.terminalSize()
	return cmp.Or(a.sizeVariable("COLUMNS"), width)
}

// ScreenOutput is an output that text is fitted to.
type ScreenOutput struct {
	*Output
	app          *App
	DefaultWidth int // applies if the output has no width; 0 means UsualWidth
	height       int
}

var _ document.Page = ScreenOutput{}

// Width returns the number of columns that text must fit.
func (s ScreenOutput) Width() int { return cmp.Or(s.Columns, s.DefaultWidth, UsualWidth) }

// Height returns the number of lines that an answer may have, or 0 if there is no limit.
func (s ScreenOutput) Height() int { return s.height }

// CompleteCommands calls [App.CompleteCommands].
func (s ScreenOutput) CompleteCommands(text string) string { return s.app.CompleteCommands(text) }

// Screen returns the output for the result of runs. It has a width even in a file or a pipe, because a
// result is pasted into issues and logs.
func (a *App) Screen() ScreenOutput { return ScreenOutput{Output: a.Stdout, app: a} }

// Page returns the output for the answer to a query. Unless `whole` is set, the answer is shortened to
// the height of a terminal, so that it does not grow with the archive. A file or a pipe gets the whole
// answer without wrapping, because scripts count and search its lines.
func (a *App) Page(whole bool) ScreenOutput {
	const forNotes = 2 // on standard error
	page := a.Screen()
	if !a.OnTerminal() {
		page.DefaultWidth = unwrappedWidth
	} else if !whole {
		_, height := a.terminalSize()
		page.height = max(UsualHeight, cmp.Or(a.sizeVariable("LINES"), height)) - forNotes
	}
	return page
}
