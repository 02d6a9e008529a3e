package main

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

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/secret"
	"github.com/benchctl/benchctl/internal/views/document"
)

// output writes text that may contain untrusted data, such as names, errors, logs and
// archive contents. It escapes characters that could control a terminal.
//
// Write never fails, so that an experiment continues after the reader has closed the
// output. The first error is saved for later.
type output struct {
	mu      sync.Mutex
	out     io.Writer
	escape  func(rune) string
	hide    func(string) string // masks secrets; may be nil
	pending []byte              // an incomplete UTF-8 sequence
	err     error
	width   int // see Width
}

var _ document.Screen = (*output)(nil)

// Width returns the columns to which tables and sentences are fitted, or 0 if there is no limit.
func (o *output) Width() int { return o.width }

// newText returns an output for human-readable text.
func newText(out io.Writer) *output { return &output{out: out, escape: format.Escape} }

// hideAndShorten prepares messages for standard error, which may repeat any input.
func hideAndShorten(text string) string { return input.Shorten(secret.Input.Hide(text)) }

// newJSON returns an output that uses JSON escapes, which preserve the decoded value.
func newJSON(out io.Writer) *output { return &output{out: out, escape: inJSON} }

// newData returns an output for machine-readable data. It escapes only when writing to a
// terminal.
func newData(out io.Writer) *output {
	if f, ok := out.(*os.File); ok && term.IsTerminal(int(f.Fd())) {
		return newText(out)
	}
	return &output{out: out}
}

func (o *output) Write(b []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	text := b
	if o.hide != nil {
		text = []byte(o.hide(string(text)))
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
func (o *output) failure() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	for _, gone := range []error{syscall.EPIPE, syscall.EIO, syscall.EBADF, os.ErrClosed} {
		if errors.Is(o.err, gone) {
			return nil
		}
	}
	return o.err
}

// errGone is the error for an output that accepts no more data.
var errGone = errors.New("the output is closed")

// stoppingWriter is an output whose Write returns errGone after a write error, so that the
// producer stops.
type stoppingWriter struct{ *output }

func (u stoppingWriter) Write(b []byte) (int, error) {
	n, err := u.output.Write(b)
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.err != nil {
		return 0, errGone
	}
	return n, err
}

func (o *output) escaped(b []byte) []byte {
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
	if r > 0xffff {
		r -= 0x10000
		return fmt.Sprintf(`\u%04x\u%04x`, 0xd800+r>>10, 0xdc00+r&0x3ff)
	}
	return fmt.Sprintf(`\u%04x`, r)
}
