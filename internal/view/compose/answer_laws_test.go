package compose

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/results"
	"github.com/benchctl/benchctl/internal/moreslices"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/answer"
)

// lawCase is an archive with three experiments: a try-out, one of another workload, and the main one.
type lawCase struct {
	plantedArchive
	other, main plantedExperiment
	queries     map[string]results.Query
	replies     map[string]reply
}

// newLawCase derives the shape from the seed, so that any eight seeds in a row cover every number of sides, phase and flaw.
func newLawCase(t *testing.T, seed int) lawCase {
	c := lawCase{plantedArchive: newPlantedArchive(t, seed), replies: map[string]reply{}}
	sides := 1 + seed%len(sideNames)
	round := seed / len(sideNames)
	c.main = plantedExperiment{
		workload: "main",
		phase:    []string{faultyPhase, mixedPhase, groupedPhase}[seed%3],
		key:      []string{"store", "store", "option.mode"}[(seed+seed/3)%3],
		speeds:   []float64{1},
		nodes:    []int{3},
		repeats:  6,
		paired:   c.random.IntN(2) == 0,
		flaw:     flaw(seed+round+3) % flawCount,
	}
	for len(c.main.speeds) < sides {
		c.main.speeds = append(c.main.speeds, []float64{0.7, 1, 1.06, 2}[c.random.IntN(4)])
	}
	c.main.speeds[sides-1] = 0.5
	if sides <= 2 {
		c.main.nodes = []int{3, 5}
	} else if sides > 4 && round%2 == 0 {
		c.main.repeats = 2
	}
	tryOut := c.main
	tryOut.speeds = []float64{1}
	tryOut.nodes = []int{7}
	tryOut.repeats = 1
	tryOut.flaw = flawless
	c.other = tryOut
	c.other.workload = "other"
	c.other.phase = mixedPhase
	c.other.repeats = 2
	c.other.flaw = flaw(seed+seed/4+2) % flawCount
	for _, e := range []plantedExperiment{tryOut, c.other, c.main} {
		c.add(t, e)
	}
	c.queries = queriesAbout(t, c.main)
	for name, q := range c.queries {
		r := c.ask(t, q)
		if r.result.Workloads[0].Name == "main" {
			c.replies[name] = r
		} else {
			c.checkDisplaced(t, r)
		}
	}
	return c
}

// checkDisplaced checks an answer in which another workload leads, which it may only if it lacks no named store.
func (c lawCase) checkDisplaced(t *testing.T, r reply) {
	want := `Not shown: .*main@1`
	switch {
	case len(c.main.speeds) > 1 && c.main.key == "store":
		t.Fatalf("the leading workload lacks a store %s", r.views[2])
	case len(c.main.speeds) > 1:
		want = `: main@1, .* beta `
	case c.main.flaw >= isInvalid:
		want += `.* 3 (and 4 )?` + doubtOf[c.main.flaw]
	}
	for _, v := range r.views {
		if !regexp.MustCompile(want).MatchString(v.prose()) {
			t.Fatalf("no match for %s %s", want, v)
		}
	}
}

func queriesAbout(t *testing.T, e plantedExperiment) map[string]results.Query {
	named := selecting(t, e.key+":"+strings.Join(sideNames[:len(e.speeds)], ","))
	listed := selecting(t, "experiment:3")
	queries := map[string]results.Query{
		"report names": {Selection: named},
		"report 3":     {Selection: listed},
		"report nodes": {Selection: selecting(t, "nodes:3,5")},
	}
	if len(e.speeds) > 1 {
		threshold, err := difference.ParseThreshold("throughput<-10%")
		testenv.Must(t, err)
		by := []string{e.key}
		queries["compare names"] = results.Query{Selection: named, By: by, Versus: "alpha"}
		queries["compare 3"] = results.Query{Selection: listed, By: by, Versus: "alpha"}
		queries["gate"] = results.Query{Selection: listed, By: by, Versus: "alpha", Criteria: difference.Criteria{Thresholds: []comparison.Threshold{threshold}}}
	}
	if len(e.speeds) == 2 {
		queries["compare two names"] = results.Query{Selection: selecting(t, e.key+":alpha"), Other: selecting(t, e.key+":beta")}
	}
	return queries
}

