package workload

import (
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

func (r *reading) definition(node yamlfile.Node) {
	top := r.Fields(node, "a definition",
		"name", "version", "summary", "source", "description", "seed", "params", "clients", "keys", "values",
		"phases", "answers", "require", "timeout", "nodes", "large-data", "session-timeout", "threads")
	yamlfile.OmitEmpty(top, "summary", "source", "params", "answers", "require")
	required := func(names ...string) {
		for _, name := range names {
			if _, ok := top[name]; !ok {
				r.Report(r.At(node), "the workload is missing the field %q", name)
			}
		}
	}
	required("name", "version", "phases")
	r.header(top)
	r.paramsUnread = !r.Field(top, "params", r.params)
	r.top = r.typedFields(top, []fieldType{{"clients", ParamInt, UnitNone}, {"session-timeout", ParamDuration, UnitDuration}})
	if !r.Field(top, "keys", func(e yamlfile.Entry) { r.keys = r.readKeys(e) }) {
		r.keys = fields{"space": r.unreadField(top["keys"].At)}
	}
	if !r.Field(top, "values", func(e yamlfile.Entry) { r.values = r.readValues(e) }) {
		r.values.fields = fields{"size": r.unreadField(top["values"].At)}
	}
	if !r.Field(top, "phases", r.readPhases) || len(r.phases) == 0 {
		r.partial = true
	}
	switch {
	case r.partial: // whether the workload has groups is unknown
	case r.groups != nil:
		r.checkGroups()
	default:
		required("keys", "values")
	}
	r.Field(top, "threads", r.readThreads)
	r.Field(top, "answers", r.readAnswers)
	r.Field(top, "require", r.readRequire)
	r.settleParams(top["params"].At)
	r.checkValues()
}

// header reads the fields that name and describe the workload.
func (r *reading) header(top map[string]yamlfile.Entry) {
	r.Field(top, "name", func(e yamlfile.Entry) { r.Name = r.name(e) })
	r.Field(top, "version", func(e yamlfile.Entry) { r.Version = int(r.Whole(e, 1, 1_000_000)) })
	r.Field(top, "summary", func(e yamlfile.Entry) {
		r.Summary = r.TextOf(e)
		if r.Summary == "" || strings.Contains(r.Summary, "\n") {
			r.Fail(r.At(e.Value), "summary should be one line")
		}
	})
	r.Field(top, "source", func(e yamlfile.Entry) { r.Source = r.TextOf(e) })
	r.Field(top, "description", func(e yamlfile.Entry) { r.Description = r.TextOf(e) })
	r.Seed = 1
	r.Field(top, "seed", func(e yamlfile.Entry) { r.Seed = r.Whole(e, 0, 1<<63) })
	r.Field(top, "timeout", r.readTimeout)
	r.Field(top, "nodes", func(e yamlfile.Entry) { r.Nodes = int(r.Whole(e, 1, uint64(limits.Nodes.Max))) })
	r.Field(top, "large-data", func(e yamlfile.Entry) { r.largeData = r.Boolean(e) })
}

func (r *reading) readTimeout(e yamlfile.Entry) {
	text, at := r.Scalar(e)
	timeout, err := input.Duration(text)
	if err != nil || timeout <= 0 {
		r.Fail(at, "invalid `timeout` %.40q: want a duration above 0, such as 30s", text)
	}
	r.Timeout = timeout
}

// checkValues binds the defaults, which finds the values that are out of range or contradict
// each other.
func (r *reading) checkValues() {
	if r.keys == nil && (r.groups == nil || r.partial) {
		r.keys = fields{"space": r.unreadField(place{})}
	}
	b, _ := r.binder(nil) // fails only for a given parameter
	b.failed, b.partial = r.unread, r.partial
	l := b.load()
	b.require()
	for _, e := range b.errs {
		r.Add(e)
	}
	// Definition.Check finds these errors in a valid file. They are added here so that the
	// author of an invalid file need not come back for them.
	if r.Errors() > 0 && !b.partial && (r.groups == nil || len(b.failed) == 0) {
		fatal, _ := r.missingKeys(l)
		for _, e := range fatal {
			r.Add(e)
		}
	}
}

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)

func (r *reading) name(e yamlfile.Entry) string {
	name := r.NameOf(e)
	if !namePattern.MatchString(name) {
		r.Report(r.At(e.Value), "name: %q should be lower-case letters, digits and hyphens, starting with a letter", name)
	}
	return name
}
