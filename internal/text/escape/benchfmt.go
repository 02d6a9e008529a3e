package escape

import (
	"net/url"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/benchctl/benchctl/internal/text/format"
)

// BenchfmtName returns the benchmark name for an operation of a phase, without the prefix
// "Benchmark". Examples are "Create" for the phase "create", and "Mix/op=get" for one of
// several operations in a phase. If the first part does not identify the phase, the name
// also gets /phase= with the exact phase name, so that different operations never share a
// name.
func BenchfmtName(phase, op string) string {
	name := benchfmtBase(phase)
	first, size := utf8.DecodeRuneInString(name)
	if string(unicode.ToLower(first))+name[size:] != phase || op == phase && gomaxprocs.MatchString(name) {
		name += "/phase=" + BenchfmtPart(phase)
	}
	if op != phase {
		name += "/op=" + BenchfmtPart(op)
	}
	return name
}

// FromBenchfmtPhase decodes the value of /phase= in a name whose first part is `base`. It
// returns false if BenchfmtName did not write the value, in which case the value is an
// ordinary parameter.
func FromBenchfmtPhase(base, value string) (string, bool) {
	phase := FromBenchfmtPart(value)
	return phase, benchfmtBase(phase) == base
}

// FromBenchfmtPart decodes the value of /op=. If BenchfmtName could not have written the
// value, as with 50%, the value is returned unchanged.
func FromBenchfmtPart(value string) string {
	if text, err := url.PathUnescape(value); err == nil && BenchfmtPart(text) == value {
		return text
	}
	return value
}

// benchfmtBase returns a readable form of a phase name. The result never begins with a
// lower-case letter.
func benchfmtBase(phase string) string {
	name := strings.Map(func(r rune) rune {
		if unicode.IsSpace(r) || r == '/' || r == utf8.RuneError || format.Steers(r) {
			return '-'
		}
		return r
	}, phase)
	first, size := utf8.DecodeRuneInString(name)
	first = unicode.ToUpper(first)
	if name == "" || unicode.IsLower(first) {
		return "Of-" + name
	}
	return string(first) + name[size:]
}

// gomaxprocs matches the end of a name that benchstat reads as the value of GOMAXPROCS.
var gomaxprocs = regexp.MustCompile(`-([0-9]+)$`)

// BenchfmtPart encodes the value of a /key=value part of a benchmark name.
func BenchfmtPart(text string) string {
	text = percent(text, func(r rune) bool { return r == '/' || unicode.IsSpace(r) })
	return gomaxprocs.ReplaceAllString(text, "%2D$1")
}

// BenchfmtKey returns a configuration key without upper-case letters, spaces or colons.
// Different keys may give the same result, so the caller must number duplicates.
func BenchfmtKey(key string) string {
	return strings.Map(func(r rune) rune {
		r = unicode.ToLower(r)
		if unicode.IsSpace(r) || unicode.IsUpper(r) || r == ':' || r == utf8.RuneError || format.Steers(r) {
			return '-'
		}
		return r
	}, key)
}

// BenchfmtValue returns a configuration value on one line. Spaces at its ends are
// escaped, because readers trim them.
func BenchfmtValue(value string) string {
	value = strings.ReplaceAll(format.Plain(value), "\n", `\n`)
	if first, size := utf8.DecodeRuneInString(value); unicode.IsSpace(first) {
		value = format.Escape(first) + value[size:]
	}
	if last, size := utf8.DecodeLastRuneInString(value); unicode.IsSpace(last) {
		value = value[:len(value)-size] + format.Escape(last)
	}
	return value
}
