package finding

import (
	"cmp"
	"path"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/text/format"
)

// This file names the libraries that adapters supplied.

// driverLanguage labels a driver's own library next to those of adapters.
const driverLanguage = "Go"

// NotMeasured is printed instead of a missing figure.
const NotMeasured = "not measured"

// HasAdapters reports whether the user asked for further libraries. A claim must then name its library.
func (f LeaderFailures) HasAdapters() bool {
	return slices.ContainsFunc(f.Stores, func(s FailingStore) bool { return len(s.adapters()) > 0 })
}

func (s FailingStore) adapters() []*Library {
	recoveries := s.recoveries()
	if len(recoveries) == 0 {
		return nil
	}
	return recoveries[0].Adapters
}

// labelAdapter returns an adapter's file name, without the extension if it is long. If that is ambiguous or still too
// long, it adds the adapter's position in the user's list. The library's name would not tell two settings apart.
func (s FailingStore) labelAdapter(index int) string {
	const longest = 16 // keeps the terminal's table within 80 columns
	own := s.adapters()[index]
	nameOf := func(l *Library) string {
		file := path.Base(l.Adapter)
		return strings.TrimSuffix(file, format.If(len(file) > longest, path.Ext(file)))
	}
	name := nameOf(own)
	namesake := func(other *Library) bool { return other != own && nameOf(other) == name }
	if len(name) <= longest && name != driverLanguage && !slices.ContainsFunc(s.adapters(), namesake) {
		return format.Plain(name)
	}
	position := " #" + strconv.Itoa(index+1)
	room := longest - len(position)
	if len(name) > room {
		end := strings.LastIndexAny(name[:room+1], "-_. ")
		if end <= 0 {
			end = room
		}
		name = strings.ToValidUTF8(name[:end], "")
	}
	return format.Plain(name) + position
}

// shortLine makes an adapter's text fit a line of some length.
func shortLine(text string, maxLength int) string {
	letters := []rune(format.Plain(strings.Join(strings.Fields(text), " ")))
	if len(letters) > maxLength {
		return string(letters[:maxLength-1]) + "…"
	}
	return string(letters)
}

// describeAdapters returns the library, version and settings behind each label that has figures.
func (f LeaderFailures) describeAdapters() (each []string) {
	for _, line := range slices.Concat(f.measuredLines(false), f.measuredLines(true)) {
		if line.Adapter == "" {
			continue
		}
		text := shortLine(line.Library.Describe(), 160)
		if !strings.HasPrefix(text, line.Label+" ") {
			text = line.Label + " (" + text + ")"
		}
		if !slices.Contains(each, text) {
			each = append(each, text)
		}
	}
	return each
}

// Adapters returns a sentence that names the adapters' measured libraries, or "".
func (f LeaderFailures) Adapters() string {
	each := f.describeAdapters()
	if each == nil {
		return ""
	}
	return "Other libraries: " + List(each) + "."
}

// Unmeasured returns a sentence with the cause for each group of clients that lacks the figures of a failover.
func (f LeaderFailures) Unmeasured() (sentences []string) {
	state := func(line FailoverLine, failure string) {
		if line.Attempted && line.Unmeasured != "" {
			line.Label = cmp.Or(line.Label, "library")
			group := f.nameGroup(line) + prefix(" with ", line.Remedy)
			cause := strings.TrimSuffix(shortLine(line.Unmeasured, 300), ".")
			sentences = append(sentences, "In "+failure+", "+group+" were "+NotMeasured+": "+cause+".")
		}
	}
	silences := f.Lines(true)
	for i, crash := range f.Lines(false) {
		if crash.Unmeasured == silences[i].Unmeasured {
			state(crash, "both failures")
			continue
		}
		state(crash, "a crash")
		state(silences[i], "a silence")
	}
	return slices.Compact(sentences)
}
