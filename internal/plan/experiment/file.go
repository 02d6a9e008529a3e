package experiment

import (
	_ "embed"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
	"github.com/benchctl/benchctl/internal/workload"
)

// The fields allowed in each YAML mapping.
var (
	experimentFields = []string{"name", "summary", "seed", "repeat", "until_decided", "paired", "profile", "labels", "timeout", "verify",
		"key_prefix", "hosts", "threads", "stores", "setups", "workloads", "exclude", "skip_unsupported", "fair", "brief_single_node",
		"other_setups_for", "other_sizes_for", "share_connections", "scorecard", "require", "budget", "precision", "fail_on_inconclusive", "sizing"}
	setupFields    = slices.Concat([]string{"name", "nodes"}, dimensionFields(), []string{"hardware", "options", "env", "endpoints", "server_metrics"})
	workloadFields = []string{"workload", "params", "threads", "nodes", "reads", "repeat", "paired", "fail_on", "raise"}
)

//go:embed schema.json
var schema []byte

// Schema returns the JSON Schema of experiment files, for editors.
func Schema() []byte { return schema }

// IsFile reports whether source is an experiment file rather than a workload file, that
// is, whether it has the field "workloads", or "stores" without "phases".
func IsFile(source []byte) bool {
	has := map[string]bool{}
	f := &yamlfile.File{}
	_ = f.Read(source, func(root yamlfile.Node) { // errors are reported when the file is parsed in full
		for _, e := range f.Entries(root, "the file") {
			has[e.Name] = true
		}
	})
	return has["workloads"] || has["stores"] && !has["phases"]
}

// ParseFile parses an experiment file. The error is a *workload.Error that holds all mistakes,
// each with its file's path. The function `find` resolves a workload name or file to its
// definition.
func ParseFile(path string, source []byte, find func(ref string) (*workload.Definition, error)) (Spec, error) {
	p := &reading{
		File: &yamlfile.File{Path: path, Holds: "an experiment", Begins: "name: and workloads:"},
		Spec: Defaults(),
		find: find,
	}
	p.Setups[0].DefaultNodes = true // unless `setups` replaces it
	err := p.Read(source, p.experiment)
	p.Source = p.Text
	return p.Spec, err
}

// reading is the state of the experiment file parser.
type reading struct {
	*yamlfile.File
	Spec
	find  func(ref string) (*workload.Definition, error)
	swept float64 // number of parameter combinations so far

	storesRead bool // the list of stores is valid, so other fields can be checked against it
}

func (p *reading) experiment(root yamlfile.Node) {
	top := p.Fields(root, "an experiment", experimentFields...)
	yamlfile.OmitEmpty(top, "summary", "labels", "exclude", "profile")
	for _, name := range []string{"name", "stores", "workloads"} {
		if _, ok := top[name]; !ok {
			p.Report(p.At(root), "the experiment is missing the field %q", name)
		}
	}
	p.Field(top, "name", func(e yamlfile.Entry) { p.Name = p.name(e) })
	p.Field(top, "summary", func(e yamlfile.Entry) {
		if p.Summary = p.TextOf(e); p.Summary == "" || strings.Contains(p.Summary, "\n") {
			p.Fail(p.At(e.Value), "summary should be one line")
		}
	})
	before := p.Errors()
	p.Field(top, "stores", func(e yamlfile.Entry) { p.Stores = list(p, e, p.store) })
	p.storesRead = p.Errors() == before && len(p.Stores) > 0
	p.Field(top, "threads", func(e yamlfile.Entry) { p.Threads = list(p, e, p.upTo(limits.Threads)) })
	_, p.StatedThreads = top["threads"]
	p.terms(top)
	p.sizing(top)
	p.Field(top, "setups", p.setups)
	p.Field(top, "workloads", p.workloads)
	p.gateSettings(top)
	if len(p.Workloads) > 0 {
		p.Seed = p.Workloads[0].Definition.Seed
	}
	if _, given := top["timeout"]; !given {
		p.Timeout = defaultTimeout(p.Workloads, p.Timeout)
	}
	p.Field(top, "seed", func(e yamlfile.Entry) { p.Seed = p.Whole(e, 0, 1<<63) })
	if p.Errors() == 0 {
		if err := p.check(); err != nil {
			p.Report(p.At(root), "%v", err)
		}
	}
	p.Field(top, "exclude", p.exclusions)
}

