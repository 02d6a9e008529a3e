package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/internal/values/heading"
)

// ErrIsArchive matches the error for an SQLite database, which is merged and not imported.
var ErrIsArchive = errors.New("this is an SQLite database, such as an archive")

// binaryKinds lists files by their first bytes.
var binaryKinds = []struct{ magic, advice string }{
	{"PK\x03\x04", "a spreadsheet or another ZIP file: save the sheet as CSV, or unpack the file"},
	{"\xd0\xcf\x11\xe0", "an Excel workbook or another Office file: save the sheet as CSV"},
	{"\x1f\x8b", "compressed with gzip: unpack it first"},
	{"\x28\xb5\x2f\xfd", "compressed with zstd: unpack it first"},
	{"\xfd7zXZ", "compressed with xz: unpack it first"},
	{"PAR1\x15", "a Parquet file: convert it to CSV"},
	{"%PDF-", "a PDF document: " + convertToCSV},
	{"\x89PNG", "an image: " + convertToCSV},
	{"\xff\xd8\xff", "an image: " + convertToCSV},
}

// identifyBinary says what a file is, if it is a known kind that is not text.
func identifyBinary(data []byte) error {
	if bytes.HasPrefix(data, []byte("SQLite format 3\x00")) {
		return ErrIsArchive
	}
	for _, k := range binaryKinds {
		if bytes.HasPrefix(data, []byte(k.magic)) {
			return errors.New("this is " + k.advice)
		}
	}
	return nil
}

const onlyResults = "only tables with one result in each row can be imported"

// textKinds lists the text files that people try to import. The first match counts.
var textKinds = []struct {
	pattern *regexp.Regexp
	advice  string
}{
	{regexp.MustCompile(`(?m)^====== .* ======|^\S.*: [\d.]+ requests per second`), "the text output of redis-benchmark: run it with --csv, and import that"},
	{regexp.MustCompile(`(?m)^Summary:\s+Total:`), "the text output of hey or of etcd's benchmark: " + convertToCSV},
	{regexp.MustCompile(`(?m)^Running \S+ test @ `), "the text output of wrk: " + convertToCSV},
	{regexp.MustCompile(`(?m)^This is ApacheBench`), "the text output of ab: " + convertToCSV},
	{regexp.MustCompile(`(?m)^\[OVERALL\], `), "the text output of YCSB: " + convertToCSV},
	{regexp.MustCompile(`\Aresponse-time,|\AtimeStamp,elapsed,|\A.*,intended_ns,start_ns,`),
		"a log with a row for each request: " + onlyResults + ", such as a summary report"},
	{regexp.MustCompile(`\AUNIX-SECOND,|\ATimestamp,User Count,|\A.*,thread,op,second,`), "a time series with a row for each second: " + onlyResults},
	{regexp.MustCompile(`\Atype,ratio,conn_size,value_size,iter`),
		"a table of etcd's rw-heatmaps, with reads and writes of several repeats in each row: " + onlyResults},
	{regexp.MustCompile(`\A\s*(\{\s*["}]|\[\s*[{\[\]"])`), "JSON: " + convertToCSV},
	{regexp.MustCompile(`\A\s*<[?!a-zA-Z]`), "HTML or XML: " + convertToCSV},
	{regexp.MustCompile(`(?m)^\|? *:?-{3,}:? *\| *:?-{3,}`), "a Markdown table: " + convertToCSV},
	{regexp.MustCompile(`(?m)^#\[Histogram log format|^ +Value +Percentile +TotalCount`), "a latency histogram: " + convertToCSV},
	{regexp.MustCompile(`(?m)^# (TYPE|HELP) \w+ `), "a list of Prometheus metrics: " + convertToCSV},
	{regexp.MustCompile(`(?m)^(phases|stores):`), "a workload or an experiment, which has no results until it is run"},
}

// identifyText says what a file is, if it is a known kind of text. Call it only if the file could not be read.
func identifyText(name string, text []byte) error {
	const searched = 1 << 16
	top := text[:min(len(text), searched)]
	if findHeader(top, isExact).isSufficient() && !bytes.Contains(top, []byte(",thread,")) {
		return nil
	}
	for line := range bytes.Lines(top) {
		if resultLine.Match(line) {
			return nil
		}
	}
	for _, k := range textKinds {
		if k.pattern.Match(top) {
			return inFile(name, errors.New("this is "+k.advice))
		}
	}
	titles := headingsInFirstColumn(top)
	if len(titles) > 1 && findHeader(top, isUnderstood).known < 2 {
		return inFile(name, fmt.Errorf("the headings %s are in the first column: %s, so transpose the table", quoteAll(titles), onlyResults))
	}
	return nil
}

// headingsInFirstColumn returns the distinct headings of results that begin a line.
func headingsInFirstColumn(text []byte) (titles []string) {
	for line := range bytes.Lines(text) {
		row := firstRow(line)
		if len(row) < 2 || slices.Contains(titles, row[0]) {
			continue
		}
		if m := heading.Parse(row[0]); heading.TakesUnit(m.Column) && !m.Vague {
			titles = append(titles, row[0])
		}
	}
	return titles
}
