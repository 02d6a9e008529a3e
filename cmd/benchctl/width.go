package main

import (
	"cmp"
	"io"
	"os"
	"strconv"

	"golang.org/x/term"
)

// terminalWidth returns $COLUMNS or else the width of standard output, or 0 if that is not a terminal.
func (a *app) terminalWidth() int {
	width, err := strconv.Atoi(a.getenv("COLUMNS"))
	if err == nil && width > 0 {
		return width
	}
	f, isFile := a.environment.stdout.(*os.File)
	if !isFile {
		return 0
	}
	width, _, err = term.GetSize(int(f.Fd()))
	if err != nil {
		return 0
	}
	return width
}

// screenOutput has a width even in a file or a pipe, because a result is pasted into issues and logs.
type screenOutput struct{ *output }

// usualWidth is the number of columns that output must fit if the real number is unknown.
const usualWidth = 80

func (s screenOutput) Width() int { return cmp.Or(s.width, usualWidth) }

// screen returns the output for the result of runs.
func (a *app) screen() io.Writer { return screenOutput{a.stdout} }
