package finding

import (
	"slices"

	"github.com/benchctl/benchctl/internal/values/hardware"
)

// nameLimit names a known limit within a sentence. `shared` says that all processes shared the cores.
func nameLimit(l hardware.Limit, shared bool) string {
	switch {
	case l == hardware.CPU && shared:
		return "the shared cores"
	case l == hardware.CPU:
		return "the nodes' cores"
	}
	return "the " + string(l)
}

// StateLimits returns a sentence on the known limits of some series, or "" if there is none. `where` may be empty.
func StateLimits(all []hardware.Limit, shared bool, where string) string {
	var names []string
	for _, limit := range hardware.Limits {
		if limit != hardware.Unknown && slices.Contains(all, limit) {
			names = append(names, nameLimit(limit, shared))
		}
	}
	if len(names) == 0 {
		return ""
	}
	alike := every(all, func(l hardware.Limit) bool { return l == all[0] })
	return Capitalize(join(", ", where, textIf(!alike, "some of ")+"the results were limited by "+List(names)+"."))
}
