package page

import (
	"slices"

	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/view/document"
	"github.com/benchctl/benchctl/internal/view/tables"
)

// Slide is a slide that a page shows below its conclusion.
type Slide struct {
	Topic    string
	Workload string  // the hash of the workload that it shows, if any
	PNG, SVG string  // its files, relative to the page
	Figure   *Figure // if it is nil, the page only links to the files
}

func (r Review) slidesSection() Section {
	return Section{ID: "slides", Title: "Slides", Conclusion: &Conclusion{Slides: r.Slides}, opens: true}
}

// addSlides puts the slides into the conclusion about the only workload, or else after the opening sections.
func (r Review) addSlides(page *Page) {
	opening := page.Opening()
	switch {
	case len(r.Slides) == 0 || len(opening) == 0:
	case len(r.Workloads) == 1 && opening[len(opening)-1].Conclusion != nil:
		opening[len(opening)-1].Conclusion.Slides = r.Slides
	default:
		for i := range opening {
			opening[i].opens = true
		}
		page.Sections = slices.Insert(page.Sections, len(opening), r.slidesSection())
	}
}

func slidesDocument(slides []Slide) (doc document.Document) {
	for _, s := range slides {
		if s.Figure != nil {
			doc.Add(document.Image{Alt: s.Figure.Title, File: s.SVG})
		}
	}
	return doc
}

// coveredBySlides lists the kinds of chart that give the details of a slide's subject. Other kinds, such as
// a timeline or a parameter sweep, answer questions that no slide does.
var coveredBySlides = []string{
	"answers", "boxplot", "cdf", "cost", "grid", "latency", "replication", "stability", "threads", "throughput", "tradeoff", "verdict",
}

// splitFolded separates the charts that stay in view from those that the slides make secondary.
func splitFolded(figures []Figure, l *conclusion.Workload, slides []Slide) (shown, folded []Figure) {
	slides = slices.DeleteFunc(slices.Clone(slides), func(s Slide) bool { return s.Workload != l.SHA256 })
	showsSlides := slices.ContainsFunc(slides, func(s Slide) bool { return s.Figure != nil })
	covered := slices.Clone(coveredBySlides)
	for _, s := range slides {
		covered = append(covered, s.Topic)
		for _, f := range figures {
			if s.Figure != nil && s.Figure.Title == f.Title { // the slide is this chart's brief form
				covered = append(covered, f.Kind)
			}
		}
	}
	if slices.ContainsFunc(figures, func(f Figure) bool { return f.Kind == "threads" }) {
		covered = append(covered, "sweep") // beside that chart, a sweep is over the threads too
	}
	for _, f := range figures {
		if showsSlides && f.Missing == "" && slices.Contains(covered, f.Kind) {
			folded = append(folded, f)
		} else {
			shown = append(shown, f)
		}
	}
	return shown, folded
}

// addFolded adds a section that shows only the titles of some charts, until the reader opens one.
func (p *Page) addFolded(figures []Figure, under bool) {
	if len(figures) == 0 {
		return
	}
	p.add(Section{Title: "More charts", Under: under})
	for i, f := range figures {
		// Charts of different kinds can state the same finding.
		p.add(Section{Title: tables.Sentence(f.Kind) + " chart: " + f.Title, Under: true, Figure: &figures[i], folded: true})
	}
}
