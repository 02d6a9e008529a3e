package experiment

import (
	_ "embed"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/model/hardware"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/moreslices"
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
	setupFields = slices.Concat([]string{"name", "nodes"}, moreslices.Map(dimension.All, (*dimension.Dimension).Field),
		[]string{"hardware", "options", "env", "endpoints", "server_metrics"})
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
	r := &reading{
		File: &yamlfile.File{Path: path, Holds: "an experiment", Begins: "name: and workloads:"},
		Spec: Defaults(),
		find: find,
	}
	r.Setups[0].DefaultNodes = true // unless `setups` replaces it
	err := r.Read(source, r.experiment)
	r.Source = r.Text
	return r.Spec, err
}

// reading is the state of the experiment file parser.
type reading struct {
	*yamlfile.File
	Spec
	find  func(ref string) (*workload.Definition, error)
	swept float64 // number of parameter combinations so far

	storesRead bool // the list of stores is valid, so other fields can be checked against it
}

func (r *reading) experiment(root yamlfile.Node) {
	top := r.Fields(root, "an experiment", experimentFields...)
	yamlfile.OmitEmpty(top, "summary", "labels", "exclude", "profile")
	for _, name := range []string{"name", "stores", "workloads"} {
		if _, ok := top[name]; !ok {
			r.Report(r.At(root), "the experiment is missing the field %q", name)
		}
	}
	r.Field(top, "name", func(e yamlfile.Entry) { r.Name = r.name(e) })
	r.Field(top, "summary", func(e yamlfile.Entry) {
		r.Summary = r.TextOf(e)
		if r.Summary == "" || strings.Contains(r.Summary, "\n") {
			r.Fail(r.At(e.Value), "summary should be one line")
		}
	})
	before := r.Errors()
	r.Field(top, "stores", func(e yamlfile.Entry) { r.Stores = list(r, e, r.store) })
	r.storesRead = r.Errors() == before && len(r.Stores) > 0
	r.Field(top, "threads", func(e yamlfile.Entry) { r.Threads = list(r, e, r.upTo(limits.Threads)) })
	_, r.StatedThreads = top["threads"]
	r.terms(top)
	r.sizing(top)
	r.Field(top, "setups", r.setups)
	r.Field(top, "workloads", r.workloads)
	r.gateSettings(top)
	if len(r.Workloads) > 0 {
		r.Seed = r.Workloads[0].Definition.Seed
	}
	if _, given := top["timeout"]; !given {
		r.Timeout = defaultTimeout(r.Workloads, r.Timeout)
	}
	r.Field(top, "seed", func(e yamlfile.Entry) { r.Seed = r.Whole(e, 0, 1<<63) })
	if r.Errors() == 0 {
		if err := r.check(); err != nil {
			r.Report(r.At(root), "%v", err)
		}
	}
	r.Field(top, "exclude", r.exclusions)
}

