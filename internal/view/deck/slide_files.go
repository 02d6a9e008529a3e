package deck

import (
	"bytes"
	"cmp"
	"io"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/plot"
)

// SlideFile is a slide in one format.
type SlideFile struct {
	Name    string // a path with slashes, relative to the page
	Content []byte // nil if the slide does not apply to the runs
}

// Write writes the file's content.
func (f SlideFile) Write(w io.Writer) error {
	_, err := w.Write(f.Content)
	return err
}

// SlideFiles returns the files of the slides that [Page] drew or omitted, and the deck.
func (d *Drawing) SlideFiles() (files []SlideFile) {
	for _, file := range d.files {
		files = append(files, *file)
	}
	return files
}

// renderLater renders a file in the background, because a PNG takes longer than all the slide's SVGs. The
// caller must end with [Drawing.finish].
func (d *Drawing) renderLater(name string, render func(io.Writer) error) {
	const mostAtOnce = 6 // bounds the memory
	file := &SlideFile{Name: name}
	d.files = append(d.files, file)
	if d.background == nil {
		d.background = &errgroup.Group{}
		d.background.SetLimit(min(mostAtOnce, runtime.GOMAXPROCS(0)))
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
	for n := range mostOverTime {
		names = append(names, nameOverTime(n))
	}
	return names
}

// omitOthers records that the slides with fixed names do not apply, unless they were drawn.
func (d *Drawing) omitOthers() {
	for _, name := range FixedSlideNames() {
		stem := "slides/" + name
		if !slices.ContainsFunc(d.files, func(f *SlideFile) bool { return f.Name == stem+".png" }) {
			d.files = append(d.files, &SlideFile{Name: stem + ".png"}, &SlideFile{Name: stem + ".svg"})
		}
	}
}

// addDeck adds one PDF with a page's slides.
func (d *Drawing) addDeck(page *page.Page) {
	const name = "slides.pdf"
	if d.deck == nil {
		d.files = append(d.files, &SlideFile{Name: name})
		return
	}
	page.Deck = name
	title := page.Title
	d.renderLater(name, func(w io.Writer) error { return chart.RenderDeck(w, title, d.deck) })
}

// publish adds the files of each page of a slide, and returns links to them.
func (d *Drawing) publish(s *deckSlide) (links []page.Slide, _ error) {
	if d.onlyDeck {
		return nil, nil
	}
	for _, p := range s.pages {
		shown, err := d.withFile(p, chart.SlidePreset)
		if err != nil {
			return nil, err
		}
		stem := "slides/" + s.name
		link := page.Slide{Topic: s.name, Workload: p.Provenance.SHA256, PNG: p.FileName(stem + ".png"), SVG: p.FileName(stem + ".svg")}
		if s.name != decisionName && s.name != featuresName { // the page has these tables itself
			link.Figure = &shown
			shown.Light, shown.Dark, err = InPage(p, chart.SlidePreset)
		}
		if err != nil {
			return nil, err
		}
		d.files = append(d.files, &SlideFile{Name: link.SVG, Content: shown.SVG})
		d.renderLater(link.PNG, func(w io.Writer) error { return p.Render(w, chart.PNG, chart.SlidePreset) })
		links = append(links, link)
	}
	return links, nil
}

// stampSlide is like [Drawing.stamp] for the slide preset.
func (d *Drawing) stampSlide(figure chart.Figure) chart.Figure {
	d.stamp(&figure)
	if figure.Provenance.Options == nil {
		figure.Provenance.Options = map[string]string{}
	}
	figure.Provenance.Options["preset"] = "slide"
	return figure
}

// drawWhole renders a chart. The page shows it with all its text, as an audience would see it.
func (d *Drawing) drawWhole(figure chart.Figure, theme chart.Theme) (page.Figure, error) {
	shown, err := d.withFile(figure, theme)
	if err != nil {
		return shown, err
	}
	shown.Light, shown.Dark, err = InPage(figure, theme)
	return shown, err
}
