package exchange

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// columnSource says how a column got its meaning. Of two columns with one meaning, the higher source wins.
type columnSource int

const (
	vaguely columnSource = iota
	commonly
	exactly
	byUser
)

// csvColumn describes how to read one column of the file.
type csvColumn struct {
	described         // the name is empty if the column is ignored
	key        string // KEY, if the title is label.KEY or param.KEY; the column's name is then "labels" or "params"
	title      string // as written in the header
	source     columnSource
	unit       string
	value      string // from the user, for the rows that have none
	omitted    bool   // the column is ignored, and may differ between repeats
	keepsText  bool
	givesUnits bool              // see unitColumn
	skipped    string            // why the column is ignored, if its heading is understood
	spellings  map[string]string // of a parameter's numbers, where they change
	plain      map[string]string // the plain spelling of each number that has another, whether it changes or not
}

// columnOf returns what a heading means on its own.
func columnOf(title string) csvColumn {
	c := csvColumn{described: importColumns[headerKey(title)], title: title, source: exactly}
	prefix, key, _ := strings.Cut(title, ".")
	prefix = strings.ToLower(prefix)
	meaning := parseHeading(title)
	switch {
	case key != "" && (prefix == "label" || prefix == "param"):
		c.described, c.key = described{prefix + "s", text}, key
	case isLatencyColumn(c.name):
		c.unit = "ns"
	case c.name == "seconds":
		c.unit = "s"
	case c.name != "":
	case meaning.Column == unstoredColumn:
		c.omitted, c.skipped = true, "archives do not store that statistic"
	case meaning.Column != "":
		c.described = cmp.Or(importColumns[headerKey(meaning.Column)], described{errorRateColumn, float})
		c.unit = meaning.Unit
		c.source = commonly
		if meaning.Vague {
			c.source = vaguely
		}
	}
	return c
}

func (c csvColumn) sameAs(other csvColumn) bool {
	return c.name != "" && c.name == other.name && c.key == other.key
}

func (c csvColumn) isNumeric() bool { return c.kind == integer || c.kind == float }

// isResult reports whether the column holds a measurement, and so has no bearing on the series.
func (c csvColumn) isResult() bool { return takesUnit(c.name) && c.name != "threads" }

// meaning returns the column's name as the user would write it.
func (c csvColumn) meaning() string {
	if c.key != "" {
		return strings.TrimSuffix(c.name, "s") + "." + c.key
	}
	return headingName(c.name)
}

func (c *csvColumn) skip(why string) {
	*c = csvColumn{title: c.title, omitted: c.isResult(), skipped: why}
}

// resolveColumns decides what each column means, and notes what the user must still say.
func (t *csvTable) resolveColumns() error {
	t.allExact = true
	for _, title := range t.header.cells[:t.width] {
		t.columns = append(t.columns, t.columnFor(title))
	}
	t.ignoreOwnInvalid()
	for i := range t.columns {
		if err := t.settleRivals(i); err != nil {
			return err
		}
	}
	for _, given := range t.options.values {
		i := slices.IndexFunc(t.columns, given.sameAs)
		if i >= 0 && t.columns[i].source != vaguely {
			t.columns[i].value = given.value
			continue
		}
		if i >= 0 {
			t.columns[i].skip("")
		}
		t.columns = append(t.columns, given)
	}
	t.byName = map[string]*csvColumn{}
	for i := range t.columns {
		c := &t.columns[i]
		if c.name == "" {
			continue
		}
		if c.key == "" {
			t.byName[c.name] = c
		}
		t.allExact = t.allExact && (c.source == exactly || c.name == "started_at")
		if c.unit == "" || c.name == "started_at" {
			continue
		}
		if _, err := unitScale(c.name, c.unit); err != nil {
			t.missing.Add(fmt.Sprintf("column %s %v", input.Quote(c.title), err), Answer{Heading: c.title, Text: "ignore"})
			delete(t.byName, c.name)
			c.skip("")
		}
	}
	t.findUnitColumns()
	if !t.options.ignoresOthers() {
		t.askAboutMisspellings()
	}
	t.askForRequired()
	return nil
}

// ignoreOwnInvalid ignores a column that is named invalid but means something else, such as a count of invalid responses.
// In an export, which has UIDs, such a cell stays an error, because ignoring the column would make invalid results valid.
func (t *csvTable) ignoreOwnInvalid() {
	if slices.ContainsFunc(t.columns, func(c csvColumn) bool { return c.name == "uid" }) {
		return
	}
	for i, c := range t.columns {
		if c.described != invalidColumn || c.source == byUser {
			continue
		}
		for _, row := range t.rows {
			cell := escape.FromCSVCell(row.cell(i))
			if _, isTruth := parseTruth(cell); !isTruth && !isMissingCell(cell) {
				why := input.Quote(cell) + " is not a truth value, so this column marks no result as invalid"
				t.columns[i] = csvColumn{title: c.title, omitted: true, skipped: why}
				break
			}
		}
	}
}

