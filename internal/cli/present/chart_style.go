package present

import (
	"cmp"
	"context"
	"fmt"
	"os"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/app/plotting"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/cli/buildinfo"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// Themes holds the values of --theme.
var Themes = map[string]chart.Theme{"slide": chart.Slide, "page": chart.Page}

// Presets holds the themes that are designed for a particular medium, such as slides. A
// preset takes precedence over --theme.
var Presets = map[string]chart.Theme{"slide": chart.SlidePreset, "column": chart.ColumnPreset}

// JudgedWorkload returns the only workload of a comparison, with the verdict of its gate.
func JudgedWorkload(ctx context.Context, from *archive.Archive, c *concluded.Comparison) (*concluded.Workload, error) {
	w, err := plotting.OnlyWorkload(c)
	if err != nil {
		return nil, err
	}
	return w, cmdenv.AsRequireError(results.JudgeGates(ctx, from, c))
}

// PresetFlag adds the flag that selects a preset.
func PresetFlag(flags *pflag.FlagSet, preset *string) {
	flags.StringVar(preset, "preset", "", "size the chart and its text for `USE`: slide (16:9, 1280x720) or column (85 mm or wider)")
}

// WithPreset returns the named preset, or the theme if the name is empty.
func WithPreset(theme chart.Theme, name string) (chart.Theme, error) {
	if name == "" {
		return theme, nil
	}
	preset, ok := Presets[name]
	if !ok {
		return theme, cmdenv.Usagef("invalid --preset %q: want slide or column", name)
	}
	return preset, nil
}

// program returns the name and version that are recorded in generated files.
func program() string {
	return "benchctl " + cmdenv.BuildVersion() + ", commit " + cmp.Or(buildinfo.Read().Commit, "unknown")
}

// AddProvenance adds the program version, the selection and the appearance flags to a figure's
// provenance.
func AddProvenance(figure *chart.Figure, selected string, look map[string]string) {
	if expression, err := selection.Parse(selected); err == nil {
		selected = expression.String() // without the secrets in labels
	}
	p := &figure.Provenance
	p.Program, p.Selection = program(), selected
	for name, value := range look {
		if p.Options == nil {
			p.Options = map[string]string{}
		}
		p.Options[name] = value
	}
}

// ReadChart reads the provenance recorded in a chart file.
func ReadChart(path string) (chart.Provenance, error) {
	file, err := os.Open(path)
	if err != nil {
		return chart.Provenance{}, fmt.Errorf("read the chart: %w", err)
	}
	defer file.Close()
	p, err := chart.ReadProvenance(file)
	if err != nil {
		return p, fmt.Errorf("%s: %w", path, err)
	}
	return p, nil
}
