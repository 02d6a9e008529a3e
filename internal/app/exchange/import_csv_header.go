package exchange

import (
	"bytes"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/input"
)

// headerSearch is the number of lines at the top of a file that are searched for the
// header.
const headerSearch = 50

// importColumns are the columns of exported summaries, by headerKey.
var importColumns = func() map[string]described {
	all := map[string]described{}
	for _, d := range append(storedColumnsOf(Summaries), invalidColumn) {
		all[headerKey(d.name)] = d
	}
	return all
}()

// headerKey normalizes a column name, so that spellings such as p99_ns and "P99 (ns)" give
// the same key.
func headerKey(cell string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(" _-.()[]", r) {
			return -1
		}
		return r
	}, input.Fold(cell))
}

// csvHeader is the header row of a file.
type csvHeader struct {
	cells []string
	known int       // number of cells that name a known column
	above int       // number of non-empty lines above the header
	body  csvCursor // positioned after the header
}

var separatorLine = regexp.MustCompile(`(?i)^"?sep=([,;\t|])"?[,; \t]*\n`)

// findHeader tries each separator on each line near the top of the file, and returns the
// combination that names the most known columns.
func findHeader(text []byte, isKnown func(title string) bool) (best csvHeader) {
	separators, skipped := ",;\t", 0
	if m := separatorLine.FindSubmatch(text); m != nil {
		separators = string(m[1])
		text = text[len(m[0]):]
		skipped = 1
	}
	for above := 0; len(text) > 0 && skipped < headerSearch; skipped++ {
		line, rest, _ := bytes.Cut(text, []byte("\n"))
		for _, separator := range separators {
			h := csvHeader{above: above, body: newCursor(rest, separator, skipped+1)}
			alone := newCursor(line, separator, skipped)
			h.cells, _ = alone.next() // a line that is not CSV is not the header
			for _, cell := range h.cells {
				if isKnown(cell) {
					h.known++
				}
			}
			if h.known > best.known {
				best = h
			}
		}
		if len(bytes.TrimLeft(line, ",; \t\"")) > 0 {
			above++
		}
		text = rest
	}
	return best
}

func isExact(title string) bool { return importColumns[headerKey(title)].name != "" }

func isUnderstood(title string) bool { return isExact(title) || parseHeading(title).Column != "" }

// isSufficient reports whether the exact headings alone give a store, an operation and a rate.
func (h csvHeader) isSufficient() bool {
	has := func(names ...string) bool {
		return slices.ContainsFunc(h.cells, func(title string) bool { return slices.Contains(names, importColumns[headerKey(title)].name) })
	}
	hasRate := has("throughput", "throughput_per_thread", "errors") || has("ops") && has("seconds")
	return has("store") && has("op", "phase") && hasRate
}

// headerOf finds a file's header. Exact headings win over common ones.
func (im *Importer) headerOf(text []byte) csvHeader {
	exact := findHeader(text, isExact)
	if exact.isSufficient() {
		return exact.withUnitsRow()
	}
	return findHeader(text, func(title string) bool {
		_, named := im.options.named[input.Fold(title)]
		return named || isUnderstood(title)
	}).withUnitsRow()
}

// withUnitsRow moves the units of a second header row into the headings.
func (h csvHeader) withUnitsRow() csvHeader {
	merged := h
	merged.cells = slices.Clone(h.cells)
	units, err := merged.body.next()
	if err != nil || len(units) > len(h.cells) {
		return h
	}
	for i, cell := range units {
		unit := strings.Trim(cell, "()[]")
		switch stated := parseHeading(h.cells[i]).Unit; {
		case cell == "", isUnitless(unit) && areUnits(units), strings.EqualFold(stated, unit):
		case stated != "", !isUnit(unit):
			return h
		default:
			merged.cells[i] += " (" + unit + ")"
		}
	}
	return merged
}

// firstRow returns the first row of a file, split at its most frequent separator.
func firstRow(text []byte) (cells []string) {
	for _, separator := range ",;\t" {
		top := newCursor(text, separator, 0)
		row, _ := top.next() // a line that is not CSV has no cells
		if len(row) > len(cells) {
			cells = row
		}
	}
	return cells
}
