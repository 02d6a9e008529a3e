package plot

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/conclusion"
	"github.com/benchctl/benchctl/internal/model/metric"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/stats"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/chart"
	"github.com/benchctl/benchctl/internal/workload"
)

// This file adds to a drawn value what its average hides: failed requests and a missed rate.

// trouble describes the requests behind a value.
type trouble struct {
	failed, total int64
	behind        bool // some run did not keep up with its rate
}

// troubleOf describes some parts of a series, which may be nil. A part without an operation stands for its phase.
func troubleOf(s *comparison.Series, parts ...comparison.Part) (t trouble) {
	if s == nil {
		return t
	}
	for _, o := range s.Operations {
		covers := func(p comparison.Part) bool {
			return p.Phase == o.Phase && (p.Group == "" || p.Group == o.Group) && (p.Op == "" || p.Op == o.Op)
		}
		if slices.ContainsFunc(parts, covers) {
			t.failed += o.Errors
			t.total += o.Ops + o.Errors
			t.behind = t.behind || fellBehind(s, o)
		}
	}
	return t
}

// fellBehind reports whether a run warned that it missed the rate of an operation's phase. A backlog
// after an injected fault is no overload.
func fellBehind(s *comparison.Series, o comparison.Operation) bool {
	load := s.Load(comparison.Part{Phase: o.Phase, Group: o.Group})
	if o.Group != "" && load.Throughput.Value+load.Slack >= load.Offered.Value { // the warning is about another client group
		return false
	}
	return slices.ContainsFunc(o.Rows, func(r *comparison.Row) bool {
		if slices.ContainsFunc(r.Faults, func(f record.Fault) bool { return f.Phase == o.Phase }) {
			return false
		}
		if len(r.Warnings) > len(r.WarningDetails) { // early releases archived only the texts, so the rates must tell
			const clearlyBelow = 0.9
			return o.Errors == 0 && load.Searches == 0 && load.Throughput.Value < clearlyBelow*load.Offered.Value
		}
		return slices.ContainsFunc(r.WarningDetails, func(w record.Warning) bool { return warning.FellBehind(w, o.Phase) })
	})
}

// text returns the words that mark the value, or "".
func (t trouble) text() string {
	failed, _ := warning.StateFailed(t.failed, t.total)
	if t.behind {
		return joinWords(failed, warning.DidNotKeepUp)
	}
	return failed
}

// serious is false if only a few requests failed.
func (t trouble) serious() bool {
	_, serious := warning.StateFailed(t.failed, t.total)
	return serious || t.behind
}

// trouble describes the requests behind a series' value in a panel.
func (v panelValues) trouble(s *comparison.Series) trouble {
	if v.marked || metric.Of(v.figure).Anomaly { // a share of failed requests would read as one of lost leases
		return trouble{}
	}
	return troubleOf(s, v.parts...)
}

func (v panelValues) alert(s *comparison.Series) string { return v.trouble(s).text() }

// addBar appends a bar with the range of its runs to a series. Only a serious trouble is red.
func addBar(bars *chart.Bars, series int, value stats.Estimate, remark string, t trouble) {
	if series == len(bars.Estimates) {
		bars.Estimates = append(bars.Estimates, nil)
		bars.Remarks = append(bars.Remarks, nil)
		bars.Alerts = append(bars.Alerts, nil)
	}
	alert := t.text()
	if !t.serious() {
		remark = joinWords(remark, alert)
		alert = ""
	}
	bars.Ranges = true
	bars.Estimates[series] = append(bars.Estimates[series], value)
	bars.Remarks[series] = append(bars.Remarks[series], remark)
	bars.Alerts[series] = append(bars.Alerts[series], alert)
}

// noteTroubles names the troubled series of a chart that has no mark for each result.
func noteTroubles(f *chart.Figure, l *conclusion.Workload) {
	names, troubles := summarizeTroubles(l)
	switch {
	case len(names) > 1:
		f.Notes = append(f.Notes, "in "+format.Count(len(names), "setup")+": "+troubles)
	case len(names) == 1:
		f.Notes = append(f.Notes, "for "+names[0]+": "+troubles)
	}
}

// summarizeTroubles returns the names of the troubled series, and words that hold for each of their troubled results.
func summarizeTroubles(l *conclusion.Workload) (names []string, text string) {
	var failing []trouble
	behind := false
	for _, s := range l.Series {
		for _, part := range l.Parts {
			t := troubleOf(s, part)
			if t.text() != "" {
				names = appendOnce(names, s.Name)
			}
			if t.failed > 0 {
				failing = append(failing, t)
			}
			behind = behind || t.behind
		}
	}
	const missedRate = "the store " + warning.DidNotKeepUp + " with the rate"
	if failing == nil {
		return names, missedRate
	}
	worst := slices.MaxFunc(failing, func(a, b trouble) int {
		return cmp.Compare(float64(a.failed)/float64(a.total), float64(b.failed)/float64(b.total))
	})
	text, _ = warning.StateFailed(worst.failed, worst.total)
	if slices.ContainsFunc(failing, func(t trouble) bool { return !strings.HasPrefix(t.text(), text) }) {
		text += " at worst"
	}
	if behind {
		text += ", or " + missedRate
	}
	return names, text
}

// failingSeries returns the series in which more than a few requests of some operation failed.
func failingSeries(l *conclusion.Workload) (failing []*comparison.Series) {
	fails := func(o comparison.Operation) bool { return trouble{failed: o.Errors, total: o.Ops + o.Errors}.serious() }
	for _, s := range l.Series {
		if slices.ContainsFunc(s.Operations, fails) {
			failing = append(failing, s)
		}
	}
	return failing
}

// clientTimeout marks a value that benchctl's timeout has set, and not the store.
const clientTimeout = "client timeout"

// isTimeout reports whether a latency is about as long as the timeout in a phase with failures.
func isTimeout(s *comparison.Series, phase string, latency stats.Estimate) bool {
	return isNearTimeout(latency.Value, float64(s.Rows[0].Setup.Timeout)) && troubleOf(s, comparison.Part{Phase: phase}).failed > 0
}

func isNearTimeout(duration, timeout float64) bool {
	const tolerance = 0.1
	return math.Abs(duration-timeout) < tolerance*timeout
}

// remark returns any reason not to take a series' value at face value, or "".
func (v panelValues) remark(s *comparison.Series) (text string) {
	switch {
	case s == nil:
	case v.figure.OfFaults():
		_, text = costOf(v.figure).bar(s.Fault(v.parts[0]))
	case v.figure.OfLatency() && isTimeout(s, v.parts[0].Phase, v.of(s)):
		text = clientTimeout
	}
	return text
}

// stateTimeout returns a sentence if a latency is about as long as the timeout in a phase with failures, or "".
func stateTimeout(l *conclusion.Workload, figures []workload.Figure, parts []comparison.Part) string {
	var timeouts []string
	for _, s := range l.Series {
		timeout := s.Rows[0].Setup.Timeout
		for _, part := range parts {
			isNear := func(of workload.Figure) bool { return of.OfLatency() && isTimeout(s, part.Phase, s.Answer(of, part)) }
			if slices.ContainsFunc(figures, isNear) {
				timeouts = appendOnce(timeouts, format.ExactDuration(timeout))
			}
		}
	}
	return format.If(timeouts != nil, "Latencies near "+strings.Join(timeouts, " or ")+" reflect benchctl's operation timeout.")
}
