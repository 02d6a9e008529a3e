package cmdenv

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"syscall"
	"unicode/utf8"

	"golang.org/x/term"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/secret"
	"github.com/benchctl/benchctl/internal/view/document"
)

// Output writes text that may contain untrusted data, such as names, errors, logs and
// archive contents. It escapes characters that could control a terminal.
//
// Write never fails, so that an experiment continues after the reader has closed the
// output. The first error is saved for later.
type Output struct {
	mu      sync.Mutex
	out     io.Writer
	escape  func(rune) string
	Hide    func(string) string // masks secrets; may be nil
	pending []byte              // an incomplete UTF-8 sequence
	err     error
	Columns int // see Width
}

var _ document.Screen = (*Output)(nil)

// Width returns the columns to which tables and sentences are fitted, or 0 if there is no limit.
func (o *Output) Width() int { return o.Columns }

// NewText returns an output for human-readable text.
func NewText(out io.Writer) *Output { return &Output{out: out, escape: format.Escape} }

// HideAndShorten prepares messages for standard error, which may repeat any input.
func HideAndShorten(text string) string { return input.Shorten(secret.Input.Hide(text)) }

// NewJSON returns an output that uses JSON escapes, which preserve the decoded value.
func NewJSON(out io.Writer) *Output { return &Output{out: out, escape: inJSON} }

// NewData returns an output for machine-readable data. It escapes only when writing to a
// terminal.
func NewData(out io.Writer) *Output {
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		return NewText(out)
	}
	return &Output{out: out}
}

func (o *Output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	text := b
	if o.Hide != nil {
		text = []byte(o.Hide(string(text)))
	}
	if o.escape != nil {
		text = o.escaped(text)
	}
	if o.err == nil {
		_, o.err = o.out.Write(text)
	}
	return len(b), nil
}

// failure returns the first write error, unless the reader simply closed the output.
func (o *Output) failure() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, gone := range []error{syscall.EPIPE, syscall.EIO, syscall.EBADF, os.ErrClosed} {
		if errors.Is(o.err, gone) {
			return nil
		}
	}
	return o.err
}

// ErrGone is the error for an output that accepts no more data.
var ErrGone = errors.New("the output is closed")

// StoppingWriter is an output whose Write returns ErrGone after a write error, so that the
// producer stops.
type StoppingWriter struct{ *Output }

func (w StoppingWriter) Write(b []byte) (int, error) {
	n, err := w.Output.Write(b)
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err != nil {
		return 0, ErrGone
	}
	return n, err
}

func (o *Output) escaped(b []byte) []byte {
	if len(o.pending) > 0 {
		b, o.pending = append(o.pending, b...), nil
	}
	var text bytes.Buffer
	text.Grow(len(b))
	for len(b) > 0 {
		if n := format.Printable(b); n > 0 {
			text.Write(b[:n])
			b = b[n:]
			continue
		}
		r, size := utf8.DecodeRune(b)
		switch {
		case r == utf8.RuneError && size == 1 && !utf8.FullRune(b):
			o.pending = bytes.Clone(b)
			return text.Bytes()
		case r == utf8.RuneError && size == 1:
			fmt.Fprintf(&text, `\x%02x`, b[0])
		case format.Steers(r):
			text.WriteString(o.escape(r))
		default:
			text.Write(b[:size])
		}
		b = b[size:]
	}
	return text.Bytes()
}

func inJSON(r rune) string {
	if r > 0xffff { // JSON needs a UTF-16 surrogate pair
		r -= 0x10000
		return fmt.Sprintf(`\u%04x\u%04x`, 0xd800+r>>10, 0xdc00+r&0x3ff)
	}
	return fmt.Sprintf(`\u%04x`, r)
}