// terms reads the settings that are the same for all runs.
func (p *reading) terms(top map[string]yamlfile.Entry) {
	p.Field(top, "hosts", func(e yamlfile.Entry) {
		for _, host := range p.Items(e) {
			p.Hosts = append(p.Hosts, p.value(host))
		}
		if len(p.Hosts) == 0 {
			p.Fail(p.At(e.Value), "hosts is an empty list: name at least one, such as %s, or omit the field", Local)
		}
	})
	p.Field(top, "until_decided", func(e yamlfile.Entry) {
		margin, err := ParseMargin(p.TextOf(e))
		if err != nil {
			p.Fail(p.At(e.Value), "until_decided: %v", err)
		}
		p.DecideWithin(margin)
	})
	p.Field(top, "precision", func(e yamlfile.Entry) {
		precision, err := stats.ParseMargin(p.TextOf(e))
		if err != nil {
			p.Fail(p.At(e.Value), "precision: %v", err)
		}
		p.Precision = precision
	})
	p.Field(top, "paired", func(e yamlfile.Entry) {
		p.Paired = p.Boolean(e)
		p.Origins.Pairing = Fixed
	})
	p.Field(top, "skip_unsupported", func(e yamlfile.Entry) { p.SkipUnsupported = p.Boolean(e) })
	p.Field(top, "fair", func(e yamlfile.Entry) { p.SetFair(p.Boolean(e)) })
	p.Field(top, "brief_single_node", func(e yamlfile.Entry) { p.BriefSingleNode = p.Boolean(e) })
	p.Field(top, "other_setups_for", func(e yamlfile.Entry) { p.OtherSetupsFor = p.duration(e) })
	p.Field(top, "other_sizes_for", func(e yamlfile.Entry) {
		p.OtherSizesFor = p.duration(e)
		if p.OtherSetupsFor == 0 && p.Errors() == 0 {
			p.Fail(e.At, "`other_sizes_for` needs `other_setups_for`")
		}
	})
	p.Field(top, "share_connections", func(e yamlfile.Entry) {
		p.ShareIfCompared = e.Value.Value == "if-compared"
		p.ShareConnections = p.ShareIfCompared || p.Boolean(e)
	})
	p.Field(top, "scorecard", func(e yamlfile.Entry) { p.Scorecard = p.Boolean(e) })
	p.Field(top, "profile", func(e yamlfile.Entry) {
		var names []string
		for _, kind := range p.Items(e) {
			names = append(names, p.value(kind))
		}
		var err error
		if p.Profile, err = ParseProfile(names); err != nil {
			p.Fail(p.At(e.Value), "profile: %v", err)
		}
	})
	p.Field(top, "repeat", func(e yamlfile.Entry) { p.Repeat = p.upTo(limits.Runs)(e) })
	p.Field(top, "timeout", func(e yamlfile.Entry) { p.Timeout = p.duration(e) })
	p.Field(top, "verify", func(e yamlfile.Entry) {
		if p.Verify = load.Verify(p.TextOf(e)); !slices.Contains(load.Verifications, p.Verify) {
			p.Fail(p.At(e.Value), "verify: invalid value %q: want one of %s", p.Verify, verifications())
		}
	})
	p.Field(top, "key_prefix", func(e yamlfile.Entry) {
		var err error
		if p.KeyPrefix, err = ParseKeyPrefix(p.TextOf(e)); err != nil {
			p.Fail(p.At(e.Value), "key_prefix: %v", err)
		}
	})
	p.Field(top, "require", func(e yamlfile.Entry) { p.Require = list(p, e, p.target) })
	p.Field(top, "labels", p.labels)
}

// list reads a list of values, and omits the invalid ones.
func list[T comparable](p *reading, e yamlfile.Entry, read func(yamlfile.Entry) T) []T {
	var values []T
	seen := map[T]bool{}
	p.each(e, "name at least one, or omit the field", func(item yamlfile.Entry) {
		value := read(item)
		if seen[value] {
			p.Fail(item.At, "%s lists %v twice", e.Name, value)
		}
		seen[value] = true
		values = append(values, value)
	})
	return values
}

// each calls `read` for every item of a list, also after an invalid item. If the list is
// empty, it reports an error that ends with `advice`.
func (p *reading) each(e yamlfile.Entry, advice string, read func(yamlfile.Entry)) {
	p.Try(func() {
		p.CheckNumbers(e)
		items := p.Items(e)
		if len(items) == 0 {
			p.Fail(p.At(e.Value), "%s is an empty list: %s", e.Name, advice)
		}
		for _, item := range items {
			p.Try(func() { read(item) })
		}
	})
}

// upTo returns a reader of numbers from 1 to a limit.
func (p *reading) upTo(limit limits.Limit) func(yamlfile.Entry) int {
	return func(e yamlfile.Entry) int { return int(p.Whole(e, 1, uint64(limit.Max))) }
}

