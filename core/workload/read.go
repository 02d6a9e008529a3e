package workload

import (
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/benchctl/benchctl/core/internal/yamlfile"
)

func (p *reading) definition(node ast.Node) {
	top := p.Fields(node, "a definition", "name", "version", "summary", "source", "description", "seed", "params", "keys", "values", "phases", "answers", "require")
	for _, name := range []string{"name", "version", "summary", "source", "phases"} {
		if _, ok := top[name]; !ok {
			p.Fail(p.At(node), "the workload is missing the field %q", name)
		}
	}
	p.Name = p.name(top["name"])
	p.Version = int(p.Whole(top["version"], 1, 1_000_000))
	if p.Summary = p.TextOf(top["summary"]); p.Summary == "" || strings.Contains(p.Summary, "\n") {
		p.Fail(p.At(top["summary"].Value), "summary should be one line")
	}
	p.Source = p.TextOf(top["source"])
	if e, ok := top["description"]; ok {
		p.Description = p.TextOf(e)
	}
	p.Seed = 1
	if e, ok := top["seed"]; ok {
		p.Seed = p.Whole(e, 0, 1<<63)
	}
	if e, ok := top["params"]; ok {
		p.params(e)
	}
	if e, ok := top["keys"]; ok {
		p.keys = p.readKeys(e)
	}
	if e, ok := top["values"]; ok {
		p.values = p.readValues(e)
	}
	p.readPhases(top["phases"])
	switch {
	case p.groups != nil:
		p.checkGroups()
	case p.keys == nil:
		p.Fail(p.At(node), "the workload is missing the field %q", "keys")
	case p.values.fields == nil:
		p.Fail(p.At(node), "the workload is missing the field %q", "values")
	}
	if e, ok := top["answers"]; ok {
		p.readAnswers(e)
	}
	if e, ok := top["require"]; ok {
		p.readRequire(e)
	}
	for i, param := range p.Params {
		unit, used := p.units[param.Name]
		if !used {
			p.Fail(top["params"].At, "parameter %s is not used: refer to it as $%s, or remove it", param.Name, param.Name)
		}
		p.Params[i].Unit = unit
	}
}

func (p *reading) params(params yamlfile.Entry) {
	for _, e := range p.Entries(params.Value, "params") {
		if !namePattern.MatchString(e.Name) {
			p.Fail(e.At, "parameter %q should be lower-case letters, digits and hyphens, starting with a letter", e.Name)
		}
		if e.Name == ParamFaults {
			p.Fail(e.At, "parameter %s: this name is reserved; choose another", e.Name)
		}
		fields := p.Fields(e.Value, "parameter "+e.Name, "default", "help", "presets")
		for _, name := range []string{"default", "help"} {
			if _, ok := fields[name]; !ok {
				p.Fail(e.At, "parameter %s is missing the field %q", e.Name, name)
			}
		}
		f := p.scalar(fields["default"])
		t := typeOf(f.text)
		canonical, err := t.canonical(f.text)
		if err != nil {
			p.Fail(f.place, "parameter %s: %v", e.Name, err)
		}
		if table, ok := fields["presets"]; ok {
			p.presets[e.Name] = p.readPresets(table)
			if err := p.presets[e.Name].check(canonical); err != nil {
				p.Fail(f.place, "parameter %s: %v", e.Name, err)
			}
		}
		p.Params = append(p.Params, Param{Name: e.Name, Type: t, Default: canonical, Help: p.TextOf(fields["help"])})
	}
}