// terms reads the settings that are the same for all runs.
func (r *reading) terms(top map[string]yamlfile.Entry) {
	r.Field(top, "hosts", func(e yamlfile.Entry) {
		for _, host := range r.Items(e) {
			r.Hosts = append(r.Hosts, r.value(host))
		}
		if len(r.Hosts) == 0 {
			r.Fail(r.At(e.Value), "hosts is an empty list: name at least one, such as %s, or omit the field", Local)
		}
	})
	r.Field(top, "until_decided", func(e yamlfile.Entry) {
		margin, err := stats.ParseMargin(r.TextOf(e))
		if err != nil {
			r.Fail(r.At(e.Value), "until_decided: %v", err)
		}
		r.DecideWithin(margin)
	})
	r.Field(top, "precision", func(e yamlfile.Entry) {
		precision, err := stats.ParseMargin(r.TextOf(e))
		if err != nil {
			r.Fail(r.At(e.Value), "precision: %v", err)
		}
		r.Precision = precision
	})
	r.Field(top, "paired", func(e yamlfile.Entry) {
		r.Paired = r.Boolean(e)
		r.Origins.Pairing = Fixed
	})
	r.Field(top, "skip_unsupported", func(e yamlfile.Entry) { r.SkipUnsupported = r.Boolean(e) })
	r.Field(top, "fair", func(e yamlfile.Entry) { r.SetFair(r.Boolean(e)) })
	r.Field(top, "brief_single_node", func(e yamlfile.Entry) { r.BriefSingleNode = r.Boolean(e) })
	r.Field(top, "other_setups_for", func(e yamlfile.Entry) { r.OtherSetupsFor = r.duration(e) })
	r.Field(top, "other_sizes_for", func(e yamlfile.Entry) {
		r.OtherSizesFor = r.duration(e)
		if r.OtherSetupsFor == 0 && r.Errors() == 0 {
			r.Fail(e.At, "`other_sizes_for` needs `other_setups_for`")
		}
	})
	r.Field(top, "share_connections", func(e yamlfile.Entry) {
		r.ShareIfCompared = e.Value.Value == "if-compared"
		r.ShareConnections = r.ShareIfCompared || r.Boolean(e)
	})
	r.Field(top, "scorecard", func(e yamlfile.Entry) { r.Scorecard = r.Boolean(e) })
	r.Field(top, "profile", func(e yamlfile.Entry) {
		names := moreslices.Map(r.Items(e), r.value)
		var err error
		if r.Profile, err = ParseProfile(names); err != nil {
			r.Fail(r.At(e.Value), "profile: %v", err)
		}
	})
	r.Field(top, "repeat", func(e yamlfile.Entry) { r.Repeat = r.upTo(limits.Runs)(e) })
	r.Field(top, "timeout", func(e yamlfile.Entry) { r.Timeout = r.duration(e) })
	r.Field(top, "verify", func(e yamlfile.Entry) {
		r.Verify = load.Verify(r.TextOf(e))
		if !slices.Contains(load.Verifications, r.Verify) {
			r.Fail(r.At(e.Value), "verify: invalid value %q: want one of %s", r.Verify, load.Words[load.Verify](load.Verifications))
		}
	})
	r.Field(top, "key_prefix", func(e yamlfile.Entry) {
		var err error
		if r.KeyPrefix, err = ParseKeyPrefix(r.TextOf(e)); err != nil {
			r.Fail(r.At(e.Value), "key_prefix: %v", err)
		}
	})
	r.Field(top, "require", func(e yamlfile.Entry) { r.Require = list(r, e, r.target) })
	r.Field(top, "labels", r.labels)
}

// list reads a list of values, and omits the invalid ones.
func list[T comparable](r *reading, e yamlfile.Entry, read func(yamlfile.Entry) T) []T {
	var values []T
	seen := map[T]bool{}
	r.each(e, "name at least one, or omit the field", func(item yamlfile.Entry) {
		value := read(item)
		if seen[value] {
			r.Fail(item.At, "%s lists %v twice", e.Name, value)
		}
		seen[value] = true
		values = append(values, value)
	})
	return values
}

// each calls `read` for every item of a list, also after an invalid item. If the list is
// empty, it reports an error that ends with `advice`.
func (r *reading) each(e yamlfile.Entry, advice string, read func(yamlfile.Entry)) {
	r.Try(func() {
		r.CheckNumbers(e)
		items := r.Items(e)
		if len(items) == 0 {
			r.Fail(r.At(e.Value), "%s is an empty list: %s", e.Name, advice)
		}
		for _, item := range items {
			r.Try(func() { read(item) })
		}
	})
}

// upTo returns a reader of numbers from 1 to a limit.
func (r *reading) upTo(limit limits.Limit) func(yamlfile.Entry) int {
	return func(e yamlfile.Entry) int { return int(r.Whole(e, 1, uint64(limit.Max))) }
}

func (r *reading) duration(e yamlfile.Entry) time.Duration {
	text, at := r.Scalar(e)
	d, err := input.Duration(text)
	switch {
	case err != nil:
		r.Fail(at, "%s: invalid duration %q: want a value such as 500ms, 10s or 2m", e.Name, text)
	case d <= 0:
		r.Fail(at, "%s: invalid duration %v: want a positive value", e.Name, d)
	}
	return d
}

