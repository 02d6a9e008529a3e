package listing

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/analysis/wording/summary"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

func findingOf(w *concluded.Workload) ListedFinding {
	s := w.Summarize()
	f := ListedFinding{Workload: w.Ref(), Headline: s.Headline, brief: briefFinding(w.Basis(), s)}
	if len(s.Invalid) > 0 {
		f.Invalid = s.Invalid[0].Code
	}
	for _, row := range w.Rows {
		f.failed += int(row.Errors)
	}
	if f.failed > 0 && s.Findings.Concerns.Failures == nil {
		f.brief += "; " + format.Count(f.failed, "request") + " failed"
	}
	return f
}

// briefFinding returns the headline if stores or settings were compared. Amounts of load and hardware are
// axes, and single runs decide nothing, so their results are stated without a ranking.
func briefFinding(w *concluded.Workload, s *summary.Summary) string {
	found := s.Findings
	key := difference.Contrast(w.Workload)
	byThroughput := found.Metric.Group == metric.Throughput && len(w.Faults) == 0 && len(w.Answering()) <= maxRates
	unlike := ""
	if !s.LikeForLike() {
		unlike = " (" + comparison.Unlike.String() + format.If(found.Outsiders() != "", ": "+found.Outsiders()) + ")"
	}
	switch {
	case key == "store" && byThroughput && w.Compared == len(w.Series):
		return found.Qualify(ratesByStore(w)) + unlike
	case key != "" && !condition.IsAxis(key):
		return s.Headline + unlike
	case byThroughput:
		return found.Qualify(highestRates(w, w.Series))
	}
	primary := finding.Medians{Metric: found.Metric}
	figure := workload.MetricName(found.Metric.Name)
	for _, series := range w.Series {
		for _, part := range w.ResultsOf(figure) {
			primary.Results = append(primary.Results, finding.QuotedResult{Estimate: series.Answer(figure, part)})
		}
	}
	return found.Qualify(found.Unranked(primary))
}

// maxRates is the number of operations whose throughput a list names.
const maxRates = 4

var requestNouns = map[string]string{"create": "creates", "set": "sets", "delete": "deletes", "put": "writes", "get": "reads"}

// highestRates states the highest throughput of each operation in some series.
func highestRates(w *concluded.Workload, series []*comparison.Series) string {
	var rates []string
	for _, part := range metric.CountedOps(w.Answering(), func(p comparison.Part) string { return p.Op }) {
		var values []float64
		for _, s := range series {
			op := s.Operation(part)
			if op != nil && op.Throughput.N > 0 {
				values = append(values, op.Throughput.Value)
			}
		}
		rate := "an unknown number of"
		if len(values) > 0 {
			rate = format.Number(slices.Max(values))
		}
		rates = append(rates, rate+" "+cmp.Or(requestNouns[part.Name], metric.OpPlural(part.Name), part.Name+" operations"))
	}
	return format.If(len(series) > 1, "up to ") + finding.List(rates) + " per second"
}

// ratesByStore states the highest throughput of each store. That of a mix is its total, because the mix fixes the shares.
func ratesByStore(w *concluded.Workload) string {
	var texts, totals []string
	stores := selection.ValuesOf(w.Runs, "store")
	isMix := w.Mixed() && len(w.Counted()) > 1 && len(w.Answering()) == len(w.Parts) && len(w.Executed()) == len(w.Parts)
	for _, store := range stores {
		own := moreslices.Filter(w.Series, func(s *comparison.Series) bool { return s.Store == store })
		texts = append(texts, w.Names.Name(store)+": "+highestRates(w, own))
		var values []float64
		for _, s := range own {
			total := s.Load(comparison.Part{Phase: w.Phases[0]}).Throughput
			if total.N > 0 {
				values = append(values, total.Value)
			}
		}
		if len(values) > 0 {
			totals = append(totals, w.Names.Name(store)+format.If(len(own) > 1, " up to")+" "+format.Number(slices.Max(values)))
		}
	}
	if isMix && len(totals) == len(stores) {
		return finding.List(totals) + " requests per second"
	}
	return strings.Join(texts, "; ")
}

// ListedFinding is the headline of an experiment's verdict, or of one workload's summary.
type ListedFinding struct {
	Workload string // empty for a verdict
	Headline string
	Invalid  string // the code of a warning that invalidates the finding

	brief  string // replaces the headline in a list for people
	failed int    // requests
}

// maxJudgedRuns keeps a list quick, even if one import holds years of runs.
const maxJudgedRuns = 5000

func (e *Listed) takeFindings(r *results.Result) {
	var runs []*comparison.ComparedRun
	for _, w := range r.Workloads {
		runs = append(runs, w.Runs...)
	}
	e.names = storename.Of(runs)
	if r.Verdict != nil {
		e.Verdict = r.Verdict.Status
		for _, line := range r.Verdict.Lines() {
			e.Findings = append(e.Findings, ListedFinding{Headline: line})
		}
		for _, c := range r.Verdict.Capacities { // the headline only names the search
			e.Findings = append(e.Findings, ListedFinding{Headline: c.Sentence})
		}
		for _, worse := range r.Verdict.Ungated {
			e.Findings = append(e.Findings, ListedFinding{Headline: "Worse, without a threshold: " + worse})
		}
		return
	}
	for _, w := range r.Workloads {
		e.Findings = append(e.Findings, findingOf(w))
		for _, fault := range w.Faults {
			e.faults = moreslices.InsertSorted(e.faults, finding.DescribeFault(fault.Op))
		}
	}
}
