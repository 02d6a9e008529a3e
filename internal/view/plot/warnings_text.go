package plot

import (
	"cmp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/analysis/wording/condition"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/storename"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// This file words the caveats that a chart shows. warnings_placement.go decides which are red and which stand below the drawing.

// fixedSentences words the caveats that need none of their values on a chart.
var fixedSentences = map[*warning.Kind]string{
	warning.NotInterleaved:  "The sides were measured separately.",
	warning.ShortPhase:      "Some phases ran for under 1 s.",
	warning.RunsIncomplete:  "Runs that did not complete are left out.",
	warning.FsyncSlower:     "In some runs, syncs took longer than on the emulated disk.",
	warning.CleanupFailed:   "Some threads could not leave the queue of a lock.",
	warning.OutageIsTimeout: "Some outages measure the operation timeout, not the store's recovery.",
	warning.NoFailover:      "Some outages prove no failover, because the leader came back first.",
}

// briefMessages replaces the long messages of some doubts. Unlike a fixed sentence, each follows the names of its series.
var briefMessages = map[*warning.Kind]string{
	warning.ConnectionsLost:   "sessions lost their connection",
	warning.FaultLateRecovery: "nodes recovered only after the phase",
	warning.GeneratorLimit:    "the load generator was the limit",
	warning.LeasesNotMeasured: "lost leases were not measured",
	warning.PhaseOverrun:      "a phase overran its time",
}

// topic identifies the caveats that share a sentence.
type topic struct {
	concern concern
	code    string
}

func (cl claim) topicOf(c comparison.Caveat, w *concluded.Workload) topic {
	t := topic{cl.concernOf(c, w), c.Code}
	if t.concern == ofWarmUp {
		t.code = ""
	}
	if warning.UnequalPremise(c.Code) {
		t.code = warning.UnequalGuarantees.Code
	}
	if warning.KindOf(c.Warning).Prominence == warning.Marked { // one sentence covers all operations of the same stores
		t.code += c.Strings["stores"]
	}
	return t
}

// affectedSeries returns the series for which some caveats are more than a note.
func affectedSeries(w *concluded.Workload, caveats ...comparison.Caveat) (affected []*comparison.Series) {
	names := map[string]bool{} // "" stands for all
	for _, c := range caveats {
		if len(c.Affects) == 0 && c.Severity != record.SeverityNote {
			names[""] = true
		}
		for _, a := range c.Affects {
			names[a.Series] = names[a.Series] || a.Severity != record.SeverityNote
		}
	}
	for _, s := range w.Series {
		if names[""] || names[s.Name] {
			affected = append(affected, s)
		}
	}
	return affected
}

// sentence words the caveats on a topic, or returns "" if the chart does not show them.
func (t topic) sentence(drawn *concluded.Workload, caveats []comparison.Caveat) string {
	if t.concern == ofNothing {
		return ""
	}
	worst := slices.MaxFunc(caveats, func(a, b comparison.Caveat) int { return warning.Compare(a.Warning, b.Warning) })
	kind := warning.Lookup(worst.Code)
	affected := affectedSeries(drawn, caveats...)
	if kind == warning.OperationsFailed && affected == nil { // failures during a fault are only a note, however many
		affected = moreslices.Filter(drawn.Series, func(s *comparison.Series) bool { return highestErrorRate(drawn.Parts, s).serious })
	}
	if t.concern == ofInvalid { // the same warning may be only a caution for other series
		affected = slices.DeleteFunc(affected, func(s *comparison.Series) bool {
			return !slices.ContainsFunc(caveats, func(c comparison.Caveat) bool { return invalidatesSeries(c, drawn, s) })
		})
	}
	who := nameSeries(drawn, affected)
	message := cmp.Or(worst.Message, worst.Text)
	if t.concern == ofDoubt {
		message = cmp.Or(briefMessages[kind], message)
	}
	switch {
	case t.concern == ofInvalid && kind == warning.OperationsFailed && len(affected) > 0:
		return invalidResult + describeFailures(drawn, affected)
	case t.concern == ofInvalid:
		return "Invalid result of " + who + ": " + message + "."
	case t.concern == ofVoided:
		return condition.StateVoided(drawn.Runs, caveats[0], message) + "."
	case kind == warning.RunsIncomplete && t.concern == ofLostRuns:
		return describeViolations(drawn.SelectedRuns)
	case kind == warning.NativeLock:
		return "The " + worst.Strings["primitive"] + " of " + who + " is benchctl's recipe, and not native."
	case kind == warning.BuiltByDriver:
		return "The driver builds some operations for " + who + "."
	case kind == warning.RunsLostNodes:
		return "The chart omits " + format.Count(int(worst.Numbers["runs"]), "run") + " that lost a node."
	case t.code == warning.UnequalGuarantees.Code:
		return "Not like for like: " + describeObstacles(drawn, caveats) + "."
	case kind == warning.OperationsFailed && len(affected) == 0:
		return "Some requests failed."
	case kind == warning.OperationsFailed:
		return format.Capitalize(describeFailures(drawn, affected))
	case t.concern == ofOverload:
		return who + " " + comparison.Overloaded.String() + " with the rate."
	case t.concern == ofWarmUp && slices.ContainsFunc(caveats, func(c comparison.Caveat) bool { return c.Code == warning.ColdStore.Code }):
		return "Cold or still warming up: " + who + "."
	case t.concern == ofWarmUp:
		return "Still warming up: " + who + "."
	case fixedSentences[kind] != "":
		return fixedSentences[kind]
	case warning.KindOf(worst.Warning).Predicate:
		return withSubject(drawn, affected, message) + "."
	case kind == warning.NotRecovered, worst.Runs > 0 && len(affected) > 0 && len(affected) < len(drawn.Series):
		if len(affected) > 1 && worst.Numbers != nil && briefMessages[kind] == "" { // the numbers are those of one series
			message += " (in the worst run)"
		}
		return "For " + who + ": " + message + "."
	case kind == nil || strings.HasPrefix(kind.Template, "{"): // it may begin with a store's name, which keeps its case
		return message + "."
	}
	return asSentence(message)
}

// describeViolations names the guarantees that each store violated in some runs, or returns "".
func describeViolations(runs []*comparison.ComparedRun) string {
	var sentences []string
	violating := moreslices.Filter(runs, func(r *comparison.ComparedRun) bool { return r.Verified == record.Violated })
	for _, store := range selection.GroupBy(violating, "store") {
		var guarantees []string
		for _, r := range store.Rows {
			guarantees = append(guarantees, r.Violations...)
		}
		named := strings.Join(slices.Compact(slices.Sorted(slices.Values(guarantees))), ", ")
		name := storename.Of(runs).Name(store.Rows[0].Store)
		sentences = append(sentences, name+" violated a guarantee"+format.If(named != "", " ("+named+")")+" in "+format.Count(len(store.Rows), "run")+".")
	}
	return strings.Join(sentences, " ")
}

// withSubject completes the message of a kind that is a [warning.Kind.Predicate]. Its numbers are those of the worst run.
func withSubject(w *concluded.Workload, affected []*comparison.Series, message string) string {
	if len(affected) == 0 { // it is only a note
		affected = w.Series
	}
	return nameSeries(w, affected) + " " + message + format.If(len(affected) > 1, " (in the worst run)")
}

// describeFailures states the highest error rate among the operations of some series, and names only those that had it.
func describeFailures(w *concluded.Workload, series []*comparison.Series) string {
	worst := highestErrorRate(w.Parts, series...)
	isLower := func(s *comparison.Series) bool { return highestErrorRate(w.Parts, s).text != worst.text }
	highest := moreslices.Filter(series, func(s *comparison.Series) bool { return !isLower(s) })
	lower := moreslices.Filter(series, isLower)
	requests := strings.TrimSpace(highestErrorRate(w.Parts, highest...).only + " requests")
	text := "of the " + requests + " to " + nameSeries(w, highest) + ", " + cmp.Or(worst.text, "some failed")
	if len(lower) > 0 {
		text += ", and a smaller share of those to " + nameSeries(w, lower)
	}
	return text + "."
}

// errorRate is the highest share of failed requests among some operations.
type errorRate struct {
	text    string // empty if no request failed
	only    string // names the operations that have it, unless all do
	serious bool
	varies  bool // requests also failed at a lower rate
}

func highestErrorRate(parts []comparison.Part, series ...*comparison.Series) (highest errorRate) {
	var worst float64
	byRate := map[string][]string{}
	for _, s := range series {
		for _, p := range parts {
			marks := marksOf(s, workload.FigureThroughput, p)
			if marks.Total == 0 {
				continue
			}
			own, serious := warning.StateFailed(marks.Failed, marks.Total)
			byRate[own] = appendOnce(byRate[own], p.Name)
			rate := float64(marks.Failed) / float64(marks.Total)
			if rate > worst {
				worst = rate
				highest = errorRate{text: own, serious: serious}
			}
		}
	}
	highest.only = format.If(len(byRate) > 1, finding.List(byRate[highest.text]))
	delete(byRate, "")
	highest.varies = len(byRate) > 1
	return highest
}

// describeObstacles says why the sides are not like for like. A premise comes first, because it decides the values.
func describeObstacles(w *concluded.Workload, caveats []comparison.Caveat) string {
	var premises, guarantees []string
	for _, c := range caveats {
		if warning.UnequalPremise(c.Code) {
			premises = append(premises, c.Message)
		} else {
			guarantees = []string{describeUnequal(w)}
		}
	}
	return strings.Join(append(premises, guarantees...), "; ")
}

// describeUnequal names every side with the part of its guarantees in which the sides differ, if a line can hold that.
func describeUnequal(w *concluded.Workload) string {
	writes, reads := map[string]bool{}, map[string]bool{}
	var promises []string
	series := map[string][]*comparison.Series{}
	for _, s := range w.Series {
		for _, row := range s.Rows {
			promise := row.ComparedRun.Value("promise")
			if !slices.Contains(series[promise], s) {
				promises = appendOnce(promises, promise)
				series[promise] = append(series[promise], s)
			}
			ofWrites, ofReads := row.Guarantees.PromiseParts()
			writes[ofWrites] = true
			reads[ofReads] = true
		}
	}
	if len(promises) < 2 {
		return "some guarantees of " + nameSeries(w, w.Series) + " are unknown"
	}
	var sides []string
	for _, promise := range promises {
		text := cmp.Or(promise, "unknown guarantees")
		own := series[promise]
		rows := own[0].Rows
		row := rows[slices.IndexFunc(rows, func(r *comparison.Row) bool { return r.ComparedRun.Value("promise") == promise })]
		ofWrites, ofReads := row.Guarantees.PromiseParts()
		switch {
		case len(reads) == 1 && len(writes) > 1:
			text = ofWrites
		case len(writes) == 1 && len(reads) > 1:
			text = ofReads
		}
		sides = append(sides, text+" for "+nameSeries(w, own))
	}
	const longest = 160
	text := strings.Join(sides, "; ")
	if len(text) > longest {
		return "the guarantees differ"
	}
	return text
}

// nameSeries names the series `some` by as few keys as set them apart from the workload's others. It tries the store
// alone, then the store with one key, then all keys. If every such list is too long, it counts the series.
func nameSeries(w *concluded.Workload, some []*comparison.Series) string {
	const maxNamed, maxStores = 4, 12
	if len(some) == 0 {
		return "a setup that is not drawn"
	}
	choices := [][]string{nil}
	var varying []string
	for _, key := range w.Keys {
		if key != "store" && selection.Varies(w.Runs, key) {
			choices = append(choices, []string{key})
			varying = append(varying, key)
		}
	}
	setupOf := func(s *comparison.Series, keys []string) string {
		var texts []string
		for i, word := range words(w.Names, w.Keys, s.Values) {
			if slices.Contains(keys, w.Keys[i]) {
				texts = append(texts, cmp.Or(word, "the default "+selection.Short(w.Keys[i])))
			}
		}
		return joinWords(texts...)
	}
	for _, keys := range append(choices, varying) {
		var stores []string
		setups := map[string][]string{}
		for _, s := range some {
			stores = appendOnce(stores, s.Store)
			setups[s.Store] = appendOnce(setups[s.Store], setupOf(s, keys))
		}
		isMistaken := func(s *comparison.Series) bool {
			return !slices.Contains(some, s) && slices.Contains(setups[s.Store], setupOf(s, keys))
		}
		var texts []string
		named := 0
		for _, store := range stores {
			text := w.Names.Name(store)
			if keys != nil {
				text += " with " + strings.Join(setups[store], " or ")
			}
			texts = append(texts, text)
			named += len(setups[store])
		}
		isShort := named <= maxNamed || (keys == nil && named <= maxStores)
		if isShort && !slices.ContainsFunc(w.Series, isMistaken) {
			return finding.List(texts)
		}
	}
	var stores []string
	for _, s := range some {
		stores = appendOnce(stores, w.Names.Name(s.Store))
	}
	if len(stores) > maxStores { // every part of the chart would repeat the list
		stores = []string{format.Count(len(stores), "store")}
	}
	return format.Count(len(some), "setup") + " of " + finding.List(stores)
}
