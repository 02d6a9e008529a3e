package hostcheck

import (
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

// Versions returns a note for each program on a cluster's hosts, and a warning for each program
// whose versions differ.
func Versions(servers []driver.InstalledServer) (notes []string, warnings []record.Warning) {
	hosts := map[string]map[string][]string{} // by program and version
	for _, s := range servers {
		version := s.Name + " " + s.Version
		if s.Version == "" {
			version = "unknown " + s.Name + " version"
		}
		if hosts[s.Name] == nil {
			hosts[s.Name] = map[string][]string{}
		}
		hosts[s.Name][version] = append(hosts[s.Name][version], s.Host)
	}
	for _, program := range slices.Sorted(maps.Keys(hosts)) {
		versions := slices.Sorted(maps.Keys(hosts[program]))
		if len(versions) == 1 {
			notes = append(notes, versions[0])
			continue
		}
		for i, version := range versions {
			versions[i] += " (" + list(hosts[program][version]) + ")"
		}
		mixed := strings.Join(versions, ", ")
		notes = append(notes, mixed)
		warnings = append(warnings, warning.MixedVersions.New(warning.Detail(mixed)))
	}
	return notes, warnings
}
