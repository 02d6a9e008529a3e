package experiment

import (
	"cmp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/protocol"
	"github.com/benchctl/benchctl/internal/deployment/hostcheck"
	"github.com/benchctl/benchctl/internal/execution/libraryoption"
	"github.com/benchctl/benchctl/internal/values/hint"
)

// fillOptions is like driver.FillOptions, but leaves the search for programs to the node hosts if
// the plugin can search there.
func (r Run) fillOptions(description protocol.Description, options []driver.Option) (map[string]string, error) {
	if description.FindsServers && !r.Here() {
		options = driver.WithoutLookup(options, r.Options)
	}
	filled, err := driver.FillOptions(description.Name, options, r.Options)
	if err == nil {
		return filled, nil
	}
	// A misspelled name may also mean the option that benchctl adds.
	description.Options = options
	_, withAdded := driver.FillOptions(description.Name, libraryoption.AllOptions(description), r.Options)
	err = &Refused{cmp.Or(withAdded, err).Error()}
	for name := range r.Options {
		if !slices.ContainsFunc(options, func(o driver.Option) bool { return o.Name == name }) {
			err = hint.ForSetting(name, err)
		}
	}
	return nil, err
}

// noteServers records the versions of the servers on remote node hosts.
func (p *prepared) noteServers() {
	notes, warnings := hostcheck.Versions(p.guarantees.Servers)
	p.guarantees.Notes = append(p.guarantees.Notes, notes...)
	p.warn(warnings...)
}
