package experiment

import (
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/internal/yamlfile"
	"github.com/benchctl/benchctl/internal/limits"
)

func (p *reading) setups(setups yamlfile.Entry) {
	p.Setups = nil
	for _, item := range p.Items(setups) {
		setup := p.setup(item.Value)
		if setup.Name != "" && slices.ContainsFunc(p.Setups, func(other Setup) bool { return other.Name == setup.Name }) {
			p.Fail(item.At, "two setups are called %s: give each a unique name", setup.Name)
		}
		p.Setups = append(p.Setups, setup)
	}
	if len(p.Setups) == 0 {
		p.Fail(p.At(setups.Value), "setups is an empty list: name at least one, or omit the field")
	}
}

func (p *reading) setup(node ast.Node) Setup {
	setup := Defaults().Setups[0]
	fields := p.Fields(node, "a setup", setupFields...)
	if e, ok := fields["name"]; ok {
		if setup.Name = p.NameOf(e); !namePattern.MatchString(setup.Name) {
			p.Fail(p.At(e.Value), "invalid name %q: want lower-case letters, digits and hyphens, starting with a letter", setup.Name)
		}
	}
	if e, ok := fields["reads"]; ok {
		setup.Reads = list(p, e, p.consistency)
	}
	if e, ok := fields["options"]; ok {
		setup.Options = p.options(e)
	}
	if e, ok := fields["env"]; ok {
		setup.Env = map[string]string{}
		for _, variable := range p.Entries(e.Value, "env") {
			setup.Env[variable.Name] = p.value(variable)
			if err := CheckEnv(variable.Name, setup.Env[variable.Name]); err != nil {
				p.Fail(variable.At, "%v", err)
			}
		}
	}
	if e, ok := fields["node_hosts"]; ok {
		setup.NodeHosts = list(p, e, p.value)
	}
	if e, ok := fields["distance"]; ok {
		setup.Distance = list(p, e, p.distance)
	}
	if e, ok := fields["server_metrics"]; ok {
		setup.NoServerMetrics = !p.Boolean(e)
	}
	nodes, given := fields["nodes"]
	if given {
		setup.Nodes = list(p, nodes, p.upTo(limits.Nodes))
	}
	if e, ok := fields["endpoints"]; ok {
		setup.Endpoints = map[string][]string{}
		for _, store := range p.Entries(e.Value, "endpoints") {
			p.ofExperiment(store.At, store.Name)
			urls := list(p, store, p.value)
			setup.Endpoints[store.Name] = urls
			if !given {
				setup.Nodes, given = []int{len(urls)}, true
			}
			if len(setup.Nodes) != 1 || setup.Nodes[0] != len(urls) {
				p.Fail(store.At, "store %s has %s, so the number of nodes must be %d", store.Name, count(len(urls), "endpoint"), len(urls))
			}
		}
	}
	return setup
}

func (p *reading) consistency(e yamlfile.Entry) driver.Consistency {
	c := driver.Consistency(p.value(e))
	if !slices.Contains(driver.ReadConsistencies, c) {
		p.Fail(p.At(e.Value), "%s: invalid value %q: want one of linearizable, sequential, stale", e.Name, c)
	}
	return c
}

func (p *reading) options(options yamlfile.Entry) map[string]map[string][]string {
	byStore := map[string]map[string][]string{}
	for _, e := range p.Entries(options.Value, "options") {
		store, option, dotted := strings.Cut(e.Name, ".")
		if !dotted || store == "" || option == "" {
			p.Fail(e.At, "option %q should be written store.key: value", e.Name)
		}
		p.ofExperiment(e.At, store)
		if byStore[store] == nil {
			byStore[store] = map[string][]string{}
		}
		byStore[store][option] = list(p, e, p.value)
	}
	return byStore
}

func (p *reading) ofExperiment(at yamlfile.Place, store string) {
	if !slices.Contains(p.Stores, store) {
		p.Fail(at, "store %s is not in this experiment, which has %s", store, strings.Join(p.Stores, ", "))
	}
}
