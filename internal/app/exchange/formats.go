package exchange

import (
	"errors"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Of selects which data of a run is exported.
type Of string

// The kinds of exported data.
const (
	Summaries Of = "summaries"
	Seconds   Of = "seconds"
	Samples   Of = "samples"
)

// Format is a file format for export or import.
type Format string

// The formats.
const (
	Benchfmt    Format = "benchfmt"
	CSV         Format = "csv"
	JSONLines   Format = "jsonl"
	Parquet     Format = "parquet"
	OpenMetrics Format = "openmetrics"
	HDRLog      Format = "hdrlog"
	Perfdash    Format = "perfdash"
)

// Formats lists each format with the kinds of data that it supports.
var Formats = []struct {
	Name Format
	Of   []Of
}{
	{Benchfmt, []Of{Summaries}},
	{CSV, []Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}},
	{JSONLines, []Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}},
	{Parquet, []Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}},
	{OpenMetrics, []Of{Summaries, Seconds}},
	{HDRLog, []Of{Summaries, Seconds}},
	{Perfdash, []Of{Summaries}},
}

// Binary reports whether the format is unsuitable for a terminal.
func (f Format) Binary() bool { return f == Parquet }

// LeavesWarmups reports whether the format omits warm-up phases by default.
func (f Format) LeavesWarmups(of Of) bool {
	return of == Summaries && (f == CSV || f == JSONLines)
}

// ErrFormat matches the error for an unknown format, or for a format that does not support
// the requested data.
var ErrFormat = errors.New("format")

// Check returns an error unless f is a known format that supports the data.
func (f Format) Check(of Of) error {
	var names []string
	for _, known := range Formats {
		names = append(names, string(known.Name))
		if known.Name != f {
			continue
		}
		if slices.Contains(known.Of, of) {
			return nil
		}
		if !slices.Contains([]Of{Summaries, Seconds, Samples, ServerPhases, ServerSeconds}, of) {
			return usererr.Errorf(ErrFormat, "cannot export %q: choose summaries, seconds, samples, server-phases or server-seconds", of)
		}
		var has []string
		for _, can := range known.Of {
			has = append(has, string(can))
		}
		return usererr.Errorf(ErrFormat, "format %s does not support %s, only %s; use csv, jsonl or parquet", f, of, strings.Join(has, " and "))
	}
	return usererr.Errorf(ErrFormat, "unknown format %q: want one of %s%s", f, strings.Join(names, ", "), usererr.DidYouMean(string(f), names))
}
