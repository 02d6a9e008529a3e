package outputfile

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/chart"
)

const (
	manPage      = ".1"
	reportMarker = `The first command (regenerates|writes) this page from the archive|[>\n]\d+ complete runs? of [^<\n]+, from `
)

// markers holds, for each extension, a pattern of the text that releases write into such files. A job
// may have added text before and after it.
var markers = map[string]string{
	".html": reportMarker + `|</p><div id="calc">|<meta name="generator" content="benchctl">`,
	".md":   reportMarker + "|\nDetails: `benchctl (compare|report) [^\n]*experiment:\\d+[^\n]*`",
	".txt":  `(?m)^run \d+, phase [^\n]+: [^\n]+: `,
	manPage: `\n\.TH "BENCHCTL[^"]*" "1" "[^"]*" "benchctl `,
}

// signatures holds the first bytes of profiles. They have no marker, but their names spell out a series.
var signatures = map[string]string{
	".gz":  "\x1f\x8b",
	".jfr": "FLR\x00",
}

// recognizes reports whether the content of a file shows it to be benchctl's own.
func recognizes(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	if marker, ok := markers[filepath.Ext(path)]; ok {
		return contains(file, marker)
	}
	if signature, ok := signatures[filepath.Ext(path)]; ok {
		start, err := io.ReadAll(io.LimitReader(file, int64(len(signature))))
		return err == nil && string(start) == signature
	}
	p, err := chart.ReadProvenance(file)
	if err == nil {
		return !isNamedByUser(p, path)
	}
	return isDeckOrTable(p)
}

func isDeckOrTable(p chart.Provenance) bool {
	return p.Kind == "" && strings.HasPrefix(p.Program, "benchctl ")
}

func contains(file io.Reader, marker string) bool {
	text, err := io.ReadAll(io.LimitReader(file, limits.ChartFileSize.Max))
	return err == nil && regexp.MustCompile(marker).Match(text)
}

// isNamedByUser reports whether a chart shows that it came from `plot -o FILE`.
func isNamedByUser(p chart.Provenance, path string) bool {
	if p.Picture > 1 { // benchctl names the further parts
		return false
	}
	amongSlides := filepath.Base(filepath.Dir(path)) == "slides"
	return p.Options["title"] != "" || amongSlides && p.Options["preset"] != "slide"
}
