// Package ycsb translates a property file of the core workload of YCSB or go-ycsb into a
// workload definition.
package ycsb

import (
	"fmt"
	"hash/crc32"
	"math"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/magiconair/properties"

	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/workload"
)

// loader parses the syntax of java.util.Properties, in which ${name} has no meaning.
var loader = properties.Loader{Encoding: properties.UTF8, DisableExpansion: true}

// IsFile reports whether a file holds YCSB properties rather than YAML.
func IsFile(path string, source []byte) bool {
	switch strings.ToLower(filepath.Ext(path)) {
	case ".yaml", ".yml":
		return false
	case ".properties":
		return true
	}
	text, _ := input.Decode(source) // a file that is not text has no properties
	parsed, err := loader.LoadBytes(text)
	if err != nil {
		return false
	}
	has := func(name string) bool { _, ok := parsed.Get(name); return ok }
	return !slices.ContainsFunc([]string{"phases", "workloads"}, has) &&
		slices.ContainsFunc([]string{"recordcount", "operationcount", "readproportion", "updateproportion", "requestdistribution"}, has)
}

const description = `Translated from YCSB properties. A record is one value, so an update writes all of its
  fields. Keys are numbered in order whatever insertorder says. Inserted keys are read
  only with the latest distribution, by the thread that inserted them. A
  read-modify-write is conditional and is retried on conflict.`

// Parse translates a property file. It also returns the file's thread count, which is not
// part of a definition. The error lists every property that cannot be used.
func Parse(path string, source []byte) (definition *workload.Definition, threads int, err error) {
	if len(source) > workload.MaxSource {
		return nil, 0, fmt.Errorf("%s is larger than the limit of %d bytes", path, workload.MaxSource)
	}
	text, err := input.Decode(source)
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", path, err)
	}
	parsed, err := loader.LoadBytes(text)
	if err != nil {
		return nil, 0, fmt.Errorf("%s: %w", path, err)
	}
	r := &reader{properties: parsed, problems: map[string]string{}}
	clients := r.integer("threadcount", 1, 1, load.Limits.Active.Max)
	records := r.integer("recordcount", 0, 1, load.Limits.Count.Max)
	params, end := r.length()
	mix, scan := r.mix(records)
	warmUp := ""
	if seconds := r.integer("warmuptime", 0, 0, math.MaxInt32); seconds > 0 { // go-ycsb does not throttle its warm-up
		params += fmt.Sprintf("\n  warmup: {default: %ds, help: how long the mix runs before the measurement}", seconds)
		warmUp = fmt.Sprintf("  - {name: warm-up, warmup: true, mix: {%s}, for: $warmup%s}\n", mix, scan.limit)
	}
	body := fmt.Sprintf(`params:
  keys: {default: %d, help: records}
  %s
keys: {space: shared, count: $keys, choose: %s%s%s}
values: {%s}
phases:
  - {name: load, warmup: true, mix: {create: 1}, fill: true}
%s  - {name: run, mix: {%s}, %s%s%s}
`, records, params, r.distribution(), scan.tree, r.keyLength(), r.values(), warmUp, mix, end, r.rate(), scan.limit)
	r.checkRest(records)
	ignored := r.ignored()
	if err := r.err(path); err != nil {
		return nil, 0, err
	}
	// A property file has no version, and an archive rejects a changed definition that
	// reuses a version number. The version is therefore derived from a checksum.
	version := 1 + crc32.ChecksumIEEE([]byte(body))%1_000_000
	head := fmt.Sprintf("name: %q\nversion: %d\nsummary: A YCSB core workload\nsource: a YCSB property file\ndescription: |\n  %s\n",
		nameOf(path), version, description)
	if scan.note != "" {
		head += "  The " + scan.note + ".\n"
	}
	if definition, err = workload.Parse(path+" (translated)", []byte(head+body)); err != nil {
		return nil, 0, err
	}
	for _, note := range []string{scan.note, ignored} {
		if note != "" {
			definition.Notes = append(definition.Notes, path+": "+note)
		}
	}
	return definition, int(clients), nil
}

var notInName = regexp.MustCompile(`[^a-z0-9]+`)

// nameOf derives a workload name from a file name.
func nameOf(path string) string {
	name := strings.TrimSuffix(strings.ToLower(filepath.Base(path)), ".properties")
	name = strings.Trim(notInName.ReplaceAllString(name, "-"), "-")
	if name == "" || name[0] <= '9' {
		name = "ycsb-" + name
	}
	return strings.TrimRight(name[:min(len(name), 60)], "-")
}

// length returns the YAML for the end of the measured phase: workload parameters, and the phase
// fields that use them. With a count and a time, the phase ends at whichever comes first.
func (r *reader) length() (params, fields string) {
	ops, seconds := r.integer("operationcount", 0, 0, math.MaxInt64), r.integer("maxexecutiontime", 0, 0, math.MaxInt32)
	count := fmt.Sprintf("ops: {default: %d, help: operations of all threads together}", ops)
	switch {
	case ops > 0 && seconds > 0:
		duration := fmt.Sprintf("\n  duration: {default: %ds, help: the longest that the mix is measured}", seconds)
		return count + duration, "total-ops: $ops, time-limit: $duration"
	case seconds > 0:
		return fmt.Sprintf("duration: {default: %ds, help: how long the mix is measured}", seconds), "for: $duration"
	case ops == 0:
		r.refuse("operationcount", "the run would never end: set operationcount or maxexecutiontime above 0")
	}
	return count, "total-ops: $ops"
}

