package page

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/compose"
	"github.com/benchctl/benchctl/internal/view/tables"
	"github.com/benchctl/benchctl/internal/workload"
)

// addExperimentNotes puts the leading notes below the title, and any others into a last section.
func (p *Page) addExperimentNotes(c *concluded.Comparison) {
	newest, _ := tables.NotedExperiments(c)
	p.notes = tables.NoteLines(c, newest)
	others := tables.Table{Columns: []tables.Column{{Name: "experiment", Right: true}, {Name: "note"}}}
	for _, id := range slices.Sorted(maps.Keys(c.ExperimentNotes)) {
		if !slices.Contains(newest, id) {
			others.Rows = append(others.Rows, []string{strconv.FormatInt(id, 10), c.ExperimentNotes[id]})
		}
	}
	if len(others.Rows) > 0 {
		p.Sections = append(p.Sections, Section{ID: "notes", Title: "Notes on other experiments", Tables: []tables.Named{{Table: others}}})
	}
}

// Review is the input of a design review page.
type Review struct {
	*concluded.Comparison
	Differences []*difference.Differences // already judged; at most one per workload
	Versus      string                    // the requested baseline
	Experiments []record.Experiment       // the experiments that the runs belong to
	Title       string                    // defaults to the names of the workloads and stores
	Archive     string
	Command     string // the command that generates the page
	Files       []File // files that the commands refer to
	// Draw renders a workload's charts, adding suffix to their file names.
	Draw func(w *concluded.Workload, suffix string) ([]Chart, error)
	// Changes holds the [OverTimeSections] of the comparison.
	Changes []Section
}

// New builds the page: first the conclusion, then the evidence, and last the commands to
// reproduce it.
func New(r Review) (page Page, err error) {
	r.Summarize(r.Differences, r.Experiments)
	r.Comparison = tables.WithOneVerdict(r.Comparison)
	d := compose.DivideWorkloads(r.Comparison)
	if len(d.Sized) > 0 {
		page, err = r.pageWithSizing(d.Sized, d.Unsized)
	} else {
		page, err = r.page()
	}
	r.addChanges(&page)
	if err == nil && r.Review != nil {
		r.addReview(&page)
	}
	page.addExperimentNotes(r.Comparison)
	return page, err
}

// page builds the page of workloads that are not about sizing.
func (r Review) page() (Page, error) {
	page := r.Heading()
	page.Sections = []Section{SummarySection(r.Comparison)}
	for i, w := range r.Workloads {
		if len(r.Workloads) > 1 {
			address := page.addLinked(Section{Title: w.Ref()}.withAnswer(r.Comparison, w, tables.TargetsInReview(r.Comparison)))
			page.Sections[0].Conclusion.Findings[i].Workload.Address = address
		}
		if err := r.results(&page, w); err != nil {
			return page, err
		}
	}
	page.addTargets(r.Comparison)
	rule := "The guarantees of each setup. " +
		"Neither of two setups is called better if they differ in a guarantee that the workload uses, or if only one of them is called in-process or uses TLS."
	page.add(Section{Title: "Guarantees", Text: []string{rule},
		Groups: []tables.Group{{Notes: slices.Concat(r.Guarantees, r.Verified)}}})
	page.add(Section{Title: "Limits and warnings", Groups: r.limits()})
	page.add(r.failures())
	page.add(Section{Title: "Method", Groups: []tables.Group{{Notes: r.method()}}})
	page.add(r.environmentSection())
	page.add(r.reproduceSection())
	if r.Verdict != nil {
		page.Sections = slices.Insert(page.Sections, 0, VerdictSection(r.Verdict))
	}
	return page, nil
}

func (r Review) environmentSection() Section {
	stores := setupsTable(r.Names(), r.Setups)
	return Section{Title: "Environment", Tables: []tables.Named{{Name: "Stores", Table: stores}}, Groups: []tables.Group{{Name: "Machines", Notes: r.Machines}}}
}

func (r Review) title() string {
	if r.Title != "" {
		return r.Title
	}
	var names []string
	for _, w := range r.Workloads {
		names = append(names, w.Name)
	}
	names = slices.Compact(names)
	if len(names) > 2 {
		return fmt.Sprintf("%s in %s", strings.Join(r.Names().Each(r.Stores()), ", "), format.Count(len(r.Workloads), "workload"))
	}
	if len(r.Workloads) == 1 && isMix(r.Workloads[0]) && r.Workloads[0].SoleOperation() != "" {
		return fmt.Sprintf("%s: %s", strings.Join(r.Names().Each(r.Stores()), ", "), onlyOperation(r.Workloads[0].SoleOperation()))
	}
	return fmt.Sprintf("%s: %s", strings.Join(names, ", "), strings.Join(r.Names().Each(r.Stores()), ", "))
}

