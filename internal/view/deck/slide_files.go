package deck

import (
	"bytes"
	"cmp"
	"errors"
	"io"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// File is a file of a report.
type File struct {
	Name    string // a path with slashes, relative to the page
	Content []byte // nil if the slide does not apply to the runs
}

// Write writes the file's content.
func (f File) Write(w io.Writer) error {
	_, err := w.Write(f.Content)
	return err
}

// Files returns the charts, the slides and the deck that were drawn or omitted, and the text of a draft.
func (d *Drawing) Files() (files []File) {
	for _, file := range d.files {
		files = append(files, *file)
	}
	return files
}

// renderLater renders a file in the background, because a PNG takes longer than all the slide's SVGs. The
// caller must end with [Drawing.finish].
func (d *Drawing) renderLater(name string, render func(io.Writer) error) {
	const maxAtOnce = 6 // bounds the memory
	file := &File{Name: name}
	d.files = append(d.files, file)
	if d.background == nil {
		d.background = &errgroup.Group{}
		d.background.SetLimit(min(maxAtOnce, runtime.GOMAXPROCS(0)))
	}
	d.background.Go(func() error {
		var content bytes.Buffer
		err := render(&content)
		file.Content = content.Bytes()
		return err
	})
}

// finish waits for the files, and returns their error unless there is another.
func (d *Drawing) finish(err error) error {
	if d.background == nil {
		return err
	}
	return cmp.Or(err, d.background.Wait())
}

// FixedSlideNames returns the names of the slides that are not named after a workload.
func FixedSlideNames() []string {
	names := []string{decisionName, featuresName, methodName, "stability", "settings"}
	for _, slide := range slices.Concat(sizingSlides(), plot.Slides()) {
		names = append(names, slide.Topic)
	}
	for n := range maxOverTime {
		names = append(names, nameOverTime(n))
	}
	return names
}

// omitOthers records that the slides with fixed names do not apply, unless they were drawn.
func (d *Drawing) omitOthers() {
	for _, name := range FixedSlideNames() {
		stem := "slides/" + name
		if !slices.ContainsFunc(d.files, func(f *File) bool { return f.Name == stem+".png" }) {
			d.files = append(d.files, &File{Name: stem + ".png"}, &File{Name: stem + ".svg"})
		}
	}
}

// publish adds the files of each page of a slide, and returns links to them.
func (d *Drawing) publish(name string, pages []chart.Figure) (links []page.Slide, _ error) {
	if d.Inline {
		return nil, nil
	}
	for i, f := range pages {
		var svg bytes.Buffer
		err := f.Render(&svg, chart.SVG, chart.SlidePreset)
		if err != nil {
			return nil, err
		}
		part := chart.Figure{Provenance: chart.Provenance{Picture: i + 1}}
		link := page.Slide{Name: name, PNG: part.FileName("slides/" + name + ".png"), SVG: part.FileName("slides/" + name + ".svg")}
		d.files = append(d.files, &File{Name: link.SVG, Content: svg.Bytes()})
		d.renderLater(link.PNG, func(w io.Writer) error { return f.Render(w, chart.PNG, chart.SlidePreset) })
		links = append(links, link)
	}
	return links, nil
}

// AddChart adds the file of a chart without its words. A PNG that cannot hold all its parts is omitted.
func (d *Drawing) AddChart(name string, f chart.Figure, format chart.Format) {
	f.Provenance = f.Provenance.WithoutPage()
	d.renderLater(name, func(w io.Writer) error {
		err := f.WithWords(chart.Words{}).Render(w, format, chart.Slide)
		if format == chart.PNG && errors.Is(err, chart.ErrSmall) {
			return nil
		}
		return err
	})
}

// MissingGlyphs returns the characters of the slides that no font has.
func (d *Drawing) MissingGlyphs() string {
	var missing []rune
	for _, f := range d.deck {
		missing = append(missing, []rune(f.MissingGlyphs())...)
	}
	return string(slices.Compact(slices.Sorted(slices.Values(missing))))
}

// stampSlide is like [Drawing.stamp] for the slide preset.
func (d *Drawing) stampSlide(figure chart.Figure) chart.Figure {
	d.stamp(&figure)
	return withSlidePreset(figure)
}

func withSlidePreset(figure chart.Figure) chart.Figure {
	if figure.Provenance.Options == nil {
		figure.Provenance.Options = map[string]string{}
	}
	figure.Provenance.Options["preset"] = "slide"
	return figure
}

// drawWhole renders a chart. The page shows it with all its text, as an audience would see it.
func (d *Drawing) drawWhole(figure chart.Figure, theme chart.Theme) (page.Chart, error) {
	shown := d.describe(figure)
	var err error
	if !d.Inline {
		var svg bytes.Buffer
		err = growToFit(theme, func(t chart.Theme) error { return figure.Render(&svg, chart.SVG, t) })
		shown.SVG = svg.Bytes()
	}
	if err != nil {
		return shown, err
	}
	shown.Light, shown.Dark, err = InPage(figure, theme)
	return shown, err
}