func TestLawsOfTheAnswer(t *testing.T) { checkLawsOfTheAnswer(t, 0, 8) }

func TestLawsOfTheAnswerOnMoreArchives(t *testing.T) {
	testenv.Slow(t)
	checkLawsOfTheAnswer(t, 8, 32)
}

func checkLawsOfTheAnswer(t *testing.T, firstSeed, endSeed int) {
	for seed := firstSeed; seed < endSeed; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			c := newLawCase(t, seed)
			holds := func(name string, law func(t *testing.T, query string, r reply)) {
				t.Run(name, func(t *testing.T) {
					for _, query := range slices.Sorted(maps.Keys(c.replies)) {
						law(t, query, c.replies[query])
					}
				})
			}
			holds("no flaw is hidden", c.checkFlawsAreShown)
			holds("JSON agrees", c.checkJSONAgrees)
			holds("the selection does not matter", c.checkSameRows)
			holds("notes keep every row", checkNotesKeepRows)
			holds("a change is the ratio of its values", checkChangesMatchValues)
			holds("a section is short", checkSectionsAreShort)
			holds("the footer explains only what is printed", checkFooterExplainsTable)
			later := c.other
			later.workload = "later"
			later.flaw = (later.flaw + 1) % flawCount
			c.add(t, later)
			holds("another workload is only named", c.checkOnlyOmittedChanges)
		})
	}
}

var doubtOf = map[flaw]string{failsRequests: hadFailures, isInvalid: hadInvalid, violates: violatedGuarantee}

var firstValueHeading = regexp.MustCompile(`(ops|set|get|all)/s|kill:leader outage`)

func (c lawCase) checkFlawsAreShown(t *testing.T, query string, r reply) {
	for _, v := range r.views {
		text := v.prose()
		expect := func(where, pattern string, want bool) {
			if regexp.MustCompile(pattern).MatchString(where) != want {
				t.Fatalf("%s: a match for %s must be %v, %s", query, pattern, want, v)
			}
		}
		expect(text, firstValueHeading.String(), true)
		table := firstValueHeading.FindStringIndex(text)[0]
		expect(text[:table], `Verification failed|(?i)^.{0,40}violat`, c.main.flaw == violates)
		expect(text[:table], `Invalid result.*generator-limit`, c.main.flaw == isInvalid)
		expect(text, fmt.Sprintf(`omit %d failed requests`, 2*c.main.repeats*len(c.main.nodes)), c.main.flaw == failsRequests)
		if query == "gate" && c.main.repeats == 6 && c.main.flaw <= failsRequests {
			expect(text[:table], `Regression`, true)
			expect(text[table:], `regression`, true)
		}
		if !strings.HasSuffix(query, "names") {
			expect(text, `Not shown`, false)
			continue
		}
		expect(text, `Not shown: .*other@1`, true)
		hasTryOut := slices.ContainsFunc(rowsOfAnswer(r.Answer), func(row answer.ValueRow) bool { return nodesOf(row) == "7" })
		expect(text, `Not shown: (1 run of experiment 1|1 setup)`, !hasTryOut)
		for f, doubt := range doubtOf {
			expect(text, "experiment 2 "+doubt, c.other.flaw == f)
		}
	}
}

func rowsOfAnswer(a answer.Answer) (rows []answer.ValueRow) {
	for _, table := range a.Sections[0].Tables {
		rows = append(rows, table.Rows...)
	}
	return rows
}

// nodesOf returns the only setting in which the rows of a [lawCase] differ.
func nodesOf(row answer.ValueRow) string {
	if len(row.Setup) == 0 {
		return "3"
	}
	return row.Setup[len(row.Setup)-1]
}

// cellsOf returns the values and changes of the main experiment by their row and side.
func cellsOf(a answer.Answer) map[string]string {
	cells := map[string]string{}
	for _, row := range moreslices.Filter(rowsOfAnswer(a), func(row answer.ValueRow) bool { return nodesOf(row) != "7" }) {
		for side, c := range row.Cells {
			key := fmt.Sprintf("%s nodes, %s %s, side %d", nodesOf(row), row.Op, row.Metric.Name, side)
			cells[key] = fmt.Sprintf("%.9g %s %s %s %s", c.Value.Value, c.Value.Instead, c.Change.Effect, c.Change.Interval, c.Change.Verdict)
		}
	}
	return cells
}