// isMix reports whether a parameter of the workload sets the fraction of an operation, so that its name
// may suggest operations that were not measured.
func isMix(w *concluded.Workload) bool {
	for _, p := range w.Params {
		if p.Unit == workload.UnitPercent || p.Unit == workload.UnitWeight {
			return true
		}
	}
	return false
}

func (r Review) lead() string {
	chosen := ""
	if r.Selection != "" {
		chosen = ", selected by " + r.Selection
	}
	lead := fmt.Sprintf("%s of %s, %s, from %s%s.", format.Count(r.Compared, "complete run"), r.Refs(), days(r.Comparison), filepath.Base(r.Archive), chosen)
	return strings.Join(slices.Concat([]string{lead}, finding.OmittedSearches(r.OmittedSearches)), " ")
}

// FileSuffix returns the suffix that makes a workload's chart file names unique in a comparison.
// It is empty if there is only one workload.
func FileSuffix(c *concluded.Comparison, w *concluded.Workload) string {
	if len(c.Workloads) == 1 {
		return ""
	}
	return "-" + w.FileName()
}

// results adds the sections that support a workload's conclusion. The conclusion must be
// the last section of the page so far.
func (r Review) results(page *Page, w *concluded.Workload) error {
	figures, err := r.Draw(w, FileSuffix(r.Comparison, w))
	if err != nil {
		return err
	}
	take := func(wanted func(Chart) bool) *Chart {
		i := slices.IndexFunc(figures, wanted)
		if i < 0 {
			return nil
		}
		taken := figures[i]
		figures = slices.Delete(figures, i, i+1)
		return &taken
	}
	var verdicts []*Chart
	isVerdict := func(f Chart) bool { return f.Kind == "verdict" }
	for slices.ContainsFunc(figures, isVerdict) {
		verdicts = append(verdicts, take(isVerdict))
	}
	page.Sections[len(page.Sections)-1].Figure = take(func(f Chart) bool { return f.Missing == "" })
	g := compose.DetailedGrid(compose.Subject{Workload: w})
	results := tableSection(tableTitle(w), g.ResultsTable())
	results.Under = len(r.Workloads) > 1
	if w.Question != "" {
		results.Text = slices.Insert(results.Text, 0, fmt.Sprintf("%s: %s.", w.Ref(), strings.TrimSuffix(w.Question, ".")))
	}
	page.add(results)
	if len(w.Faults) > 0 {
		page.add(tableSection("Faults", g.Named(g.FaultMetrics())))
	}
	ofLatency := func(f Chart) bool { return f.Kind == "latency" || f.Kind == "cdf" || f.Kind == "tradeoff" }
	ofUsage := func(f Chart) bool { return f.Kind == "cost" }
	page.addFigures(figures, func(f Chart) bool { return !ofLatency(f) && !ofUsage(f) })
	several := len(r.Workloads) > 1 // each workload is then a section, and these are its subsections
	percentiles := g.Named(g.Only(workload.FigureP50, workload.FigureP90, workload.FigureP99, workload.FigureP999, workload.FigureMax))
	page.addMetrics(Section{Title: "Latency", Under: several}, figures, ofLatency, percentiles,
		"The percentiles of the latency of each run's successful operations.")
	usage := g.Named(g.Only("cpu", metric.Memory, "written", metric.NodeCPU))
	page.addMetrics(Section{Title: "Resource usage", Under: several}, figures, ofUsage, usage,
		"Resource usage of the servers over the whole seconds of the phase: "+
			"CPU time and bytes written to storage per completed operation, and the sum of each server's peak memory.")
	if d := r.differences(w); d != nil && len(d.Tables) > 0 {
		s := statistics(w, d)
		s.Under = several
		if len(verdicts) > 0 {
			s.Figure, verdicts = verdicts[0], verdicts[1:]
			s.Figure.Values = nil // the section's tables show the values
		}
		page.add(s)
		for _, f := range verdicts {
			page.add(Section{Title: f.Title, Under: true, Figure: f})
		}
		page.addExplanations(d)
	}
	return nil
}

// addFigures adds a subsection for each wanted figure.
func (p *Page) addFigures(figures []Chart, wanted func(Chart) bool) {
	for i, f := range figures {
		switch {
		case !wanted(f):
		case f.Missing != "":
			p.add(Section{Title: f.Title, Under: true, Text: []string{tables.Sentence(f.Missing) + "."}})
		default:
			p.add(Section{Title: f.Title, Under: true, Figure: &figures[i]})
		}
	}
}

