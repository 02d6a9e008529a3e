package reportcmd

import (
	"strconv"
	"strings"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/present"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// chartStyle holds the flags that control a chart's appearance.
type chartStyle struct {
	preset, theme, size, title, yRange string
	dark, xLog, yLog                   bool
}

// lookFlags names the appearance flags, which are recorded in the chart file.
var lookFlags = []string{"preset", "theme", "dark", "size", "title", "x-log", "y-log", "y-range"}

func (l *chartStyle) flags(flags *pflag.FlagSet) {
	present.PresetFlag(flags, &l.preset)
	flags.StringVar(&l.theme, "theme", "slide", "chart `THEME` if there is no --preset: slide or page")
	flags.BoolVar(&l.dark, "dark", false, "use a dark background")
	flags.StringVar(&l.size, "size", "", "chart size in points, as `WIDTHxHEIGHT`, such as 1280x720; a PNG has two pixels per point")
	flags.StringVar(&l.title, "title", "", "replace the chart's `TITLE`")
	flags.BoolVar(&l.xLog, "x-log", false, "use a logarithmic x axis (=false forces a linear one)")
	flags.BoolVar(&l.yLog, "y-log", false, "use logarithmic y axes (=false forces linear ones)")
	flags.StringVar(&l.yRange, "y-range", "", "limit the y axis to `FROM..TO`, such as 0..5000, or 1ms..1s for latencies")
}

// The limits of a chart's width and height, in points.
var (
	minSize      = 240
	greatestSize = limits.ChartSize.Int()
)

// chartTheme returns the theme that the flags select.
func (l *chartStyle) chartTheme() (chart.Theme, error) {
	theme, ok := present.Themes[l.theme]
	if !ok {
		return theme, cmdenv.Usagef("invalid --theme %q: want slide or page", l.theme)
	}
	theme, err := present.WithPreset(theme, l.preset)
	if err != nil {
		return theme, err
	}
	if l.dark {
		theme = theme.Dark()
	}
	if l.size == "" {
		return theme, nil
	}
	width, height, _ := strings.Cut(l.size, "x")
	w, errW := strconv.Atoi(width)
	h, errH := strconv.Atoi(height)
	if errW != nil || errH != nil || min(w, h) < minSize || max(w, h) > greatestSize {
		return theme, cmdenv.Usagef("--size %q: write WIDTHxHEIGHT in points, such as 1280x720, each from %d to %d", l.size, minSize, greatestSize)
	}
	return theme.Sized(float64(w), float64(h)), nil
}

// apply sets a figure's title and axes from the flags.
func (l *chartStyle) apply(figure *chart.Figure, given func(flag string) bool) error {
	if l.title != "" {
		figure.Title = l.title
	}
	if words := figure.Provenance.Words; words != nil && l.title != "" {
		words.Title = slide.Plain(l.title)
	}
	axes := chart.Axes{Y: l.yRange}
	if given("x-log") {
		axes.XLog = &l.xLog
	}
	if given("y-log") {
		axes.YLog = &l.yLog
	}
	if err := figure.SetAxes(axes); err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	return nil
}

// given returns the flags that were set, for recording in the chart file.
func (l *chartStyle) given(given func(flag string) bool) map[string]string {
	values := map[string]string{
		"preset": l.preset, "theme": l.theme, "dark": strconv.FormatBool(l.dark), "size": l.size, "title": l.title,
		"x-log": strconv.FormatBool(l.xLog), "y-log": strconv.FormatBool(l.yLog), "y-range": l.yRange,
	}
	for _, name := range lookFlags {
		if !given(name) {
			delete(values, name)
		}
	}
	return values
}
