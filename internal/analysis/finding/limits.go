package finding

import (
	"slices"

	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/values/hardware"
	"github.com/benchctl/benchctl/internal/values/phrase"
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
	names := nameLimits(all, shared)
	if len(names) == 0 {
		return ""
	}
	alike := every(all, func(l hardware.Limit) bool { return l == all[0] })
	return phrase.Capitalize(join(", ", where, phrase.If(!alike, "some of ")+"the results were limited by "+List(names)+"."))
}

// LimitedBy is the short form of [StateLimits], such as "limited by 2 shared cores".
func LimitedBy(all []hardware.Limit, sharedCores int) string {
	names := nameLimits(all, sharedCores > 0)
	i := slices.Index(names, nameLimit(hardware.CPU, true))
	if i >= 0 {
		names[i] = format.Count(sharedCores, "shared core")
	}
	alike := every(all, func(l hardware.Limit) bool { return l == all[0] })
	return prefix(phrase.If(!alike, "some ")+"limited by ", List(names))
}

func nameLimits(all []hardware.Limit, shared bool) (names []string) {
	for _, limit := range hardware.Limits {
		if limit != hardware.Unknown && slices.Contains(all, limit) {
			names = append(names, nameLimit(limit, shared))
		}
	}
	return names
}