// addMetrics adds the section on a group of metrics, with the wanted figures and then the table.
func (p *Page) addMetrics(s Section, figures []Chart, wanted func(Chart) bool, t tables.Named, legend string) {
	t.Name = legend + " " + t.Name
	numbers := tableSection(s.Title+" in numbers", t)
	if !slices.ContainsFunc(figures, wanted) {
		if len(t.Rows) == 0 {
			return
		}
		s.Text = numbers.Text
		s.Tables = numbers.Tables
		s.Collapsed = numbers.Collapsed
		p.add(s)
		return
	}
	p.add(s)
	p.addFigures(figures, wanted)
	if len(t.Rows) > 0 {
		p.add(numbers)
	}
}

// differences returns the differences of a workload, or nil.
func (r Review) differences(w *concluded.Workload) *difference.Differences {
	if i := slices.IndexFunc(r.Differences, func(d *difference.Differences) bool { return d.Workload == w.Workload }); i >= 0 {
		return r.Differences[i]
	}
	return nil
}

// tableTitle returns the section title for a workload's result table.
func tableTitle(w *concluded.Workload) string {
	if slices.Equal(w.Answers.Figures, []workload.MetricName{workload.FigurePerThread}) {
		return "Throughput"
	}
	return "Results"
}

// days formats the range of dates on which the runs started.
func days(c *concluded.Comparison) string {
	when := format.LocalTime(c.From).Format(time.DateOnly)
	if until := format.LocalTime(c.Until).Format(time.DateOnly); until != when {
		when += " to " + until
	}
	return when
}

// setupsTable lists the stores' versions with their options.
func setupsTable(names storename.Names, setups []comparison.Setup) tables.Table {
	t := tables.Table{Columns: []tables.Column{
		{Name: "store"},
		{Name: "version"},
		{Name: "nodes", Right: true},
		{Name: "runs", Right: true},
		{Name: "options"},
	}}
	for _, s := range setups {
		selector := format.If(storename.Driver(s.Store) != s.Store, " (store:"+s.Store+")") // its name may not reveal it
		t.Rows = append(t.Rows, []string{
			names.Name(s.Store) + selector,
			storename.Version(s.Store, s.Version),
			format.Integer(s.Nodes),
			format.Integer(s.Runs),
			format.Pairs(s.Options),
		})
	}
	return t
}

// tableSection returns a subsection with one table, which is hidden if it is long.
func tableSection(title string, t tables.Named) Section {
	const maxRows = 12
	s := Section{Title: title, Under: true, Text: []string{compose.Paragraph(t.Name)}, Tables: []tables.Named{{Table: t.Table}}}
	s.Collapsed = format.If(len(t.Rows) > maxRows, "Show "+format.Count(len(t.Rows), "row"))
	return s
}

// addExplanations adds the section of a workload's explanations. If nothing could be
// compared, it adds the reason to the page's last section instead.
func (p *Page) addExplanations(d *difference.Differences) {
	if !slices.ContainsFunc(d.Explanations, func(e difference.Explanation) bool { return e.Compared > 0 }) {
		last := &p.Sections[len(p.Sections)-1]
		for _, e := range d.Explanations {
			if line := tables.ExplanationTitle + ": " + e.Note + "."; !slices.Contains(last.Text, line) {
				last.Text = append(last.Text, line)
			}
		}
		return
	}
	s := Section{Title: tables.ExplanationTitle, Under: true, Text: []string{
		"The server metrics and functions that changed most from the baseline, as medians over the repeats. They are " + tables.NotProof + " of a cause."}}
	for i, explanation := range d.Explanations {
		g := tables.Group{Name: d.Label(i+1) + " against " + d.Label(0)}
		for _, e := range explanation.Evidence {
			g.Notes = append(g.Notes, e.String())
		}
		if explanation.Note != "" {
			g.Notes = append(g.Notes, explanation.Note)
		}
		s.Groups = append(s.Groups, g)
	}
	p.add(s)
}

// addTargets adds the results of absolute targets to a page, if there are any.
func (p *Page) addTargets(c *concluded.Comparison) {
	if len(c.Targets) == 0 {
		return
	}
	t, reasons := tables.Targets(c.Targets)
	text := tables.Sentence(tables.TargetsCaption) + ". A target passes only if every run meets it."
	s := Section{Title: "Targets", Text: []string{text}, Tables: []tables.Named{{Table: t, Folds: true}}}
	if c.Review != nil {
		s.Title += " in " + c.Refs()
	}
	if len(reasons) > 0 {
		s.Groups = []tables.Group{{Notes: reasons}}
	}
	p.add(s)
}

// onlyOperation describes a load that consists of one operation, as in "only writes (set)".
func onlyOperation(operation string) string {
	op, err := sample.ParseOp(operation)
	if err == nil && op.Writes() && !op.Reads() && !op.Recipe() {
		return "only writes (" + operation + ")"
	}
	return "only " + operation + " operations"
}