func (c lawCase) checkSameRows(t *testing.T, query string, r reply) {
	if query == "gate" { // its thresholds choose its rows and its tests
		return
	}
	diff := cmp.Diff(cellsOf(c.replies["report 3"].Answer), cellsOf(r.Answer))
	if diff != "" {
		t.Fatalf("report 3 and %s differ:\n%s", query, diff)
	}
}

func (c lawCase) checkOnlyOmittedChanges(t *testing.T, query string, before reply) {
	if !strings.HasSuffix(query, "names") {
		return
	}
	after := c.ask(t, c.queries[query])
	if after.result.Workloads[0].Name == "later" {
		c.checkDisplaced(t, after)
		return
	}
	if !strings.Contains(strings.Join(after.Omitted, " "), "later@1") {
		t.Errorf("%s omits %q", query, after.Omitted)
	}
	after.Omitted = before.Omitted
	for i, v := range viewsOfAnswer(t, after.Answer) {
		if v != before.views[i] {
			t.Fatalf("%s changed:\n%s", query, cmp.Diff(before.views[i].text, v.text))
		}
	}
}

func checkNotesKeepRows(t *testing.T, query string, r reply) {
	detailed := cellsOf(r.notes)
	for key, cell := range cellsOf(r.Answer) {
		if detailed[key] != cell {
			t.Fatalf("%s: %s is %q, but %q with all notes", query, key, cell, detailed[key])
		}
	}
	checkRowsArePrinted(t, rowsOfAnswer(r.Answer), viewsOfAnswer(t, r.notes))
}

// checkRowsArePrinted counts words, because a narrow table wraps its cells.
func checkRowsArePrinted(t *testing.T, rows []answer.ValueRow, views []view) {
	for _, v := range views {
		words := map[string]int{}
		for word := range strings.FieldsSeq(v.prose()) {
			words[strings.TrimRight(word, ",;")]++
		}
		for _, row := range rows {
			for _, c := range moreslices.Filter(row.Cells, func(c answer.ValueCell) bool { return c.Value.N != 0 }) {
				for word := range strings.FieldsSeq(row.Metric.Unit.Format(c.Value.Value) + " " + c.Change.Effect + " " + c.Change.Verdict) {
					word = strings.TrimRight(word, ",;")
					if words[word] == 0 {
						t.Fatalf("%s %s lacks %q %s", row.Op, row.Metric.Name, word, v)
					}
					words[word]--
				}
			}
		}
	}
}

func checkFooterExplainsTable(t *testing.T, query string, r reply) {
	for _, v := range r.views {
		checkLegends(t, query, v)
	}
}

var cellOfLegend = map[string]*regexp.Regexp{
	"Parentheses hold":  regexp.MustCompile(`\([−+]?\d[^()]*(–| to )[^()]*\)`),
	"A time marked (ti": regexp.MustCompile(`s \(timeout\)`),
	"A latency of –":    regexp.MustCompile(` – [^h]`),
}

func checkLegends(t *testing.T, query string, v view) {
	for legend, cell := range cellOfLegend {
		if strings.Contains(v.prose(), legend) && !cell.MatchString(v.prose()) {
			t.Errorf("%s has %q without such a cell %s", query, legend, v)
		}
	}
}

func checkSectionsAreShort(t *testing.T, query string, r reply) {
	for _, s := range r.Sections {
		maxLines := 16 // of text
		if len(s.Finding) > 0 && strings.HasPrefix(s.Finding[0], "The outage") {
			maxLines += 2 // the cost of a fault precedes the ranking
		}
		s.Tables = nil
		s.Differs = nil
		s.Alerts = nil
		for _, v := range viewsOfAnswer(t, answer.Answer{Sections: []answer.Section{s}}) {
			lines := moreslices.Filter(strings.Split(v.text, "\n"), isNotEmpty)
			if v.columns >= screenColumns && len(lines) > maxLines {
				t.Fatalf("%s has more than %d lines %s", query, maxLines, v)
			}
		}
	}
}
