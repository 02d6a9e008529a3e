package main

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/conformance"
	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/published"
	"github.com/benchctl/benchctl/core/report"
)

// flagCompletions returns the completions of flags that mean the same in every command, by
// flag name.
func (a *app) flagCompletions() map[string]completion {
	profiles := words(string(driver.ProfileCPU), string(driver.ProfileHeap), string(driver.ProfileMutex), string(driver.ProfileBlock))
	return withDimensions(map[string]completion{
		"archive":          files("db"),
		"baseline":         files("db"),
		"data-dir":         completeDirs,
		"report":           files("md"),
		"plot":             files("svg", "png", "pdf"),
		"store":            listed("store", a.stores),
		"option":           a.options,
		"param":            a.params,
		"resume":           a.experiments,
		"profile":          listed("profile", profiles),
		"verify":           words(verifications()...),
		"preset":           words(slices.Sorted(maps.Keys(presets))...),
		"theme":            words(slices.Sorted(maps.Keys(themes))...),
		"over":             a.completeOver,
		"by":               listed("by", a.runKeys),
		"vs":               a.sideNames,
		"fail-on":          a.thresholds,
		"metric":           listed("metric", words(metricNames()...)),
		"from":             files("svg", "png", "pdf"),
		"nodes":            nothing,
		"threads":          nothing,
		"repeat":           nothing,
		"until-decided":    nothing,
		"margin":           nothing,
		"change":           nothing,
		"seed":             nothing,
		"label":            nothing,
		"fault":            nothing,
		"env":              nothing,
		"endpoints":        nothing,
		"duration":         nothing,
		"warmup":           words("auto"),
		"budget":           nothing,
		"timeout":          nothing,
		"ready-timeout":    nothing,
		"older-than":       nothing,
		"memory":           nothing,
		"sha256":           nothing,
		"name":             nothing,
		"title":            nothing,
		"size":             nothing,
		"y-range":          nothing,
		"serve":            nothing,
		"listen":           nothing,
		"hosts":            words(experiment.Local),
		"key-prefix":       nothing,
		"hardware":         words("local", "cloud", "slow-cloud", "three-zones"),
		"reason":           nothing,
		"require":          nothing,
		"storage-limit":    nothing,
		"free-space":       nothing,
		"connection-limit": nothing,
		"allow":            listed("allow", words(experiment.KnownEffects()...)),
		"axis":             listed("axis", words("clients", "data", "keys", "kubernetes")),
		"raise":            nothing,
		workloadFlag:       orFiles(shippedWorkloads, files("yaml", "yml")),
		"accept":           listed("accept", words("durability", "held-by", "reads", "transport")),
		"kube-context":     nothing,
		"kube-namespace":   nothing,
		"kube-image":       nothing,
		"kube-patience":    nothing,
		"kube-patch":       files("yaml", "yml", "json"),
	})
}

// ownCompletions holds the completions of flags whose meaning depends on the command.
var ownCompletions = map[string]completion{
	"benchctl import --column":        nothing,
	"benchctl import --set":           nothing,
	"benchctl plot --output":          files("svg", "png", "pdf"),
	"benchctl plot --format":          words("svg", "png", "pdf"),
	"benchctl plot --server-metric":   nothing,
	"benchctl report --output":        completeDirs,
	"benchctl report --format":        words("text", "markdown"),
	"benchctl bisect --format":        words("text", "markdown", "json"),
	"benchctl bisect --metric":        words(metricNames()...),
	"benchctl bisect --repo":          completeDirs,
	"benchctl bisect --binaries":      files(),
	"benchctl bisect --good":          nothing,
	"benchctl bisect --bad":           nothing,
	"benchctl bisect --build":         nothing,
	"benchctl bisect --binary":        nothing,
	"benchctl compare --format":       words("text", "markdown"),
	"benchctl history --format":       words("text", "markdown"),
	"benchctl sql --format":           words(report.Formats...),
	"benchctl export --format":        words(exportFormats()...),
	"benchctl export --of":            words("summaries", "seconds", "samples", "server-phases", "server-seconds"),
	"benchctl export --output":        files(),
	"benchctl import --format":        words("benchfmt", "csv"),
	"benchctl import --published":     words(published.Names()...),
	"benchctl workload list --format": words("table", "markdown", "json"),
	"benchctl plugin check --format":  words("table", "markdown", "json"),
	"benchctl man --output":           completeDirs,
	"benchctl profile --output":       completeDirs,
	"benchctl plugin check --case":    listed("case", words(conformance.Cases()...)),
	"benchctl plugin check --output":  completeDirs,
	"benchctl plugin new --output":    completeDirs,
	"benchctl plugin new --source":    completeDirs,
	"benchctl plugin new --module":    nothing,
}
