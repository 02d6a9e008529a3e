package review

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/chart"
	"github.com/benchctl/benchctl/core/comparison"
	"github.com/benchctl/benchctl/core/format"
	"github.com/benchctl/benchctl/internal/analysis/condition"
	"github.com/benchctl/benchctl/internal/analysis/finding"
	"github.com/benchctl/benchctl/internal/analysis/reviewed"
	"github.com/benchctl/benchctl/internal/values/phrase"
	"github.com/benchctl/benchctl/internal/values/storename"
	"github.com/benchctl/benchctl/internal/views/slide"
)

// This file builds the slides of a review's table.

// mostRows is the number of rows that an audience can take in.
const mostRows = 12

// decidingRows omits the details until the measured rows fit the first slide, and then the last topics.
func (c cautions) decidingRows(r *comparison.Review) (rows []comparison.ScorecardRow, omitted int) {
	rows = slices.DeleteFunc(reviewed.Rows(r), func(row comparison.ScorecardRow) bool { return row.Experiment == 0 })
	all := len(rows)
	for len(rows) > mostRows {
		finest := finestDetail(rows)
		last := rows[len(rows)-1]
		if finest == 0 && last.Topic == rows[0].Topic {
			return rows[:mostRows], all - mostRows
		}
		rows = slices.DeleteFunc(rows, func(row comparison.ScorecardRow) bool {
			return row.Detail == finest && (finest > 0 || row.Topic == last.Topic)
		})
	}
	for finestDetail(rows) > 0 && len(c.describedTable(r, rows).Pictures()) > 1 {
		finest := finestDetail(rows)
		rows = slices.DeleteFunc(rows, func(row comparison.ScorecardRow) bool { return row.Detail == finest })
	}
	return rows, all - len(rows)
}

func finestDetail(rows []comparison.ScorecardRow) (finest int) {
	for _, row := range rows {
		finest = max(finest, row.Detail)
	}
	return finest
}

func (c cautions) resultsFigure(r *comparison.Review) chart.Figure {
	rows, omitted := c.decidingRows(r)
	f := c.describedTable(r, rows)
	f.SlideFooter = append(f.SlideFooter, phrase.If(omitted > 0, "The report has "+format.Count(omitted, "more row")+"."))
	f.SlideFooter = slices.DeleteFunc(f.SlideFooter, func(text string) bool { return text == "" })
	return f
}

// describedTable returns the first slide with some rows.
func (c cautions) describedTable(r *comparison.Review, rows []comparison.ScorecardRow) chart.Figure {
	f := tableFigure(r, rows)
	f.Title = titleOfResults(r, f.Table[0][1:])
	if f.Title+"." == r.Finding && slices.ContainsFunc(rows, func(row comparison.ScorecardRow) bool { return row.Topic != r.Topic }) {
		f.Brief.Highlighted = r.Topic
	}
	f.Warnings = slices.Clone(r.Doubts)
	emulated := slices.ContainsFunc(r.Sources, func(s *comparison.ReviewSource) bool {
		return slices.ContainsFunc(s.Conditions, func(c comparison.ReviewCondition) bool { return c.Kind == "emulation" })
	})
	for _, source := range r.Sources {
		i := slices.IndexFunc(rows, func(row comparison.ScorecardRow) bool { return row.Experiment == source.Experiment })
		if i < 0 || source.Workload == nil {
			continue
		}
		for _, caution := range c[source.Experiment] {
			f.Warnings = append(f.Warnings, phrase.If(len(r.Sources) > 1, "under "+rows[i].Topic+", ")+caution)
		}
		load, method := describeSource(source, rows[i], emulated)
		if i == 0 {
			f.Subtitle = load
		} else {
			f.SlideFooter = append(f.SlideFooter, load)
		}
		f.SlideFooter = append(f.SlideFooter, method)
	}
	all := allRuns(r)
	_, stale := condition.ReadMode(all.Runs)
	f.SlideFooter = append(f.SlideFooter, stale)
	if len(all.Runs) > 0 {
		f.Conditions = condition.OfSlide(all)
	}
	f.Caption = r.Notes
	return f
}

// titleOfResults prefers the review's finding. That on one store's speed compares setups, which the table does not.
func titleOfResults(r *comparison.Review, columns []string) string {
	claim := strings.TrimSuffix(r.Finding, ".")
	if len(columns) > 1 {
		last := len(columns) - 1
		return slide.Title(claim, strings.Join(columns[:last], ", ")+" or "+columns[last]+"?", "How do the stores compare?")
	}
	judged := slices.ContainsFunc(r.Sources, func(s *comparison.ReviewSource) bool {
		return s.Sizing || s.Status != "" || len(s.Distrust) > 0
	})
	return slide.Title(slices.Insert(finding.AskOfOneStore(columns[0]), 0, phrase.If(judged, claim))...)
}

