package exchange

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/input"
)

// These settings say how to read a table, and are not columns.
const (
	latencyUnit = "latency_unit" // of the latencies that have none
	decimalMark = "decimal"
	failures    = "failures" // whether counts and rates include the failed requests
)

var settingChoices = map[string][]string{decimalMark: {"point", "comma"}, failures: {"included", "excluded"}}

// importOptions is what the user says about the tables of an import.
type importOptions struct {
	named    map[string]csvColumn // by folded heading
	values   []csvColumn          // each has a value for all rows
	settings map[string]string
}

func (o importOptions) isEmpty() bool { return len(o.named)+len(o.values)+len(o.settings) == 0 }

// NameColumn says what the CSV column with a heading holds. The meaning is the name of a column with an optional
// unit, as in p99:ms, or "ignore", or "text" for a parameter whose numbers must keep their spelling.
// Ignoring the heading * ignores every column that is neither understood nor named.
func (im *Importer) NameColumn(title, meaning string) error {
	title = input.Trim(title)
	name, unit, _ := strings.Cut(input.Trim(meaning), ":")
	if name == "text" { // short for HEADING:text
		name, unit = title, "text"
	}
	c := columnOf(name)
	switch {
	case title == "":
		return errors.New("the heading is empty")
	case meaning == "ignore":
		c = csvColumn{omitted: true}
	case unit == "text" && c.key == "":
		return errors.New("only a parameter is kept as text: write HEADING=param.NAME:text")
	case c.name == "":
		return unknownColumn(name)
	case unit == "text":
		c.keepsText = true
	case c.name == "started_at" && unit != "":
		if unit != "dmy" && unit != "mdy" {
			return fmt.Errorf("the order of a date is dmy or mdy, not %s", input.Quote(unit))
		}
		c.unit = unit
	default:
		if err := c.settleUnit(title, unit); err != nil {
			return err
		}
	}
	c.title, c.source = title, byUser
	im.options.named[input.Fold(title)] = c
	return nil
}

// settleUnit sets c.unit. A unit can come from the heading `title`, from the user (`given`), or from the column's
// name, as in p99_ns, in which case c.unit holds it already. It is an error if these units disagree.
func (c *csvColumn) settleUnit(title, given string) error {
	stated := ""
	if takesUnit(c.name) {
		stated = cmp.Or(parseHeading(title).Unit, unitIn(title))
	}
	if stated == "" && given == "" && c.unit == "" {
		stated = innerUnit(c.name, title)
	}
	if c.name == "seconds" && (stated != "" || given != "") { // "seconds" names any duration, so another unit overrides it
		c.unit = ""
	}
	units := slices.DeleteFunc([]string{stated, given, c.unit}, func(unit string) bool { return unit == "" })
	var firstScale float64
	for _, unit := range units {
		scale, err := unitScale(c.name, unit)
		if err != nil {
			return fmt.Errorf("column %s %w", input.Quote(title), err)
		}
		firstScale = cmp.Or(firstScale, scale)
		if scale != firstScale {
			return fmt.Errorf("column %s cannot be in both %s and %s", input.Quote(title), units[0], unit)
		}
		c.unit = unit
	}
	return nil
}

func unknownColumn(name string) error {
	return fmt.Errorf("%s is not a column that can be imported: choose one such as store, op, threads, ops, throughput, p99, "+
		"label.NAME or param.NAME; see docs/reference/export.md", input.Quote(name))
}

// SetValue gives a value to every row of a CSV file that lacks it, or sets latency_unit, decimal or failures.
func (im *Importer) SetValue(name, value string) error {
	name, value = input.Trim(name), input.Trim(value)
	setting := strings.ReplaceAll(name, "-", "_")
	c := columnOf(name)
	switch choices := settingChoices[setting]; {
	case value == "":
		return errors.New("the value is empty")
	case choices != nil && !slices.Contains(choices, value):
		return fmt.Errorf("%s is either %s", name, strings.Join(choices, " or "))
	case choices != nil:
		im.options.settings[setting] = value
	case setting == latencyUnit:
		if _, err := unitScale("p99_ns", value); err != nil {
			return errors.New("the unit is ns, us, ms or s")
		}
		im.options.settings[setting] = value
	case c.name == "":
		return unknownColumn(name)
	case c.isResult() && c.name != "ops" && c.name != "errors" && c.name != "seconds":
		return fmt.Errorf("%s is a result, which must come from a column of the file", name)
	case c.name == "seconds" && c.unit == "":
		return errors.New("give the duration as seconds=N")
	case slices.ContainsFunc(im.options.values, c.sameAs):
		return fmt.Errorf("%s already has a value", name)
	default:
		c.value = value
		c.source = byUser
		c.keepsText = true
		im.options.values = append(im.options.values, c)
	}
	return nil
}

// Readings says how [Importer.Runs] read the headings and parameters that were not spelled as in an export.
func (im *Importer) Readings() []string { return im.readings }

// checkOptions rejects options that would have no effect.
func (im *Importer) checkOptions() error {
	if im.options.isEmpty() {
		return nil
	}
	unused := maps.Clone(im.options.named)
	if im.options.ignoresOthers() {
		delete(unused, Others)
	}
	var header csvHeader
	for _, f := range im.files {
		if f.format != CSV {
			return inFile(f.name, errors.New(`columns and values can be given only for CSV; in benchfmt, add a line such as "store: etcd" above the results`))
		}
		header = im.headerOf(f.text)
		if header.known == 0 { // reading the file gives a better error
			return nil
		}
		for _, title := range header.cells {
			delete(unused, input.Fold(title))
		}
	}
	if len(unused) == 0 || len(im.files) == 0 {
		return nil
	}
	firstUnused := slices.Min(slices.Collect(maps.Keys(unused)))
	title := unused[firstUnused].title
	lastFile := im.files[len(im.files)-1] // header belongs to this file
	return inFile(lastFile.name, fmt.Errorf("no column has the heading %s; the headings are %s", input.Quote(title), quoteAll(header.cells)))
}

// quoteAll quotes the first few of some texts.
func quoteAll(texts []string) string {
	const maxListed = 25
	var quoted []string
	for _, text := range texts[:min(len(texts), maxListed)] {
		quoted = append(quoted, input.Quote(text))
	}
	if len(texts) > maxListed {
		quoted = append(quoted, fmt.Sprintf("and %d more", len(texts)-maxListed))
	}
	return strings.Join(quoted, ", ")
}