// columnFor returns what a heading means, unless the user has named its column.
func (t *csvTable) columnFor(title string) csvColumn {
	c, named := t.options.named[input.Fold(title)]
	if named {
		c.title = title
		return c
	}
	isScore := func(other string) bool { return headerKey(other) == "score" }
	if headerKey(title) == "samples" && slices.ContainsFunc(t.header.cells, isScore) {
		return csvColumn{title: title, omitted: true, skipped: "the samples of a score are iterations, not requests"}
	}
	return columnOf(title)
}

// settleRivals decides between a column and an earlier one with the same meaning.
func (t *csvTable) settleRivals(i int) error {
	c := &t.columns[i]
	if c.name == "" {
		return nil
	}
	j := slices.IndexFunc(t.columns[:i], c.sameAs)
	if j < 0 {
		return nil
	}
	earlier := &t.columns[j]
	outranked := slices.ContainsFunc(t.columns, func(other csvColumn) bool { return other.sameAs(*c) && other.source > c.source })
	isGiven := c.source == vaguely && slices.ContainsFunc(t.options.values, c.sameAs)
	winner, loser := earlier, c
	switch {
	case c.source > earlier.source, c.hasSuitableUnit() && !earlier.hasSuitableUnit():
		winner, loser = c, earlier
	case outranked, isGiven, !c.hasSuitableUnit():
	case c.source == exactly, c.title == earlier.title && !t.haveSameCells(i, j) && c.name != "started_at":
		return fmt.Errorf("column %s appears twice", input.Quote(c.title))
	case c.name == "started_at" && t.header.isSufficient(): // the first one counts
	case c.source == byUser:
		return fmt.Errorf("columns %s and %s cannot both be %s", input.Quote(earlier.title), input.Quote(c.title), c.meaning())
	case c.unit != earlier.unit || !t.haveSameCells(i, j):
		loser = earlier
		answer := Answer{Heading: loser.title, Text: "ignore"}
		if !loser.isResult() && loser.name != "started_at" {
			answer.Text = "param." + paramName(loser.title)
		}
		t.missing.Add(fmt.Sprintf("columns %s and %s both mean %s", input.Quote(earlier.title), input.Quote(c.title), c.meaning()), answer)
		suggested := columnOf(answer.Text) // the rows are tried with that answer
		suggested.title = loser.title
		suggested.source = byUser
		suggested.omitted = suggested.name == ""
		*loser = suggested
		return nil
	}
	if loser.source == vaguely || !loser.hasSuitableUnit() {
		*loser = csvColumn{title: loser.title}
		return nil
	}
	loser.skip(fmt.Sprintf("%s gives %s", input.Quote(winner.title), winner.meaning()))
	return nil
}

func (c csvColumn) hasSuitableUnit() bool {
	_, err := unitScale(c.name, c.unit)
	return c.unit == "" || c.name == "started_at" || err == nil
}

// paramName turns a heading into the name of a parameter.
func paramName(title string) string {
	words := strings.FieldsFunc(strings.ToLower(title), func(r rune) bool { return !isAlphanumeric(r) })
	return cmp.Or(strings.Join(words, "_"), "other")
}

// askAboutMisspellings asks about each unknown heading that is close to a column that the file lacks.
func (t *csvTable) askAboutMisspellings() {
	var absent []string
	for _, d := range importColumns {
		isTitle := func(title string) bool { return importColumns[headerKey(title)] == d }
		if d != invalidColumn && !slices.ContainsFunc(t.header.cells, isTitle) { // a column such as "valid" is no misspelling
			absent = append(absent, d.name)
		}
	}
	slices.Sort(absent)
	for _, c := range t.columns {
		if c.name != "" || c.title == "" || c.source == byUser || c.givesUnits {
			continue
		}
		own := columnOf(c.title)
		isWord := own.name != "" || own.omitted || slices.Contains([]string{"note", "notes", "score", "status"}, headerKey(c.title))
		meant := usererr.NearestWord(strings.ToLower(c.title), absent)
		if meant != "" && !isWord && !t.has(meant) {
			// Without its unit, the suggested name cannot turn milliseconds into nanoseconds.
			problem := fmt.Sprintf("unknown column %s (did you mean %s?): give its meaning, or ignore", input.Quote(c.title), headingName(meant))
			t.missing.Add(problem, Answer{Heading: c.title, Text: "MEANING"})
		}
	}
}