// describeSource returns a sentence on the load behind the rows that begin with `first`, and one on how often they were measured.
func describeSource(source *comparison.ReviewSource, first comparison.ScorecardRow, besideEmulation bool) (load, method string) {
	l := source.Workload.Basis()
	if source.Sizing {
		s := source.Workload.NewestSizing().Verdict.Sizing
		failures := finding.FailuresOf(s.FailoverExamples())
		repeats := failures.Repeats()
		load = first.Topic + " is " + phrase.JoinNames(finding.StateLoad(s.Writes, s.Reads), s.Emulated) + "."
		return load, phrase.If(repeats != "", finding.Capitalize(repeats)+failures.LibraryRate()+".")
	}
	subject := "Speed"
	setup := "with the workload " + l.Name
	claim, _ := finding.Of(source.Workload.Summarize()).Claim.(finding.Setups)
	if len(claim.All) > 0 {
		subject = first.Topic
		setup = phrase.JoinNames(claim.MainSetup().Size.String(), claim.MainSetup().Settings)
	}
	native := !slices.ContainsFunc(l.Runs, func(r *comparison.Run) bool { return r.Setup.Disk+r.Setup.Fsync+r.Setup.Distance != "" })
	hardware := cmp.Or(condition.Emulation(l), phrase.If(native && besideEmulation, ", and no emulation"))
	return subject + " is measured " + phrase.JoinNames(append([]string{setup}, condition.Shape(l)...)...) + hardware + ".", ""
}

// allRuns returns a workload that has only the runs of all sources, and their machines and options.
func allRuns(r *comparison.Review) *comparison.Workload {
	all := &comparison.Workload{}
	given := map[string][]string{}
	for _, source := range r.Sources {
		if source.Workload == nil {
			continue
		}
		runs := slices.Concat(all.Runs, source.Workload.Basis().Runs)
		*all = *source.Workload
		all.Runs = runs
		maps.Copy(given, all.Details.GivenOptions)
	}
	all.Details.GivenOptions = given
	return all
}

func featuresFigure(r *comparison.Review) chart.Figure {
	f := tableFigure(r, slices.DeleteFunc(reviewed.Rows(r), func(row comparison.ScorecardRow) bool { return row.Experiment != 0 }))
	f.Title = "What does each store offer?"
	f.Subtitle = "The drivers declare these features; they were not measured."
	if len(r.Columns) == 1 {
		f.Title = slide.Title("What does "+f.Table[0][1]+" offer?", "What does the store offer?")
		f.Subtitle = "Its driver declares these features; they were not measured."
	}
	var stores []string
	for _, c := range r.Columns {
		stores = append(stores, condition.WithVersion(columnName(r, c), storename.Version(c.Store, c.Version)))
	}
	f.Conditions = []string{"This applies to " + finding.List(stores) + "."}
	return f
}

// columnName names a store as the other slides do. It adds the version if the table has several of that driver.
func columnName(r *comparison.Review, c comparison.ScorecardColumn) string {
	name := storename.Label(c.Name)
	otherVersion := func(other comparison.ScorecardColumn) bool {
		return other.Version != c.Version && storename.Driver(other.Store) == storename.Driver(c.Store)
	}
	if !slices.ContainsFunc(r.Columns, otherVersion) {
		return name
	}
	version := storename.Version(c.Store, c.Version)
	byVersion := storename.Label(storename.Driver(c.Store)) + " " + version
	if condition.Names(allRuns(r).Runs)[c.Name] == byVersion {
		return byVersion
	}
	return name + " " + version
}

func tableFigure(r *comparison.Review, rows []comparison.ScorecardRow) chart.Figure {
	f := chart.Figure{Table: [][]string{{""}}, Brief: &chart.Brief{}}
	for _, c := range r.Columns {
		f.Table[0] = append(f.Table[0], columnName(r, c))
		f.Series = append(f.Series, chart.Series{Words: []string{c.Name}, Store: c.Store})
	}
	topic := ""
	for _, row := range rows {
		if row.Topic != topic {
			topic = row.Topic
			f.Table = append(f.Table, []string{topic})
		}
		texts := []string{row.Name}
		for _, c := range row.Cells {
			if c.Invalid || c.State == comparison.ScorecardFailed {
				f.Brief.Distrusted = append(f.Brief.Distrusted, [2]int{len(f.Table), len(texts)})
			}
			texts = append(texts, cellText(c))
		}
		f.Table = append(f.Table, texts)
	}
	return f
}

// cellText rounds a count to three digits, and adds the cell's standing.
func cellText(c comparison.ScorecardCell) string {
	text := c.Text
	if c.Estimate.N > 0 && text == format.Number(c.Estimate.Value) {
		text = format.Number(phrase.ThreeDigits(c.Estimate.Value))
	}
	standing := cmp.Or(c.Incomparable, c.Lead, phrase.If(c.Undecided, "no clear lead"))
	return text + phrase.If(standing != "", " ("+standing+")")
}
