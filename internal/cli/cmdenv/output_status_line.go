package cmdenv

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	pretty "github.com/jedib0t/go-pretty/v6/text"
	"golang.org/x/term"
)

// LineSet holds the lines that have been printed, because each step would repeat them.
type LineSet struct{ lines sync.Map }

// Once shows a line unless the set has it, and adds it to the set.
func (s *LineSet) Once(line string, show func(string)) {
	if _, shown := s.lines.LoadOrStore(line, true); !shown {
		show(line)
	}
}

// Console wraps standard error. On a terminal it also shows a status line, which each
// update overwrites.
type Console struct {
	mu    sync.Mutex
	text  *Output
	tty   io.Writer            // the unescaped stream; nil if it is not a terminal
	width func() (columns int) // queried each time, since the terminal may be resized

	activity string      // the latest status
	lead     string      // precedes the status: see Console.Animate
	redraw   *time.Timer // nil unless the lead is animated
	shown    string      // the line on the screen
	Notices  LineSet     // shared by all experiments of a command
}

// NewConsole returns a console that writes to an output. It has a status line only on a terminal.
func NewConsole(text *Output) *Console {
	c := &Console{text: text}
	if f, ok := text.out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		c.tty = f
		c.width = func() int {
			if width, _, err := term.GetSize(int(f.Fd())); err == nil && width > 0 {
				return width
			}
			return 80
		}
	}
	return c
}

// Status replaces the status.
func (c *Console) Status(format string, args ...any) {
	if c.tty == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	line := NewText(nil).escaped(fmt.Appendf(nil, format, args...))
	c.activity = string(bytes.ReplaceAll(line, []byte("\n"), []byte(" ")))
	c.draw()
}

// RedrawEvery is the interval at which an animated status line is updated.
const RedrawEvery = 500 * time.Millisecond

// Animate keeps the result of `lead` in front of every status, until the next call to [Console.Clear].
func (c *Console) Animate(lead func(columns int) string) {
	if c.tty == nil {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	var timer *time.Timer
	timer = time.AfterFunc(0, func() {
		text := lead(c.width()) // without the lock, because its owner may be printing
		c.mu.Lock()
		defer c.mu.Unlock()
		if c.redraw == timer {
			c.lead = text
			c.draw()
			timer.Reset(RedrawEvery)
		}
	})
	c.redraw = timer
}

// draw truncates the status line, because a wrapped line cannot be erased completely.
func (c *Console) draw() {
	line := c.lead + c.activity
	room := c.width() - 1
	if cut(line, room) != line {
		line = cut(cut(line, room-1)+"…", room)
	}
	if line != c.shown {
		fmt.Fprintf(c.tty, "\r\x1b[K%s", line)
		c.shown = line
	}
}

// cut truncates a line to the given number of columns.
func cut(line string, columns int) string {
	used := 0
	for i, r := range line {
		used += pretty.RuneWidth(r)
		if used > columns {
			return line[:i]
		}
	}
	return line
}

// Clear erases the status line, and ends its animation.
func (c *Console) Clear() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.redraw = nil
	c.lead = ""
	c.erase()
}

func (c *Console) erase() {
	if c.shown != "" {
		fmt.Fprint(c.tty, "\r\x1b[K")
		c.shown = ""
	}
}

// Write prints permanent output, such as a plugin's log.
func (c *Console) Write(b []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.erase()
	return c.text.Write(b)
}
