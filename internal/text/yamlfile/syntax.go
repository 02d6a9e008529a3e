package yamlfile

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"go.yaml.in/yaml/v4"
)

// failSyntax reports a parser error with its position. The parser often notices a mistake only on a
// later line, so the message also says where the unfinished construct begins.
func (f *File) failSyntax(err error) {
	problem, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		f.Fail(Place{1, 1}, "invalid YAML")
	}
	if problem.Stage == yaml.ReaderStage { // such an error has no position
		f.failControl()
	}
	if isCausedByPasting(f.Text, problem) {
		f.failPasted(problem.Mark.Line)
	}
	message := problem.Message
	if start := problem.ContextMark; start.Line > 0 && start != problem.Mark {
		message += fmt.Sprintf(" (%s at %d:%d)", problem.ContextMsg, start.Line, start.Column)
	}
	f.Fail(Place{max(problem.Mark.Line, 1), max(problem.Mark.Column, 1)}, "invalid YAML: %s", message)
}

// fence matches a line that opens or closes a block of code in Markdown.
var fence = regexp.MustCompile("(?m)^( *)(?:```|~~~).*")

// isCausedByPasting reports whether the parser gets past a problem once the text has no fences, tabs or invisible
// characters. Their presence alone proves nothing, because YAML allows all of them in some places.
func isCausedByPasting(text string, problem *yaml.LoadError) bool {
	plain := strings.Map(func(r rune) rune {
		switch {
		case r == '\t', unicode.Is(unicode.Z, r):
			return ' '
		case invisible(r):
			return -1
		}
		return r
	}, fence.ReplaceAllString(text, "${1}---"))
	_, err := parse(plain)
	next, ok := errors.AsType[*yaml.LoadError](err)
	if !ok {
		return err == nil
	}
	return next.Mark.Line > problem.Mark.Line || next.Mark.Line == problem.Mark.Line && next.Message != problem.Message
}

// failPasted fails at the last line, up to the given one, that is a fence or has a tab or an invisible character.
func (f *File) failPasted(last int) {
	lines := strings.Split(f.Text, "\n")
	for n, line := range slices.Backward(lines[:min(last, len(lines))]) {
		if fence.MatchString(line) {
			f.Fail(Place{n + 1, 1}, "found a Markdown code fence: keep only the lines between the fences")
		}
		for i, r := range []rune(line) {
			switch {
			case r == '\t':
				f.Fail(Place{n + 1, i + 1}, "found a tab: replace it with spaces")
			case invisible(r):
				f.Fail(Place{n + 1, i + 1}, "%s", describeInvisible(r))
			}
		}
	}
}

// failControl fails at the first character that YAML does not allow.
func (f *File) failControl() {
	for n, line := range strings.Split(f.Text, "\n") {
		for i, r := range []rune(line) {
			isAllowed := r == '\t' || r == '\u0085'
			isNoncharacter := r == '\ufffe' || r == '\uffff'
			if unicode.IsControl(r) && !isAllowed || isNoncharacter {
				f.Fail(Place{n + 1, i + 1}, "found a control character (%U): delete it", r)
			}
		}
	}
}

// invisible reports whether a character looks like a space or is not displayed at all,
// although YAML treats it as ordinary text.
func invisible(r rune) bool { return r >= utf8.RuneSelf && unicode.In(r, unicode.Z, unicode.Cf) }

func describeInvisible(r rune) string {
	switch {
	case r == '\u00a0' || r == '\u202f':
		return fmt.Sprintf("found a no-break space (%U): replace it with an ordinary space", r)
	case unicode.Is(unicode.Z, r):
		return fmt.Sprintf("found a typographic space (%U): replace it with an ordinary space", r)
	}
	return fmt.Sprintf("found an invisible character (%U): delete it", r)
}

// blameInvisible rewrites an error that an invisible character on its line has caused: one that follows a colon
// in place of a space, or that the message quotes. The original message would confuse, because the line looks correct in an editor.
func (e *Error) blameInvisible(line string) {
	previous := ' '
	for i, r := range []rune(line) {
		joins := r == '\u200d' && previous >= utf8.RuneSelf // it is part of an emoji or a letter
		if invisible(r) && !joins && (previous == ':' || strings.Contains(e.Msg, strings.Trim(strconv.QuoteRune(r), "'"))) {
			e.Column, e.Msg = i+1, describeInvisible(r)
			return
		}
		previous = r
	}
}