func (t *csvTable) askForRequired() {
	if !t.has("store") {
		t.missing.Add("the store is missing", Answer{Text: "store=NAME"})
	}
	if !t.has("op") && !t.has("phase") {
		t.missing.Add("the operation is missing", Answer{Text: "op=NAME"})
	}
	hasRate := t.has("throughput") || t.has("throughput_per_thread") || t.has("ops") && t.has("seconds")
	if !hasRate && !t.header.isSufficient() {
		t.missing.Add("the throughput is missing", Answer{Heading: "HEADING", Text: "throughput"})
	}
}

// describe returns a heading with its meaning and its unit.
func (t *csvTable) describe(c csvColumn) string {
	if c.givesUnits && c.name == "" {
		return input.Quote(c.title) + " as units"
	}
	text := input.Quote(c.title) + " as " + c.meaning()
	if c.unit != "" && (c.name != "throughput" || input.Fold(c.unit) != input.Fold(c.title)) {
		return text + " in " + c.unit
	}
	if t.assumedUnit[c.name] {
		return text + " in " + t.options.settings[latencyUnit]
	}
	return text
}

func (t *csvTable) describeHeadings() (all []string) {
	for _, c := range t.columns[:t.width] {
		switch {
		case c.title == "":
		case c.name == "" && !c.givesUnits:
			all = append(all, input.Quote(c.title)+" (not read)")
		default:
			all = append(all, t.describe(c))
		}
	}
	return all
}

// report says how the headings were read, and names each column that was not.
func (t *csvTable) report() {
	if t.header.above > 0 {
		t.warn("titles", "%s:%d: ignored the text above this header row", t.file, t.header.body.line)
	}
	exported := slices.Contains(t.header.cells, "setup")
	var read, unknown, reasons []string
	skipped := map[string][]string{}
	for i, c := range t.columns[:t.width] {
		derived := exported && slices.ContainsFunc(variantColumns, func(d described) bool { return d.name == c.title })
		interpreted := c.name != "" && c.source != exactly && c.title != c.meaning()
		switch {
		case interpreted, t.assumedUnit[c.name], c.source == byUser && c.unit != "", c.givesUnits:
			read = append(read, t.describe(c))
		case c.name != "", c.source == byUser, derived:
		case c.title == "":
			t.warnAboutUnnamed(i)
		case c.skipped == "":
			unknown = append(unknown, c.title)
		default:
			if skipped[c.skipped] == nil {
				reasons = append(reasons, c.skipped)
			}
			skipped[c.skipped] = append(skipped[c.skipped], c.title)
		}
		// Other column names ignore case, and results in another archive may use the usual spelling.
		kind := strings.TrimSuffix(c.name, "s")
		if lower := strings.ToLower(c.key); lower != c.key && !t.archived[[2]string{kind, c.key}] {
			t.warn("upper-case names", "%s: %s names are case-sensitive, so %s is a different %[2]s from %[4]s",
				t.file, kind, input.Quote(c.key), input.Quote(lower))
		}
	}
	if len(read) > 0 {
		t.readings = append(t.readings, t.file+": read "+strings.Join(read, ", "))
	}
	t.reportSpellings()
	for _, why := range reasons {
		t.warn("ignored columns", "%s: ignored %s: %s", t.file, quoteAll(skipped[why]), why)
	}
	if len(unknown) > 0 && !t.options.ignoresOthers() {
		flag := nextcommand.ColumnFlag("HEADING", "param.NAME")
		t.warn("ignored columns", "%s: ignored the unknown %s; to keep one, add %s", t.file, nameColumns(unknown), flag)
	}
	if !t.has("threads") && !t.header.isSufficient() {
		t.warn("assumed threads", "%s has no thread count, so 1 is assumed; to give it, add %s", t.file, nextcommand.SetFlag("threads", "N"))
	}
	if t.options.settings[latencyUnit] != "" && len(t.assumedUnit) == 0 {
		t.warn("unused units", "%s: %s was not used, because no latency lacks a unit", t.file, latencyUnit)
	}
}

// warnAboutUnnamed names a column without a heading, unless it is empty or holds row numbers, such as those of pandas.
func (t *csvTable) warnAboutUnnamed(i int) {
	holdsData := func(row packedRow) bool {
		return row.cell(i) != "" && (i > 0 || strings.Trim(row.cell(i), "0123456789") != "")
	}
	if slices.ContainsFunc(t.rows, holdsData) {
		t.warn("ignored columns", "%s: ignored column %d, which has no heading", t.file, i+1)
	}
}
