// Package secret recognizes and masks passwords and tokens.
//
// A secret is recognized by its place in a URL, or by the name of its setting, which either
// suggests a secret or was passed to [Declare]. A variable whose value the user did not type is
// masked whatever its name: see [Set.PassOn].
//
// Structured data, such as a run's options, is masked by these rules alone, so that a secret that
// equals an ordinary value cannot change that value. Free text, such as an error or a
// server's log, can repeat a secret without its name, so a [Set] also remembers the secrets
// that it has masked, and [Set.Hide] replaces them wherever they occur.
package secret

import (
	"bytes"
	"cmp"
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Mask replaces a secret.
const Mask = "(secret)"

// Input holds the secrets in this process's own input: its command line, environment and
// plans. There is one set per process, because any log or error may repeat any of them.
var Input = new(Set)

// Set masks secrets and remembers them. It is safe for concurrent use. A nil *Set masks, but
// remembers nothing.
type Set struct {
	mu       sync.RWMutex
	literals []literal // the longest first, because one secret may contain another
	known    map[string]bool
	passedOn map[string]bool // by the variable's name

	anyLength bool // replace even a very short secret wherever it is a whole word
}

// literal is a text that reveals a secret.
type literal struct {
	text, masked string
	word         bool // replace it only as a whole word
	ambiguous    bool // it may also be an ordinary word or number
}

// Value returns the value of a variable or option with its secrets masked.
func Value(name, value string) string { return (*Set)(nil).Value(name, value) }

// Value is like the function [Value], and remembers the secrets.
func (s *Set) Value(name, value string) string {
	if IsFingerprint(value) {
		return value
	}
	masked := s.valueBy(start, name, value)
	if !s.passesOn(name) {
		return masked
	}
	s.rememberPassedOn(name, value)
	return Variable(name, value)
}

func (s *Set) valueBy(find rule, name, value string) string {
	at, ok := find(name, value)
	if !ok {
		return s.nestedBy(find, value, settingText)
	}
	s.remember(cmp.Or(value[:at], name+"="), value[at:])
	for _, part := range strings.FieldsFunc(value[at:], func(r rune) bool { return r == ',' || r == '\n' }) {
		s.remember("", part) // options are split at commas, and logs into lines
	}
	return value[:at] + Mask
}

// Values masks a map of variables or options. It returns the same map if there is no
// secret, and otherwise a copy.
func (s *Set) Values(values map[string]string) map[string]string { return replaced(values, s.Value) }

func replaced(values map[string]string, mask func(name, value string) string) map[string]string {
	masked, copied := values, false
	for name, value := range values {
		if m := mask(name, value); m != value {
			if !copied {
				masked, copied = maps.Clone(values), true
			}
			masked[name] = m
		}
	}
	return masked
}

// Environment remembers the secrets that benchctl itself reads from the environment, which
// is given as NAME=VALUE.
func (s *Set) Environment(environ []string) {
	for _, variable := range environ {
		if name, value, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "BENCHCTL_") && strings.HasSuffix(name, "_CREDENTIALS") {
			s.Value(name, value)
		}
	}
}

var (
	plainPattern = regexp.MustCompile(`^([a-z]{1,11}|[A-Z]{1,11}|[0-9.]{1,11})$`)
	// These default passwords are also words in benchctl's messages, where masking them would
	// only give them away.
	vocabulary = []string{"benchctl", "password", "postgres", "secret", "zookeeper"}
)

// remember adds a secret, and the text that preceded it. A very short secret is later
// replaced only after that text.
func (s *Set) remember(before, secret string) { s.rememberAs(before, secret, false) }

// rememberAs is like remember. A text that is `ordinary` counts as ambiguous whatever its length.
func (s *Set) rememberAs(before, secret string, ordinary bool) {
	if s == nil || secret == "" || strings.Contains(secret, Mask) {
		return
	}
	plain := plainPattern.MatchString(secret)
	weak := ordinary || plain || len(secret) < 8
	alone := len(secret) >= 6 && !slices.Contains(vocabulary, secret) || len(secret) >= 4 && !plain
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, form := range forms(secret) {
		if before != "" && weak {
			s.add(literal{text: before + form, masked: before + Mask, word: true})
		}
		if alone || s.anyLength {
			s.add(literal{text: form, masked: Mask, word: weak, ambiguous: weak})
		}
	}
}

