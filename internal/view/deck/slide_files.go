package deck

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/analysis/sizing"
	"github.com/benchctl/benchctl/internal/archive"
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

// namedFile is a file's content with all of its names.
type namedFile struct {
	names   []string
	content []byte
}

// SlideFiles returns the files of the slides that [Page] drew or omitted, and the deck.
func (d *Drawing) SlideFiles() (files []SlideFile) {
	for _, file := range d.files {
		for _, name := range file.names {
			files = append(files, SlideFile{Name: name, Content: file.content})
		}
	}
	return files
}

// omit records that some slides do not apply, so that their outdated files can be removed.
func (d *Drawing) omit(stems ...string) {
	for _, stem := range stems {
		d.files = append(d.files, &namedFile{names: []string{stem + ".png", stem + ".svg"}})
	}
}

// renderLater renders a file in the background, because a PNG takes longer than all the slide's SVGs. The
// caller must end with [Drawing.finish].
func (d *Drawing) renderLater(names []string, render func(io.Writer) error) {
	const mostAtOnce = 6 // bounds the memory
	if d.onlyDeck {
		return
	}
	file := &namedFile{names: names}
	d.files = append(d.files, file)
	if d.background == nil {
		d.background = &errgroup.Group{}
		d.background.SetLimit(mostAtOnce)
	}
	d.background.Go(func() error {
		var content bytes.Buffer
		err := render(&content)
		file.content = content.Bytes()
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

// omitOthers records that the slides with plain names do not apply, unless they were drawn.
func (d *Drawing) omitOthers() {
	slides, _ := sizingSlides()
	for _, slide := range slices.Concat(slides, plot.Slides(), []plot.Slide{{Topic: "stability"}, {Topic: "settings"}}) {
		stem := "slides/" + slide.Topic
		if !slices.ContainsFunc(d.files, func(f *namedFile) bool { return slices.Contains(f.names, stem+".png") }) {
			d.omit(stem)
		}
	}
}

// deckOf returns the slides that a page shows before its appendix.
func (d *Drawing) deckOf(page page.Page) (deck []chart.Figure) {
	sections := page.Sections
	if d.review != nil {
		sections = page.Opening()
	}
	for _, section := range sections {
		for i := 0; section.Conclusion != nil && i < len(section.Conclusion.Slides); i++ {
			deck = append(deck, d.drawn[section.Conclusion.Slides[i].PNG])
		}
	}
	return deck
}

// addDeck adds one PDF with a page's slides.
func (d *Drawing) addDeck(page *page.Page) {
	const name = "slides.pdf"
	deck := d.deckOf(*page)
	if deck == nil {
		d.files = append(d.files, &namedFile{names: []string{name}})
		return
	}
	page.Deck = name
	title := page.Title
	d.renderLater([]string{name}, func(w io.Writer) error { return chart.RenderDeck(w, title, deck) })
}

// sizingSlides returns the slides of a sizing, with their numbers in the file names of the report's own directory.
func sizingSlides() (slides []plot.Slide, numbers map[string]int) {
	numbers = map[string]int{}
	for i, chosen := range plot.OfSizing() {
		chosen.Options.Brief = chosen.Name == "failover" // the other two are their own slides
		slides = append(slides, plot.Slide{Topic: chosen.Name, Chosen: chosen})
		numbers[chosen.Name] = i + 1
	}
	return slides, numbers
}

// drawSlides draws the slides of a workload, and returns those that apply, or else the [resultsSlide].
// Each has a file for every suffix. `distrust` precedes their warnings.
func (d *Drawing) drawSlides(ctx context.Context, l *conclusion.Workload, distrust []string, suffixes ...string) (links []page.Slide, _ error) {
	if !d.WithSlides {
		return nil, nil
	}
	slides, numbers := sizingSlides()
	if !l.AboutSizing() {
		slides = plot.SlidesOf(l)
	}
	var omitted []string
	for i, slide := range append(slides, resultsSlide()) {
		if i == len(slides) && (len(links) > 0 || l.AboutSizing()) {
			break
		}
		var stems []string
		for _, suffix := range suffixes {
			stems = append(stems, "slides/"+slide.Topic+suffix)
		}
		last := suffixes[len(suffixes)-1]
		if numbers[slide.Topic] > 0 {
			stems = append(stems[:1], fmt.Sprintf("slide-%d-%s%s", numbers[slide.Topic], slide.Topic, last))
		}
		pages, err := d.drawSlide(ctx, l, slide, distrust, stems)
		switch {
		case isOmitted(err):
			omitted = append(omitted, stems...)
		case err != nil:
			return nil, err
		case numbers[slide.Topic] > 0 && !slide.Options.Brief: // this slide is the kind's only chart
			d.files = append(d.files, &namedFile{names: []string{slide.Topic + last + ".svg"}, content: pages[0].Figure.SVG})
		}
		if err == nil {
			omitted = slices.DeleteFunc(omitted, func(stem string) bool { return slices.Contains(stems, stem) })
		}
		links = append(links, pages...)
	}
	d.omit(omitted...)
	return links, nil
}

func (d *Drawing) drawSlide(ctx context.Context, l *conclusion.Workload, slide plot.Slide, distrust, stems []string) ([]page.Slide, error) {
	figure, err := makeSlide(ctx, d.From, l, slide)
	if err != nil {
		return nil, err
	}
	if d.compared != nil && !l.AboutSizing() {
		plot.LeftOutNote(&figure, d.compared.Comparison)
	}
	figure.Warnings = slices.Concat(distrust, figure.Warnings)
	return d.publish(d.stampSlide(figure), slide.Topic, stems...)
}

func makeSlide(ctx context.Context, from sizing.Detailed, l *conclusion.Workload, slide plot.Slide) (chart.Figure, error) {
	if slide.Fits(l) != nil {
		return chart.Figure{}, plot.ErrBrief
	}
	err := slide.Read(ctx, from, l)
	if err != nil {
		return chart.Figure{}, err
	}
	return slide.Make(l, slide.Options)
}

// isOmitted reports whether an error means that a slide does not apply to the runs.
func isOmitted(err error) bool {
	return errors.Is(err, plot.ErrBrief) || errors.Is(err, chart.ErrEmpty) || errors.Is(err, archive.ErrPruned)
}

// publish adds the files of each page of a slide, and returns links to those with the first stem.
func (d *Drawing) publish(figure chart.Figure, topic string, stems ...string) (links []page.Slide, _ error) {
	for _, p := range figure.Pictures() {
		var svgs, pngs []string
		for _, stem := range stems {
			svgs = append(svgs, p.FileName(stem+".svg"))
			pngs = append(pngs, p.FileName(stem+".png"))
		}
		shown, err := d.withFile(p, chart.SlidePreset)
		if err != nil {
			return nil, err
		}
		link := page.Slide{Topic: topic, PNG: pngs[0], SVG: svgs[0]}
		if p.Table == nil {
			link.Figure = &shown
		}
		if p.Table == nil && !d.onlyDeck {
			shown.Light, shown.Dark, err = inPage(p, chart.SlidePreset)
		}
		if err != nil {
			return nil, err
		}
		d.files = append(d.files, &namedFile{names: svgs, content: shown.SVG})
		d.renderLater(pngs, func(w io.Writer) error { return p.Render(w, chart.PNG, chart.SlidePreset) })
		if d.drawn == nil {
			d.drawn = map[string]chart.Figure{}
		}
		d.drawn[link.PNG] = p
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
	shown.Light, shown.Dark, err = inPage(figure, theme)
	return shown, err
}
