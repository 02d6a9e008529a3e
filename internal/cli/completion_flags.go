package cli

import (
	"maps"
	"slices"

	"github.com/spf13/cobra"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/cli/archivecmd"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/view/queryrows"
)

// ofFlags returns the completions of flags that mean the same in every command, by
// flag name.
func (c completer) ofFlags() map[string]cobra.CompletionFunc {
	profiles := completeWords(string(driver.ProfileCPU), string(driver.ProfileHeap), string(driver.ProfileMutex), string(driver.ProfileBlock))
	return withDimensions(map[string]cobra.CompletionFunc{
		"archive":           completeFiles("db"),
		"baseline":          completeFiles("db"),
		"data-dir":          completeDirs,
		"report":            completeFiles("md"),
		"plot":              completeFiles("svg", "png", "pdf"),
		"store":             completeList("store", c.stores),
		"option":            c.options,
		"param":             c.params,
		"resume":            c.experiments,
		"profile":           completeList("profile", profiles),
		"verify":            completeWords(verifications()...),
		"preset":            completeWords(slices.Sorted(maps.Keys(present.Presets))...),
		"theme":             completeWords(slices.Sorted(maps.Keys(present.Themes))...),
		"over":              completeOver,
		"by":                completeList("by", c.runKeys),
		"vs":                c.sideNames,
		"fail-on":           completeThresholds,
		"metric":            completeList("metric", completeWords(cmdenv.MetricNames()...)),
		"nodes":             cobra.NoFileCompletions,
		"threads":           cobra.NoFileCompletions,
		"repeat":            cobra.NoFileCompletions,
		"until-decided":     cobra.NoFileCompletions,
		"margin":            cobra.NoFileCompletions,
		"change":            cobra.NoFileCompletions,
		"seed":              cobra.NoFileCompletions,
		"label":             cobra.NoFileCompletions,
		"fault":             cobra.NoFileCompletions,
		"env":               cobra.NoFileCompletions,
		"endpoints":         cobra.NoFileCompletions,
		"duration":          cobra.NoFileCompletions,
		"rate":              cobra.NoFileCompletions,
		"warmup":            completeWords("auto"),
		"budget":            cobra.NoFileCompletions,
		"timeout":           cobra.NoFileCompletions,
		"ready-timeout":     cobra.NoFileCompletions,
		"older-than":        cobra.NoFileCompletions,
		"memory":            cobra.NoFileCompletions,
		"sha256":            cobra.NoFileCompletions,
		"name":              cobra.NoFileCompletions,
		"title":             cobra.NoFileCompletions,
		"size":              cobra.NoFileCompletions,
		"y-range":           cobra.NoFileCompletions,
		"serve":             cobra.NoFileCompletions,
		"listen":            cobra.NoFileCompletions,
		"hosts":             completeWords(experiment.Local),
		"key-prefix":        cobra.NoFileCompletions,
		"hardware":          completeWords("local", "cloud", "slow-cloud", "three-zones"),
		"reason":            cobra.NoFileCompletions,
		"require":           cobra.NoFileCompletions,
		"storage-limit":     cobra.NoFileCompletions,
		"free-space":        cobra.NoFileCompletions,
		"connection-limit":  cobra.NoFileCompletions,
		"allow":             completeList("allow", completeWords(safety.KnownEffects()...)),
		"axis":              completeList("axis", completeWords("clients", "data", "keys", "kubernetes")),
		"raise":             cobra.NoFileCompletions,
		runcmd.WorkloadFlag: orFiles(completeWorkloads, completeFiles("yaml", "yml")),
		"accept":            completeList("accept", completeWords("durability", "held-by", "reads", "transport")),
		"kube-context":      cobra.NoFileCompletions,
		"kube-namespace":    cobra.NoFileCompletions,
		"kube-image":        cobra.NoFileCompletions,
		"kube-patience":     cobra.NoFileCompletions,
		"kube-patch":        completeFiles("yaml", "yml", "json"),
	})
}

// ownCompletions holds the completions of flags whose meaning depends on the command.
var ownCompletions = map[string]cobra.CompletionFunc{
	"benchctl import --column":        cobra.NoFileCompletions,
	"benchctl import --set":           cobra.NoFileCompletions,
	"benchctl plot --output":          completeFiles("svg", "png", "pdf"),
	"benchctl plot --from":            completeFiles("svg", "png", "pdf"),
	"benchctl plot --format":          completeWords("svg", "png", "pdf"),
	"benchctl plot --server-metric":   cobra.NoFileCompletions,
	"benchctl report --output":        completeDirs,
	"benchctl report --from":          completeFiles("md"),
	"benchctl report --slides":        completeList("slides", completeSlides),
	"benchctl report --format":        completeWords("text", "markdown"),
	"benchctl bisect --format":        completeWords("text", "markdown", "json"),
	"benchctl bisect --metric":        completeWords(cmdenv.MetricNames()...),
	"benchctl bisect --repo":          completeDirs,
	"benchctl bisect --binaries":      completeFiles(),
	"benchctl bisect --good":          cobra.NoFileCompletions,
	"benchctl bisect --bad":           cobra.NoFileCompletions,
	"benchctl bisect --build":         cobra.NoFileCompletions,
	"benchctl bisect --binary":        cobra.NoFileCompletions,
	"benchctl compare --format":       completeWords("text", "markdown"),
	"benchctl history --format":       completeWords("text", "markdown"),
	"benchctl sql --format":           completeWords(queryrows.RowFormats...),
	"benchctl export --format":        completeWords(archivecmd.ExportFormats()...),
	"benchctl export --of":            completeWords("summaries", "seconds", "samples", "server-phases", "server-seconds"),
	"benchctl export --output":        completeFiles(),
	"benchctl import --format":        completeWords("benchfmt", "csv"),
	"benchctl import --published":     completeWords(published.Names()...),
	"benchctl workload list --format": completeWords("table", "markdown", "json"),
	"benchctl plugin check --format":  completeWords("table", "markdown", "json"),
	"benchctl man --output":           completeDirs,
	"benchctl profile --output":       completeDirs,
	"benchctl plugin check --case":    completeList("case", completeWords(conformance.Cases()...)),
	"benchctl plugin check --output":  completeDirs,
	"benchctl plugin new --output":    completeDirs,
	"benchctl plugin new --source":    completeDirs,
	"benchctl plugin new --module":    cobra.NoFileCompletions,
}

// withDimensions adds the completions of the dimensions' flags.
func withDimensions(completions map[string]cobra.CompletionFunc) map[string]cobra.CompletionFunc {
	for _, d := range dimension.All {
		completions[d.Key] = cobra.NoFileCompletions
		if d.Choices != nil {
			completions[d.Key] = completeList(d.Key, completeWords(d.Choices...))
		}
	}
	return completions
}