func (s *Set) add(l literal) {
	if s.known[l.text] {
		return
	}
	if s.known == nil {
		s.known = map[string]bool{}
	}
	s.known[l.text] = true
	at, _ := slices.BinarySearchFunc(s.literals, len(l.text), func(other literal, length int) int { return length - len(other.text) })
	s.literals = slices.Insert(s.literals, at, l)
}

// forms returns a secret as it is written in Go, JSON, shell and URL syntax.
func forms(secret string) []string {
	quoted := strconv.Quote(secret)
	encoded := inJSON(secret)
	all := []string{secret, quoted[1 : len(quoted)-1], encoded[1 : len(encoded)-1], strings.ReplaceAll(secret, "'", `'\''`), url.QueryEscape(secret)}
	if decoded, err := url.PathUnescape(secret); err == nil && len(decoded) >= 4 {
		all = append(all, decoded)
	}
	return all
}

func inJSON(text string) string {
	encoded, _ := json.Marshal(text) // encoding a string cannot fail
	return string(encoded)
}

// Empty reports whether the set remembers no secret.
func (s *Set) Empty() bool { return s.size() == 0 }

func (s *Set) size() int {
	if s == nil {
		return 0
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.literals)
}

// Hide masks free text: the remembered secrets, and any others that it recognizes.
func (s *Set) Hide(text string) string { return (*Set)(nil).nested(s.replace(text, true), messageText) }

// HideKnown masks only the remembered secrets. It suits text that quotes source code.
func (s *Set) HideKnown(text string) string { return s.replace(text, true) }

// HideExact masks only those remembered secrets that cannot be mistaken for anything else.
// It suits output that programs parse.
func (s *Set) HideExact(text string) string { return s.replace(text, false) }

func (s *Set) replace(text string, ambiguous bool) string {
	if s == nil {
		return text
	}
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, l := range s.literals {
		if (ambiguous || !l.ambiguous) && strings.Contains(text, l.text) {
			text = l.replace(text)
		}
	}
	return text
}

// Overwrite replaces the remembered secrets in binary data with asterisks, so that the lengths
// and offsets in the data stay valid.
func (s *Set) Overwrite(data []byte) []byte {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for _, l := range s.literals {
		if len(l.text) >= 6 { // shorter sequences occur by chance
			before := strings.TrimSuffix(l.masked, Mask)
			data = bytes.ReplaceAll(data, []byte(l.text), []byte(before+strings.Repeat("*", len(l.text)-len(before))))
		}
	}
	return data
}

func (l literal) replace(text string) string {
	var out strings.Builder
	for from := 0; ; {
		at := strings.Index(text[from:], l.text)
		if at < 0 {
			return out.String() + text[from:]
		}
		at += from
		end := at + len(l.text)
		out.WriteString(text[from:at])
		if l.word && (splitsWord(text, at) || splitsWord(text, end)) {
			out.WriteString(l.text)
		} else {
			out.WriteString(l.masked)
		}
		from = end
	}
}

// splitsWord reports whether an offset lies between two letters or digits.
func splitsWord(text string, at int) bool {
	return isAlphanumeric(text, at-1) && isAlphanumeric(text, at)
}

func isAlphanumeric(text string, at int) bool {
	if at < 0 || at >= len(text) {
		return false
	}
	c := text[at]
	return '0' <= c && c <= '9' || 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

// Error returns an error that wraps err, and whose message is masked by [Set.Hide]. It
// returns err itself if there is nothing to mask.
func (s *Set) Error(err error) error {
	if err == nil {
		return nil
	}
	if text := s.Hide(err.Error()); text != err.Error() {
		return &maskedError{text, err}
	}
	return err
}

type maskedError struct {
	text  string
	cause error
}

func (e *maskedError) Error() string { return e.text }
func (e *maskedError) Unwrap() error { return e.cause }
