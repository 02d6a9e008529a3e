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

func (s *chartStyle) flags(flags *pflag.FlagSet) {
	present.PresetFlag(flags, &s.preset)
	flags.StringVar(&s.theme, "theme", "slide", "chart `THEME` if there is no --preset: slide or page")
	flags.BoolVar(&s.dark, "dark", false, "use a dark background")
	flags.StringVar(&s.size, "size", "", "chart size in points, as `WIDTHxHEIGHT`, such as 1280x720; a PNG has two pixels per point")
	flags.StringVar(&s.title, "title", "", "replace the chart's `TITLE`")
	flags.BoolVar(&s.xLog, "x-log", false, "use a logarithmic x axis (=false forces a linear one)")
	flags.BoolVar(&s.yLog, "y-log", false, "use logarithmic y axes (=false forces linear ones)")
	flags.StringVar(&s.yRange, "y-range", "", "limit the y axis to `FROM..TO`, such as 0..5000, or 1ms..1s for latencies")
}

// The limits of a chart's width and height, in points.
var (
	minSize = 240
	maxSize = limits.ChartSize.Int()
)

// chartTheme returns the theme that the flags select.
func (s *chartStyle) chartTheme() (chart.Theme, error) {
	theme, ok := present.Themes[s.theme]
	if !ok {
		return theme, cmdenv.Usagef("invalid --theme %q: want slide or page", s.theme)
	}
	theme, err := present.WithPreset(theme, s.preset)
	if err != nil {
		return theme, err
	}
	if s.dark {
		theme = theme.Dark()
	}
	if s.size == "" {
		return theme, nil
	}
	width, height, _ := strings.Cut(s.size, "x")
	w, errW := strconv.Atoi(width)
	h, errH := strconv.Atoi(height)
	if errW != nil || errH != nil || min(w, h) < minSize || max(w, h) > maxSize {
		return theme, cmdenv.Usagef("--size %q: write WIDTHxHEIGHT in points, such as 1280x720, each from %d to %d", s.size, minSize, maxSize)
	}
	return theme.Sized(float64(w), float64(h)), nil
}

// apply sets a figure's title and axes from the flags.
func (s *chartStyle) apply(figure *chart.Figure, given func(flag string) bool) error {
	if s.title != "" {
		figure.Title = s.title
	}
	if words := figure.Provenance.Words; words != nil && s.title != "" {
		words.Title = slide.Plain(s.title)
	}
	axes := chart.Axes{Y: s.yRange}
	if given("x-log") {
		axes.XLog = &s.xLog
	}
	if given("y-log") {
		axes.YLog = &s.yLog
	}
	if err := figure.SetAxes(axes); err != nil {
		return &cmdenv.UsageError{Err: err}
	}
	return nil
}

// given returns the flags that were set, for recording in the chart file.
func (s *chartStyle) given(given func(flag string) bool) map[string]string {
	values := map[string]string{
		"preset": s.preset, "theme": s.theme, "dark": strconv.FormatBool(s.dark), "size": s.size, "title": s.title,
		"x-log": strconv.FormatBool(s.xLog), "y-log": strconv.FormatBool(s.yLog), "y-range": s.yRange,
	}
	for _, name := range lookFlags {
		if !given(name) {
			delete(values, name)
		}
	}
	return values
}