func (r *reading) hardware(e yamlfile.Entry) string {
	name, at := r.Scalar(e)
	if _, err := hardware.Find(name); err != nil {
		r.Fail(at, "%s: %v", e.Name, err)
	}
	return name
}

func (r *reading) value(e yamlfile.Entry) string {
	text, _ := r.Scalar(e)
	return text
}

// freeText reads the value of a label or an environment variable, which may be empty.
func (r *reading) freeText(e yamlfile.Entry) string {
	if yamlfile.IsEmpty(e.Value) {
		return e.Value.Value // "" or a word such as null
	}
	return r.value(e)
}

func (r *reading) labels(labels yamlfile.Entry) {
	for _, e := range r.Entries(labels.Value, "labels") {
		r.Try(func() {
			key, value, err := input.Label(e.Name, r.freeText(e))
			if err != nil {
				r.Fail(e.At, "%v", err)
			}
			if _, twice := r.Labels[key]; twice {
				r.Fail(e.At, "label %s is set twice", input.Quote(key))
			}
			r.Labels[key] = value
		})
	}
}

func (r *reading) workloads(workloads yamlfile.Entry) {
	hashes := map[string]string{}
	r.each(workloads, "name at least one, such as read-write", func(item yamlfile.Entry) {
		w := r.workload(item)
		ref, hash := w.Definition.Ref(), w.Definition.SHA256()
		if other, seen := hashes[ref]; seen && other != hash {
			r.Fail(item.At, "there are two different workloads %s: raise the version of one of them", ref)
		}
		hashes[ref] = hash
		r.Workloads = append(r.Workloads, w)
	})
}

func (r *reading) workload(item yamlfile.Entry) Workload {
	if !yamlfile.IsMapping(item.Value) {
		return r.namedWorkload(item)
	}
	fields := r.Fields(item.Value, "a workload", workloadFields...)
	yamlfile.OmitEmpty(fields, "params")
	ref, ok := fields["workload"]
	if !ok {
		r.Fail(item.At, "the field \"workload\" is missing: give a workload name such as read-write, or a file path")
	}
	w := r.namedWorkload(ref)
	w.Params = map[string][]string{}
	before := r.Errors()
	r.Field(fields, "params", func(params yamlfile.Entry) {
		for _, e := range r.Entries(params.Value, "params") {
			w.Params[e.Name] = list(r, e, func(value yamlfile.Entry) string {
				return r.param(w.Definition, e, value)
			})
		}
	})
	paramsRead := r.Errors() == before
	r.workloadSettings(&w, fields)
	if !paramsRead {
		return w
	}
	if checkRunCount(r.swept) != nil { // reported for an earlier workload
		return w
	}
	r.swept += choices(w.Params)
	if err := checkRunCount(r.swept); err != nil { // check the count first, because binding allocates memory for every combination
		r.Fail(item.At, "%v", err)
	}
	if _, err := w.bind(); err != nil {
		r.Fail(fields["params"].At, "%s", message(err))
	}
	return w
}

func (r *reading) namedWorkload(e yamlfile.Entry) Workload {
	ref := r.TextOf(e)
	definition, err := r.find(ref)
	var mistake *workload.Error
	switch {
	case errors.As(err, &mistake):
		panic(mistake) // keep the position in the workload's own file
	case err != nil:
		r.Fail(r.At(e.Value), "%v", err)
	}
	return Workload{Definition: definition, Unversioned: ref == definition.Name}
}

// param reads one value of a parameter and returns it in canonical form.
func (r *reading) param(definition *workload.Definition, param, value yamlfile.Entry) string {
	text, at := r.Scalar(value)
	if !slices.ContainsFunc(definition.Params, func(other workload.Param) bool { return other.Name == param.Name }) {
		at = param.At
	}
	canonical, err := definition.TypedParamValue(param.Name, text)
	if err != nil {
		r.Fail(at, "%s", message(err))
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
