package cmdenv

import (
	"maps"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive/published"
	"github.com/benchctl/benchctl/internal/deploy/conformance"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/plan/safety"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/terminal"
)

// FlagCompletions returns the completions of flags that mean the same in every command, by
// flag name.
func (a *App) FlagCompletions() map[string]Completion {
	profiles := Words(string(driver.ProfileCPU), string(driver.ProfileHeap), string(driver.ProfileMutex), string(driver.ProfileBlock))
	return withDimensions(map[string]Completion{
		"archive":          Files("db"),
		"baseline":         Files("db"),
		"data-dir":         completeDirs,
		"report":           Files("md"),
		"plot":             Files("svg", "png", "pdf"),
		"store":            listed("store", a.Stores),
		"option":           a.options,
		"param":            a.params,
		"resume":           a.experiments,
		"profile":          listed("profile", profiles),
		"verify":           Words(verifications()...),
		"preset":           Words(slices.Sorted(maps.Keys(Presets))...),
		"theme":            Words(slices.Sorted(maps.Keys(Themes))...),
		"over":             a.completeOver,
		"by":               listed("by", a.runKeys),
		"vs":               a.sideNames,
		"fail-on":          a.thresholds,
		"metric":           listed("metric", Words(metricNames()...)),
		"from":             Files("svg", "png", "pdf"),
		"nodes":            Nothing,
		"threads":          Nothing,
		"repeat":           Nothing,
		"until-decided":    Nothing,
		"margin":           Nothing,
		"change":           Nothing,
		"seed":             Nothing,
		"label":            Nothing,
		"fault":            Nothing,
		"env":              Nothing,
		"endpoints":        Nothing,
		"duration":         Nothing,
		"warmup":           Words("auto"),
		"budget":           Nothing,
		"timeout":          Nothing,
		"ready-timeout":    Nothing,
		"older-than":       Nothing,
		"memory":           Nothing,
		"sha256":           Nothing,
		"name":             Nothing,
		"title":            Nothing,
		"size":             Nothing,
		"y-range":          Nothing,
		"serve":            Nothing,
		"listen":           Nothing,
		"hosts":            Words(experiment.Local),
		"key-prefix":       Nothing,
		"hardware":         Words("local", "cloud", "slow-cloud", "three-zones"),
		"reason":           Nothing,
		"require":          Nothing,
		"storage-limit":    Nothing,
		"free-space":       Nothing,
		"connection-limit": Nothing,
		"allow":            listed("allow", Words(safety.KnownEffects()...)),
		"axis":             listed("axis", Words("clients", "data", "keys", "kubernetes")),
		"raise":            Nothing,
		WorkloadFlag:       OrFiles(ShippedWorkloads, Files("yaml", "yml")),
		"accept":           listed("accept", Words("durability", "held-by", "reads", "transport")),
		"kube-context":     Nothing,
		"kube-namespace":   Nothing,
		"kube-image":       Nothing,
		"kube-patience":    Nothing,
		"kube-patch":       Files("yaml", "yml", "json"),
	})
}

// OwnCompletions holds the completions of flags whose meaning depends on the command.
var OwnCompletions = map[string]Completion{
	"benchctl import --column":        Nothing,
	"benchctl import --set":           Nothing,
	"benchctl plot --output":          Files("svg", "png", "pdf"),
	"benchctl plot --format":          Words("svg", "png", "pdf"),
	"benchctl plot --server-metric":   Nothing,
	"benchctl report --output":        completeDirs,
	"benchctl report --format":        Words("text", "markdown"),
	"benchctl bisect --format":        Words("text", "markdown", "json"),
	"benchctl bisect --metric":        Words(metricNames()...),
	"benchctl bisect --repo":          completeDirs,
	"benchctl bisect --binaries":      Files(),
	"benchctl bisect --good":          Nothing,
	"benchctl bisect --bad":           Nothing,
	"benchctl bisect --build":         Nothing,
	"benchctl bisect --binary":        Nothing,
	"benchctl compare --format":       Words("text", "markdown"),
	"benchctl history --format":       Words("text", "markdown"),
	"benchctl sql --format":           Words(terminal.RowFormats...),
	"benchctl export --format":        Words(ExportFormats()...),
	"benchctl export --of":            Words("summaries", "seconds", "samples", "server-phases", "server-seconds"),
	"benchctl export --output":        Files(),
	"benchctl import --format":        Words("benchfmt", "csv"),
	"benchctl import --published":     Words(published.Names()...),
	"benchctl workload list --format": Words("table", "markdown", "json"),
	"benchctl plugin check --format":  Words("table", "markdown", "json"),
	"benchctl man --output":           completeDirs,
	"benchctl profile --output":       completeDirs,
	"benchctl plugin check --case":    listed("case", Words(conformance.Cases()...)),
	"benchctl plugin check --output":  completeDirs,
	"benchctl plugin new --output":    completeDirs,
	"benchctl plugin new --source":    completeDirs,
	"benchctl plugin new --module":    Nothing,
}

func ExportFormats() []string {
	var names []string
	for _, f := range exchange.Formats {
		names = append(names, string(f.Name))
	}
	return names
}

var Themes = map[string]chart.Theme{"slide": chart.Slide, "page": chart.Page}

// Presets holds the themes that are designed for a particular medium, such as slides. A
// preset takes precedence over --theme.
var Presets = map[string]chart.Theme{"slide": chart.SlidePreset, "column": chart.ColumnPreset}

// WorkloadFlag is another way to write the argument WORKLOAD.
const WorkloadFlag = "workload"
