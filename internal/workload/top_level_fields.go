package workload

import (
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

func (p *reading) definition(node yamlfile.Node) {
	top := p.Fields(node, "a definition",
		"name", "version", "summary", "source", "description", "seed", "params", "clients", "keys", "values",
		"phases", "answers", "require", "timeout", "nodes", "large-data", "session-timeout", "threads")
	yamlfile.OmitEmpty(top, "summary", "source", "params", "answers", "require")
	required := func(names ...string) {
		for _, name := range names {
			if _, ok := top[name]; !ok {
				p.Report(p.At(node), "the workload is missing the field %q", name)
			}
		}
	}
	required("name", "version", "phases")
	p.header(top)
	p.paramsUnread = !p.Field(top, "params", p.params)
	p.top = p.typedFields(top, []fieldType{{"clients", ParamInt, UnitNone}, {"session-timeout", ParamDuration, UnitDuration}})
	if !p.Field(top, "keys", func(e yamlfile.Entry) { p.keys = p.readKeys(e) }) {
		p.keys = fields{"space": p.unreadField(top["keys"].At)}
	}
	if !p.Field(top, "values", func(e yamlfile.Entry) { p.values = p.readValues(e) }) {
		p.values.fields = fields{"size": p.unreadField(top["values"].At)}
	}
	if !p.Field(top, "phases", p.readPhases) || len(p.phases) == 0 {
		p.partial = true
	}
	switch {
	case p.partial: // whether the workload has groups is unknown
	case p.groups != nil:
		p.checkGroups()
	default:
		required("keys", "values")
	}
	p.Field(top, "threads", p.readThreads)
	p.Field(top, "answers", p.readAnswers)
	p.Field(top, "require", p.readRequire)
	p.settleParams(top["params"].At)
	p.checkValues()
}

// header reads the fields that name and describe the workload.
func (p *reading) header(top map[string]yamlfile.Entry) {
	p.Field(top, "name", func(e yamlfile.Entry) { p.Name = p.name(e) })
	p.Field(top, "version", func(e yamlfile.Entry) { p.Version = int(p.Whole(e, 1, 1_000_000)) })
	p.Field(top, "summary", func(e yamlfile.Entry) {
		if p.Summary = p.TextOf(e); p.Summary == "" || strings.Contains(p.Summary, "\n") {
			p.Fail(p.At(e.Value), "summary should be one line")
		}
	})
	p.Field(top, "source", func(e yamlfile.Entry) { p.Source = p.TextOf(e) })
	p.Field(top, "description", func(e yamlfile.Entry) { p.Description = p.TextOf(e) })
	p.Seed = 1
	p.Field(top, "seed", func(e yamlfile.Entry) { p.Seed = p.Whole(e, 0, 1<<63) })
	p.Field(top, "timeout", p.readTimeout)
	p.Field(top, "nodes", func(e yamlfile.Entry) { p.Nodes = int(p.Whole(e, 1, uint64(limits.Nodes.Max))) })
	p.Field(top, "large-data", func(e yamlfile.Entry) { p.largeData = p.Boolean(e) })
}

func (p *reading) readTimeout(e yamlfile.Entry) {
	text, at := p.Scalar(e)
	timeout, err := input.Duration(text)
	if err != nil || timeout <= 0 {
		p.Fail(at, "invalid `timeout` %.40q: want a duration above 0, such as 30s", text)
	}
	p.Timeout = timeout
}

// checkValues binds the defaults, which finds the values that are out of range or contradict
// each other.
func (p *reading) checkValues() {
	if p.keys == nil && (p.groups == nil || p.partial) {
		p.keys = fields{"space": p.unreadField(place{})}
	}
	b, _ := p.binder(nil) // fails only for a given parameter
	b.failed, b.partial = p.unread, p.partial
	l := b.load()
	b.require()
	for _, e := range b.errs {
		p.Add(e)
	}
	// Definition.Check finds these errors in a valid file. They are added here so that the
	// author of an invalid file need not come back for them.
	if p.Errors() > 0 && !b.partial && (p.groups == nil || len(b.failed) == 0) {
		fatal, _ := p.missingKeys(l)
		for _, e := range fatal {
			p.Add(e)
		}
	}
}

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9-]*$`)

func (p *reading) name(e yamlfile.Entry) string {
	name := p.NameOf(e)
	if !namePattern.MatchString(name) {
		p.Report(p.At(e.Value), "name: %q should be lower-case letters, digits and hyphens, starting with a letter", name)
	}
	return name
}
