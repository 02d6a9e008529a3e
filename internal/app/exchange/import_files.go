package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// ErrGiven matches the error for a file that cannot be imported.
var ErrGiven = errors.New("invalid import")

// Loads finds a workload by its name or by name@version.
type Loads func(ref string) (record.Workload, bool)

// convertToCSV is the advice for a file that may be the output of another load tool.
const convertToCSV = "write the results as CSV, with one result in each row and a header such as store,op,throughput; see docs/reference/export.md"

// Importer converts the benchfmt and CSV files of one import to runs. The import limits
// apply to all its files together.
type Importer struct {
	loads       Loads
	now         time.Time // the date of runs that have none
	files       []importFile
	size, lines int64
	pairCount   int64 // the labels and parameters of all rows
	cellCount   int64
	options     importOptions
	readings    []string

	names    map[string]*input.LookAlikes // by kind of name, as in Archive.Names
	archived map[[2]string]bool           // by kind and name
	warnings []string
	warned   map[string]int // by kind of warning
}

type importFile struct {
	name   string
	text   []byte
	format Format
	origin record.Origin

	linesSoFar int64 // in this file and those before it
}

// NewImporter returns an importer that resolves workload names with loads.
func NewImporter(loads Loads) *Importer {
	return &Importer{
		loads: loads, now: time.Now(), names: map[string]*input.LookAlikes{},
		archived: map[[2]string]bool{}, warned: map[string]int{},
		options: importOptions{named: map[string]csvColumn{}, settings: map[string]string{}},
	}
}

// Archived records a name from Archive.Names, so that [Importer.Runs] can warn about
// imported names that look similar.
func (im *Importer) Archived(kind, name string) {
	im.archived[[2]string{kind, name}] = true
	im.namesOf(kind).Add(name)
}

func (im *Importer) namesOf(kind string) *input.LookAlikes {
	if im.names[kind] == nil {
		im.names[kind] = &input.LookAlikes{}
	}
	return im.names[kind]
}

// Add reads a file and checks it against the import limits. An empty format is detected
// from the file's name and content.
func (im *Importer) Add(name string, from io.Reader, format Format, origin record.Origin) error {
	if format != "" && format != Benchfmt && format != CSV {
		return usererr.Errorf(ErrFormat, "cannot import format %s: use benchfmt or csv", input.Quote(string(format)))
	}
	data, err := io.ReadAll(io.LimitReader(from, limits.ImportSize.Max-im.size+1))
	if err != nil {
		return inFile(name, err)
	}
	if err := identifyBinary(data); err != nil {
		return inFile(name, err)
	}
	im.size += int64(len(data))
	if im.size > limits.ImportSize.Max {
		// Prefer to report an overlong line, because that error is more specific and has a
		// line number.
		if line := firstLongLine(data); line == 1 && !bytes.Contains(data, []byte("\r")) || line > 1 {
			return at(name, line, limits.ImportLineLength.Exceeded())
		}
		return inFile(name, limits.ImportSize.Exceeded())
	}
	text, err := input.Decode(data)
	if bad, ok := errors.AsType[*input.EncodingError](err); ok {
		return at(name, bad.Line, errors.New(bad.Cause))
	}
	if err != nil {
		return inFile(name, err)
	}
	if line := firstLongLine(text); line > 0 {
		return at(name, line, limits.ImportLineLength.Exceeded())
	}
	for line := range bytes.Lines(text) {
		if len(bytes.TrimLeft(line, ",; \t\n")) > 0 {
			im.lines++
		}
		if im.lines > limits.ImportLines.Max {
			return inFile(name, limits.ImportLines.Exceeded())
		}
	}
	if format == "" {
		format = im.detectFormat(name, text)
	}
	if format == Benchfmt {
		im.size += repeatedConfigSize(text)
		if im.size > limits.ImportSize.Max {
			return inFile(name, fmt.Errorf("%w (configuration lines count once for each result that they apply to)", limits.ImportSize.Exceeded()))
		}
	}
	im.files = append(im.files, importFile{name, text, format, origin, im.lines})
	return nil
}

// firstLongLine returns the number of the first line that exceeds the limit, or 0.
func firstLongLine(text []byte) int {
	number, limit := 0, limits.ImportLineLength.Int()
	for line := range bytes.Lines(text) {
		number++
		if len(line) > limit && len(bytes.TrimSuffix(line, []byte("\n"))) > limit {
			return number
		}
	}
	return 0
}

// detectFormat guesses a file's format. It looks for a CSV header as well as at the name,
// because spreadsheets save tab-separated text as .txt.
func (im *Importer) detectFormat(name string, text []byte) Format {
	const requiredColumns = 3 // a store, an operation and a throughput
	if extension := strings.ToLower(filepath.Ext(name)); extension == ".csv" || extension == ".tsv" || findHeader(text, isExact).known >= requiredColumns {
		return CSV
	}
	for line := range bytes.Lines(text) {
		if resultLine.Match(line) {
			return Benchfmt
		}
	}
	if !im.options.isEmpty() || im.headerOf(text).known > 1 {
		return CSV
	}
	return Benchfmt
}

// Runs validates the added files and returns their runs, with warnings about anything
// that was skipped, assumed or looks like a mistake. Call it once. A row without a rate gives a failed run.
func (im *Importer) Runs() (runs []archive.External, warnings []string, err error) {
	runs, warnings, err = im.SharedRuns()
	return unshare(runs), warnings, err
}

// SharedRuns is like [Importer.Runs], but needs far less memory. The runs share their equal maps, slices and
// pointers, so do not modify the contents of such a field.
func (im *Importer) SharedRuns() (runs []archive.External, warnings []string, err error) {
	if err := im.checkOptions(); err != nil {
		return nil, nil, err
	}
	for _, f := range im.files {
		c := im.newCollector(f.name)
		if f.format == CSV {
			err = c.readCSV(f.text)
		} else {
			err = c.readBenchfmt(f.text)
		}
		if err == nil && len(c.runs) == 0 {
			err = usererr.Errorf(ErrGiven, "%s has no results in %s format: %s", f.name, f.format, convertToCSV)
		}
		if err != nil {
			return nil, nil, err
		}
		err = c.identifyFailed()
		if err != nil {
			return nil, nil, err
		}
		if runs == nil { // growing the list would hold it in memory twice
			c.forgetRows()
			runs = make([]archive.External, 0, len(c.runs)+len(c.table.missingResults())+int(im.lines-f.linesSoFar))
		}
		runs, err = c.appendRuns(runs, f.origin)
		if err != nil {
			return nil, nil, err
		}
		runs = c.appendFailed(runs, f.origin)
	}
	for _, kind := range slices.Sorted(maps.Keys(im.warned)) {
		if more := im.warned[kind] - maxWarnings; more > 0 {
			im.warnings = append(im.warnings, fmt.Sprintf("%s: %d more not shown", kind, more))
		}
	}
	return runs, im.warnings, nil
}

func inFile(name string, err error) error {
	return usererr.Errorf(ErrGiven, "%s: %w", name, err)
}

// at adds a file name and a line number to an error.
func at(name string, line int, err error) error {
	return usererr.Errorf(ErrGiven, "%s:%d: %w", name, line, err)
}