func (p *reading) duration(e yamlfile.Entry) time.Duration {
	text, at := p.Scalar(e)
	d, err := input.Duration(text)
	switch {
	case err != nil:
		p.Fail(at, "%s: invalid duration %q: want a value such as 500ms, 10s or 2m", e.Name, text)
	case d <= 0:
		p.Fail(at, "%s: invalid duration %v: want a positive value", e.Name, d)
	}
	return d
}

func (p *reading) hardware(e yamlfile.Entry) string {
	name, at := p.Scalar(e)
	if _, err := hardware.Find(name); err != nil {
		p.Fail(at, "%s: %v", e.Name, err)
	}
	return name
}

func (p *reading) value(e yamlfile.Entry) string {
	text, _ := p.Scalar(e)
	return text
}

// freeText reads the value of a label or an environment variable, which may be empty.
func (p *reading) freeText(e yamlfile.Entry) string {
	if yamlfile.IsEmpty(e.Value) {
		return e.Value.Value // "" or a word such as null
	}
	return p.value(e)
}

func (p *reading) labels(labels yamlfile.Entry) {
	for _, e := range p.Entries(labels.Value, "labels") {
		p.Try(func() {
			key, value, err := input.Label(e.Name, p.freeText(e))
			if err != nil {
				p.Fail(e.At, "%v", err)
			}
			if _, twice := p.Labels[key]; twice {
				p.Fail(e.At, "label %s is set twice", input.Quote(key))
			}
			p.Labels[key] = value
		})
	}
}

func (p *reading) workloads(workloads yamlfile.Entry) {
	hashes := map[string]string{}
	p.each(workloads, "name at least one, such as read-write", func(item yamlfile.Entry) {
		w := p.workload(item)
		ref, hash := w.Definition.Ref(), w.Definition.SHA256()
		if other, seen := hashes[ref]; seen && other != hash {
			p.Fail(item.At, "there are two different workloads %s: raise the version of one of them", ref)
		}
		hashes[ref] = hash
		p.Workloads = append(p.Workloads, w)
	})
}

func (p *reading) workload(item yamlfile.Entry) Workload {
	if !yamlfile.IsMapping(item.Value) {
		return p.namedWorkload(item)
	}
	fields := p.Fields(item.Value, "a workload", workloadFields...)
	yamlfile.OmitEmpty(fields, "params")
	ref, ok := fields["workload"]
	if !ok {
		p.Fail(item.At, "the field \"workload\" is missing: give a workload name such as read-write, or a file path")
	}
	w := p.namedWorkload(ref)
	w.Params = map[string][]string{}
	before := p.Errors()
	p.Field(fields, "params", func(params yamlfile.Entry) {
		for _, e := range p.Entries(params.Value, "params") {
			w.Params[e.Name] = list(p, e, func(value yamlfile.Entry) string {
				return p.param(w.Definition, e, value)
			})
		}
	})
	paramsRead := p.Errors() == before
	p.workloadSettings(&w, fields)
	if !paramsRead {
		return w
	}
	if checkRunCount(p.swept) != nil { // reported for an earlier workload
		return w
	}
	p.swept += choices(w.Params)
	if err := checkRunCount(p.swept); err != nil { // check the count first, because binding allocates memory for every combination
		p.Fail(item.At, "%v", err)
	}
	if _, err := w.bind(); err != nil {
		p.Fail(fields["params"].At, "%s", message(err))
	}
	return w
}

func (p *reading) namedWorkload(e yamlfile.Entry) Workload {
	ref := p.TextOf(e)
	definition, err := p.find(ref)
	var mistake *workload.Error
	switch {
	case errors.As(err, &mistake):
		panic(mistake) // keep the position in the workload's own file
	case err != nil:
		p.Fail(p.At(e.Value), "%v", err)
	}
	return Workload{Definition: definition, Unversioned: ref == definition.Name}
}

// param reads one value of a parameter and returns it in canonical form.
func (p *reading) param(definition *workload.Definition, param, value yamlfile.Entry) string {
	text, at := p.Scalar(value)
	if !slices.ContainsFunc(definition.Params, func(other workload.Param) bool { return other.Name == param.Name }) {
		at = param.At
	}
	canonical, err := definition.TypedParamValue(param.Name, text)
	if err != nil {
		p.Fail(at, "%s", message(err))
	}
	return canonical
}

// message returns the text of err without its position in the workload file.
func message(err error) string {
	if mistake, ok := errors.AsType[*workload.Error](err); ok {
		return mistake.Msg
	}
	return err.Error()
}

func verifications() string {
	var names []string
	for _, v := range load.Verifications {
		names = append(names, string(v))
	}
	return strings.Join(names, ", ")
}
