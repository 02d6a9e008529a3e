package ownfile

import (
	"cmp"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/internal/limits"
)

const (
	manPage      = ".1"
	reportMarker = `The first command (regenerates|writes) this page from the archive|[>\n]\d+ complete runs? of [^<\n]+, from `
	commitMarker = ", commit "
)

// Program returns the name of a build for the provenance of its charts. Only releases that write
// manifests record their commit there, which tells their charts from earlier ones.
func Program(version, commit string) string {
	return "benchctl " + version + commitMarker + cmp.Or(commit, "unknown")
}

// markers holds, for each extension, a pattern of the text that released versions wrote into such files.
var markers = map[string]string{
	".html": reportMarker + `|</p><div id="calc">`,
	".md":   reportMarker + "|\nDetails: `benchctl [^\n]*`\n*$",
	".txt":  `^run \d+, phase [^\n]+: [^\n]+: `,
	manPage: `\n\.TH "BENCHCTL[^"]*" "1" "[^"]*" "benchctl `,
}

// recognizes reports whether the content of a file that no manifest lists shows it to be benchctl's
// own. Releases up to c8679020 wrote no manifest.
func recognizes(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	if marker, ok := markers[filepath.Ext(path)]; ok {
		text, err := io.ReadAll(io.LimitReader(file, limits.ChartFileSize.Max))
		return err == nil && regexp.MustCompile(marker).Match(text)
	}
	p, err := chart.ReadProvenance(file)
	return err == nil && !isNamedByUser(p, path)
}

// isNamedByUser reports whether an unlisted chart shows that it came from `plot -o FILE`.
func isNamedByUser(p chart.Provenance, path string) bool {
	if strings.Contains(p.Program, commitMarker) { // that release would have listed the chart
		return true
	}
	amongSlides := filepath.Base(filepath.Dir(path)) == "slides"
	return p.Options["title"] != "" || amongSlides && p.Options["preset"] != "slide"
}
