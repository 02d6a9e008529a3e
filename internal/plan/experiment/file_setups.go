package experiment

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/process"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/yamlfile"
)

func (r *reading) setups(setups yamlfile.Entry) {
	r.Setups = nil
	r.each(setups, "name at least one, or omit the field", func(item yamlfile.Entry) {
		setup := r.setup(item.Value)
		if setup.Name != "" && slices.ContainsFunc(r.Setups, func(other Setup) bool { return other.Name == setup.Name }) {
			r.Report(item.At, "two setups are called %s: give each a unique name", setup.Name)
		}
		r.Setups = append(r.Setups, setup)
	})
}

func (r *reading) setup(node yamlfile.Node) Setup {
	setup := Defaults().Setups[0]
	fields := r.Fields(node, "a setup", setupFields...)
	yamlfile.OmitEmpty(fields, "options", "env")
	r.Field(fields, "name", func(e yamlfile.Entry) { setup.Name = r.name(e) })
	for _, d := range dimension.All {
		r.Field(fields, d.Field(), func(e yamlfile.Entry) { setupDimensions.SetList(&setup, d, r.dimensionValues(d, e)) })
	}
	r.Field(fields, "options", func(e yamlfile.Entry) { setup.Options = r.options(e) })
	r.Field(fields, "env", func(e yamlfile.Entry) {
		setup.Env = map[string]string{}
		for _, variable := range r.Entries(e.Value, "env") {
			r.Try(func() {
				setup.Env[variable.Name] = r.freeText(variable)
				if err := process.CheckEnv(variable.Name, setup.Env[variable.Name]); err != nil {
					r.Fail(variable.At, "%v", err)
				}
			})
		}
	})
	r.Field(fields, "hardware", func(e yamlfile.Entry) { setup.Hardware = list(r, e, r.hardware) })
	r.Field(fields, "server_metrics", func(e yamlfile.Entry) {
		setup.NoServerMetrics = !r.Boolean(e)
		r.ScrapeUnderLoad = r.ScrapeUnderLoad || !setup.NoServerMetrics
	})
	nodes, given := fields["nodes"]
	if given {
		setup.Nodes = list(r, nodes, r.upTo(limits.Nodes))
	}
	r.Field(fields, "endpoints", func(e yamlfile.Entry) {
		setup.Endpoints = map[string][]string{}
		largest := 1
		for _, store := range r.Entries(e.Value, "endpoints") {
			r.ofExperiment(store.At, store.Name)
			urls := list(r, store, r.value)
			setup.Endpoints[store.Name] = urls
			largest = max(largest, len(urls))
		}
		if !given {
			setup.Nodes = []int{largest}
		}
		if len(setup.Endpoints) == 0 {
			r.Fail(r.At(e.Value), "endpoints is empty: name a store and its endpoints, or omit the field to deploy the stores")
		}
	})
	setup.DefaultNodes = !given
	return setup
}

func (r *reading) dimensionValues(d *dimension.Dimension, e yamlfile.Entry) []string {
	if d.Arity == dimension.Single {
		return []string{r.dimensionValue(d, e)}
	}
	return list(r, e, func(item yamlfile.Entry) string { return r.dimensionValue(d, item) })
}

func (r *reading) dimensionValue(d *dimension.Dimension, e yamlfile.Entry) string {
	text, at := r.Scalar(e)
	if d == dimension.LogDir {
		text = r.relativeToFile(input.Trim(text))
	}
	value, err := d.Parse(text)
	if err != nil {
		r.Fail(at, "%s: %v", e.Name, err)
	}
	if value == "" && !d.Optional {
		r.Fail(at, "%s: invalid %s %s: omit the field to leave it unset", e.Name, d.Noun, text)
	}
	return value
}

// relativeToFile resolves a directory as the paths of workloads are resolved.
func (r *reading) relativeToFile(dir string) string {
	isPipe := strings.HasPrefix(r.Path, "/dev/") || strings.HasPrefix(r.Path, "/proc/")
	if isPipe || dir == "" || dir == dimension.None || filepath.IsAbs(dir) {
		return dir
	}
	return filepath.Dir(r.Path) + "/" + dir // filepath.Join would turn ./none into none
}

func (r *reading) consistency(e yamlfile.Entry) driver.Consistency {
	return driver.Consistency(r.dimensionValue(dimension.Reads, e))
}

func (r *reading) options(options yamlfile.Entry) map[string]map[string][]string {
	byStore := map[string]map[string][]string{}
	for _, e := range r.Entries(options.Value, "options") {
		store, option, dotted := strings.Cut(e.Name, ".")
		if !dotted || store == "" || option == "" {
			r.Report(e.At, "option %q should be written store.key: value", e.Name)
			continue
		}
		r.ofExperiment(e.At, store)
		if byStore[store] == nil {
			byStore[store] = map[string][]string{}
		}
		byStore[store][option] = list(r, e, r.value)
	}
	return byStore
}

func (r *reading) ofExperiment(at yamlfile.Place, store string) {
	if r.storesRead && !slices.Contains(r.Stores, store) {
		r.Report(at, "store %s is not in this experiment, which has %s", store, strings.Join(r.Stores, ", "))
	}
}
