package experiment

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

func (p *reading) setups(setups yamlfile.Entry) {
	p.Setups = nil
	p.each(setups, "name at least one, or omit the field", func(item yamlfile.Entry) {
		setup := p.setup(item.Value)
		if setup.Name != "" && slices.ContainsFunc(p.Setups, func(other Setup) bool { return other.Name == setup.Name }) {
			p.Report(item.At, "two setups are called %s: give each a unique name", setup.Name)
		}
		p.Setups = append(p.Setups, setup)
	})
}

func (p *reading) setup(node yamlfile.Node) Setup {
	setup := Defaults().Setups[0]
	fields := p.Fields(node, "a setup", setupFields...)
	yamlfile.OmitEmpty(fields, "options", "env")
	p.Field(fields, "name", func(e yamlfile.Entry) { setup.Name = p.name(e) })
	for _, d := range dimension.All {
		p.Field(fields, d.Field(), func(e yamlfile.Entry) { setupDimensions.SetList(&setup, d, p.dimensionValues(d, e)) })
	}
	p.Field(fields, "options", func(e yamlfile.Entry) { setup.Options = p.options(e) })
	p.Field(fields, "env", func(e yamlfile.Entry) {
		setup.Env = map[string]string{}
		for _, variable := range p.Entries(e.Value, "env") {
			p.Try(func() {
				setup.Env[variable.Name] = p.freeText(variable)
				if err := CheckEnv(variable.Name, setup.Env[variable.Name]); err != nil {
					p.Fail(variable.At, "%v", err)
				}
			})
		}
	})
	p.Field(fields, "hardware", func(e yamlfile.Entry) { setup.Hardware = list(p, e, p.hardware) })
	p.Field(fields, "server_metrics", func(e yamlfile.Entry) {
		setup.NoServerMetrics = !p.Boolean(e)
		p.ScrapeUnderLoad = p.ScrapeUnderLoad || !setup.NoServerMetrics
	})
	nodes, given := fields["nodes"]
	if given {
		setup.Nodes = list(p, nodes, p.upTo(limits.Nodes))
	}
	p.Field(fields, "endpoints", func(e yamlfile.Entry) {
		setup.Endpoints = map[string][]string{}
		largest := 1
		for _, store := range p.Entries(e.Value, "endpoints") {
			p.ofExperiment(store.At, store.Name)
			urls := list(p, store, p.value)
			setup.Endpoints[store.Name] = urls
			largest = max(largest, len(urls))
		}
		if !given {
			setup.Nodes = []int{largest}
		}
		if len(setup.Endpoints) == 0 {
			p.Fail(p.At(e.Value), "endpoints is empty: name a store and its endpoints, or omit the field to deploy the stores")
		}
	})
	setup.DefaultNodes = !given
	return setup
}

func dimensionFields() (names []string) {
	for _, d := range dimension.All {
		names = append(names, d.Field())
	}
	return names
}

func (p *reading) dimensionValues(d *dimension.Dimension, e yamlfile.Entry) []string {
	if d.Arity == dimension.Single {
		return []string{p.dimensionValue(d, e)}
	}
	return list(p, e, func(item yamlfile.Entry) string { return p.dimensionValue(d, item) })
}

func (p *reading) dimensionValue(d *dimension.Dimension, e yamlfile.Entry) string {
	text, at := p.Scalar(e)
	if d == dimension.LogDir {
		text = p.relativeToFile(input.Trim(text))
	}
	value, err := d.Parse(text)
	if err != nil {
		p.Fail(at, "%s: %v", e.Name, err)
	}
	if value == "" && !d.Optional {
		p.Fail(at, "%s: invalid %s %s: omit the field to leave it unset", e.Name, d.Noun, text)
	}
	return value
}

// relativeToFile resolves a directory as the paths of workloads are resolved.
func (p *reading) relativeToFile(dir string) string {
	isPipe := strings.HasPrefix(p.Path, "/dev/") || strings.HasPrefix(p.Path, "/proc/")
	if isPipe || dir == "" || dir == dimension.None || filepath.IsAbs(dir) {
		return dir
	}
	return filepath.Dir(p.Path) + "/" + dir // filepath.Join would turn ./none into none
}

func (p *reading) consistency(e yamlfile.Entry) driver.Consistency {
	return driver.Consistency(p.dimensionValue(dimension.Reads, e))
}

func (p *reading) options(options yamlfile.Entry) map[string]map[string][]string {
	byStore := map[string]map[string][]string{}
	for _, e := range p.Entries(options.Value, "options") {
		store, option, dotted := strings.Cut(e.Name, ".")
		if !dotted || store == "" || option == "" {
			p.Report(e.At, "option %q should be written store.key: value", e.Name)
			continue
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
	if p.storesRead && !slices.Contains(p.Stores, store) {
		p.Report(at, "store %s is not in this experiment, which has %s", store, strings.Join(p.Stores, ", "))
	}
}