// keyLength returns the field that pads keys as zeropadding does.
func (r *reader) keyLength() string {
	prefix := int64(len(r.text("keyprefix", "user")))
	if digits := r.integer("zeropadding", 1, 0, max(load.MaxKeyLength-prefix, 1)); digits > 1 {
		return fmt.Sprintf(", length: %d", prefix+digits)
	}
	return ""
}

func (r *reader) rate() string {
	if target := r.integer("target", 0, 0, int64(load.Limits.Rate.Max)); target > 0 {
		return fmt.Sprintf(", rate: %d", target)
	}
	return ""
}

func (r *reader) distribution() string {
	percent := func(name string, fallback float64) string {
		return strconv.FormatFloat(100*r.number(name, fallback, 0.00001, 1), 'f', -1, 32) // formatting as float32 hides the multiplication's rounding error
	}
	choose := r.choice("requestdistribution", "uniform", "zipfian", "latest", "hotspot", "sequential")
	switch choose {
	case "zipfian":
		choose = "scrambled-zipfian"
	case "hotspot":
		return "hotspot, hot-keys: " + percent("hotspotdatafraction", 0.2) + ", hot-ops: " + percent("hotspotopnfraction", 0.8)
	}
	return choose
}

func (r *reader) values() string {
	largest := load.Limits.Size.Max
	fields, length := r.integer("fieldcount", 10, 1, largest), r.integer("fieldlength", 100, 0, largest)
	if fields*length > largest {
		r.refuse("fieldlength", "%d fields of %d bytes exceed the largest value, %d bytes", fields, length, largest)
	}
	if !r.boolean("readallfields", true) && fields > 1 {
		r.refuse("readallfields", "a record is one value, so a read returns all fields")
	}
	if r.choice("fieldlengthdistribution", "constant", "uniform") == "constant" {
		return fmt.Sprintf("size: %d", fields*length)
	}
	if fields > 1 {
		r.refuse("fieldlengthdistribution", "a record is one value, so uniform lengths need fieldcount=1")
	}
	return fmt.Sprintf("size: %d, size-to: %d", r.integer("minfieldlength", 1, 0, length), length)
}

// mix returns the weights of the operations. As in YCSB, they need not sum to 1.
func (r *reader) mix(records int64) (mix string, scan scans) {
	const heaviest = 1e6
	var weights []string
	for _, o := range []struct {
		property, op string
		fallback     float64
	}{
		{"readproportion", "get", 0.95},
		{"updateproportion", "set", 0.05},
		{"insertproportion", "create", 0},
		{"readmodifywriteproportion", "read-modify-write", 0},
		{"scanproportion", "range", 0},
	} {
		if weight := r.number(o.property, o.fallback, 0, heaviest); weight > 0 {
			weights = append(weights, o.op+": "+strconv.FormatFloat(weight, 'f', -1, 64))
		}
	}
	if r.number("scanproportion", 0, 0, heaviest) > 0 {
		scan = r.scans(records)
	}
	if len(weights) == 0 {
		r.refuse("readproportion", "all proportions are 0")
	}
	return strings.Join(weights, ", "), scan
}

// scans is the translation of YCSB's scans: fields of the keys and of a phase, and a note on the
// difference.
type scans struct{ tree, limit, note string }

// scans translates scans to ranges. A range starts at a directory, not at a key, so the
// records are spread over directories that hold at least the mean length of a scan.
func (r *reader) scans(records int64) scans {
	r.choice("scanlengthdistribution", "uniform")
	longest := r.integer("maxscanlength", 1000, 1, math.MaxInt32)
	mean := min((r.integer("minscanlength", 1, 1, longest)+longest)/2, records)
	return scans{
		tree:  fmt.Sprintf(", depth: 1, fan-out: %d", min(records/mean, load.Limits.FanOut.Max)),
		limit: fmt.Sprintf(", limit: %d", mean),
		note:  fmt.Sprintf("scans are approximated: each is a range of the mean length, %d, from the start of the chosen key's directory", mean),
	}
}

// checkRest validates the properties that do not appear in the definition.
func (r *reader) checkRest(records int64) {
	r.choice("workload", "site.ycsb.workloads.CoreWorkload", "core", "com.yahoo.ycsb.workloads.CoreWorkload")
	r.choice("insertorder", "hashed", "ordered")
	r.choice("insertstart", "0")
	r.choice("insertcount", strconv.FormatInt(records, 10))
	r.choice("batch.size", "1")
	r.boolean("writeallfields", false)
	if r.boolean("dataintegrity", false) {
		r.refuse("dataintegrity", "benchctl verifies values after a phase, not in every read")
	}
	// These properties take effect only together with a setting that is read elsewhere.
	r.known = append(r.known, "minscanlength", "maxscanlength", "scanlengthdistribution", "hotspotdatafraction", "hotspotopnfraction",
		"minfieldlength", "fieldlengthhistogram", "exponential.percentile", "exponential.frac")
}
