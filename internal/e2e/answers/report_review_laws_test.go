package answers_test

import (
	"bytes"
	"cmp"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"html"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/analysis/wording/scorecard"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// The laws use the archive of release 0.9.0. Its other experiments are a try-out and two imports.
var (
	archivedComparisons = []int64{5, 6, 7, 8, 9} // on other stores and versions; 7 was interrupted
	archivedSizings     = []int64{10, 2}         // the suite, and an experiment file
	oneQuestion         = []int64{6, 7}          // each adds a store to the other
)

func changeArchive(t *testing.T, file, statements string) {
	t.Helper()
	db, err := sql.Open("sqlite3", file)
	testenv.Must(t, err)
	_, err = db.ExecContext(t.Context(), statements)
	testenv.Must(t, errors.Join(err, db.Close()))
}

// grownArchive returns an archive that has grown by some of the release's experiments, in the given order.
func grownArchive(t *testing.T, order []int64) string {
	t.Helper()
	file := clitest.ReleaseArchive(t, "5cb01816")
	statements := "pragma foreign_keys = on; delete from leads; delete from sizings; delete from derivations;"
	for id := int64(1); id <= 10; id++ {
		place := slices.Index(order, id)
		if place < 0 {
			statements += fmt.Sprintf("delete from runs where experiment = %d; delete from experiments where id = %[1]d;", id)
			continue
		}
		day := time.Date(2027, 2, 1+place, 0, 0, 0, 0, time.UTC).Format(time.DateOnly)
		statements += fmt.Sprintf("update experiments set created_at = '%s' || substr(created_at, 11) where id = %d;", day, id)
	}
	changeArchive(t, file, statements)
	return file
}

// drawGrowth returns some experiments in a random order, and those that a review must choose.
func drawGrowth(seed uint64) (order, chosen []int64) {
	random := rand.New(rand.NewPCG(seed, 0))
	for len(chosen) == 0 {
		order = nil
		for _, i := range random.Perm(10)[:3+random.IntN(8)] {
			order = append(order, int64(i+1))
		}
		for _, id := range slices.Backward(order) {
			if len(chosen) == 0 && slices.Contains(archivedComparisons, id) {
				chosen = append(chosen, id)
			}
		}
		if len(chosen) > 0 && slices.Contains(oneQuestion, chosen[0]) {
			chosen = nil
			for _, id := range oneQuestion {
				if slices.Contains(order, id) {
					chosen = append(chosen, id)
				}
			}
		}
		i := slices.IndexFunc(archivedSizings, func(id int64) bool { return slices.Contains(order, id) })
		if i >= 0 {
			chosen = slices.Insert(chosen, 0, archivedSizings[i])
		}
	}
	return order, chosen
}

// readerSees returns everything that a review prints about its own experiments.
func readerSees(r *jsondoc.Review) string {
	lines := slices.Concat([]string{r.Title, r.Finding, r.Caveat}, r.Doubts, r.Notes)
	for _, row := range r.Rows {
		line := fmt.Sprint(row.Group, ": ", row.Name, " ", row.Omitted)
		for _, c := range row.Cells {
			line += fmt.Sprint(" | ", c.Text, " ", c.Best, c.Lead, c.Invalid)
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

func TestLawOnlyTheChosenExperimentsMakeTheReview(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for seed := range uint64(12) {
		order, chosen := drawGrowth(seed)
		whole := reviewOf(t, grownArchive(t, order))
		if !slices.Equal(whole.Experiments, chosen) || len(whole.LeftOut)+len(chosen) != len(order) {
			t.Fatalf("of %v, the review has %v and leaves out %v, want %v", order, whole.Experiments, whole.LeftOut, chosen)
		}
		alone := reviewOf(t, grownArchive(t, chosen))
		if readerSees(whole) != readerSees(alone) {
			t.Errorf("the review of %v is\n%s\nbut that of %v is\n%s", order, readerSees(whole), chosen, readerSees(alone))
		}
		for _, row := range whole.Rows {
			expectClaimsCoverTheRow(t, row)
		}
	}
}

func expectClaimsCoverTheRow(t *testing.T, row jsondoc.ReviewRow) {
	t.Helper()
	starred := slices.ContainsFunc(row.Cells, func(c jsondoc.ReviewCell) bool { return c.Best })
	unranked := slices.ContainsFunc(row.Cells, func(c jsondoc.ReviewCell) bool {
		return c.State == scorecard.Failed || c.Invalid || c.Incomparable != ""
	})
	if starred && unranked {
		t.Errorf("%s has a best cell, although not all were ranked: %+v", row.Name, row.Cells)
	}
}

func TestLawTheOrderOfRunsChangesNoCell(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, order := range [][]int64{{9, 10}, {6, 2}, {5}} {
		file := grownArchive(t, order)
		want := cellsOf(reviewOf(t, file))
		statements := "update runs set id = 1000 - id;"
		for _, table := range clitest.PlainRows(t, file, "select m.name from sqlite_master m, pragma_table_info(m.name) c where m.type = 'table' and c.name = 'run_id'") {
			statements += "update " + table + " set run_id = 1000 - run_id;"
		}
		changeArchive(t, file, statements)
		got := cellsOf(reviewOf(t, file))
		if !maps.Equal(got, want) {
			t.Errorf("in the opposite order, the runs of %v give\n%q\nwant\n%q", order, got, want)
		}
	}
}

// writtenReview is a report's directory.
type writtenReview string

func writeReviewPage(t *testing.T, archive string) writtenReview {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "review")
	clitest.ArchiveOutput(t, archive, "report", "-o", dir)
	return writtenReview(dir)
}

func (r writtenReview) read(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(string(r), name))
	testenv.Must(t, err)
	return html.UnescapeString(string(content))
}

// opening returns the page before its appendix.
func (r writtenReview) opening(t *testing.T) string {
	t.Helper()
	opening, _, _ := strings.Cut(r.read(t, "index.html"), `<details id="appendix">`)
	return opening
}

func TestLawWhateverInvalidatesAnAnswerLeadsTheReview(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const violation = "update runs set state = 'failed', error = 'read-back violated' where id in (%s); update verdicts set result = 'violated' where run_id in (%[1]s)"
	const warning = `update runs set warnings = '["the generator stalled"]',
		warning_details = '[{"code":"generator-stalled","severity":"invalid","text":"the generator stalled","message":"the generator stalled"}]' where id in (%s)`
	const missed = `; update experiments set plan = json_set(plan, '$.require[0]', 'p50<7ms') where id = 10` // a stall cannot cause a pass
	for name, c := range map[string]struct {
		change, runs, store, says string
		experiment                int64
	}{
		"a violation in one compared run":     {violation, "select max(id)", "nats", "violated", 9},
		"a violation in all runs of a store":  {violation, "select id", "nats", "violated", 9},
		"a violation in the sizing":           {violation, "select max(id)", "zookeeper", "violated", 10},
		"an invalid warning in the speeds":    {warning, "select id", "nats", "the generator stalled", 9},
		"an invalid warning in a sized store": {warning + missed, "select id", "zookeeper", "the generator stalled", 10},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := grownArchive(t, []int64{9, 10, 3})
			changeArchive(t, file, fmt.Sprintf(c.change, fmt.Sprintf("%s from runs where experiment = %d and store = '%s'", c.runs, c.experiment, c.store)))
			r := reviewOf(t, file)
			clitest.ExpectMentions(t, r.Finding, cmp.Or(format.If(c.says == "violated", c.says), "invalid"))
			clitest.ExpectMentions(t, r.Doubts[0], c.says)
			for column, of := range r.Columns {
				marked := slices.ContainsFunc(r.Rows, func(row jsondoc.ReviewRow) bool {
					return row.Cells[column].Invalid || row.Cells[column].State == scorecard.Failed
				})
				if marked != (of.Store == c.store) {
					t.Errorf("the cells of %s are marked: %v\n%s", of.Name, marked, readerSees(r))
				}
			}
			for _, row := range r.Rows {
				expectClaimsCoverTheRow(t, row)
			}
			page := writeReviewPage(t, file)
			for _, view := range []string{page.opening(t), page.read(t, "slides/review.svg"), strings.Join(strings.Fields(clitest.ScreenOf(t, file, "report")), " ")} {
				clitest.ExpectMentions(t, view, c.says)
			}
			if c.says == "violated" {
				clitest.ExpectMentions(t, reviewOf(t, file, "state:complete").Finding, c.says)
			}
		})
	}
	healthy := reviewOf(t, grownArchive(t, []int64{9, 10, 3}))
	if len(healthy.Doubts) > 0 {
		t.Errorf("a healthy review has the doubts %q", healthy.Doubts)
	}
}

func TestTheRowsOfASizingHaveTheirMarks(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const change = `update runs set guarantees = json_set(guarantees, '$.durability', 'memory', '$.features', json('{"watches":"by-driver"}'))
		where store = 'zookeeper'`
	for _, unlike := range []bool{false, true} {
		file := clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz")
		if unlike {
			changeArchive(t, file, change)
		}
		for _, row := range reviewOf(t, file).Rows {
			cell := row.Cells[1]
			measured := row.Experiment != 0 && cell.State == scorecard.Measured
			built := unlike && strings.HasPrefix(row.Name, "watch delay")
			if (cell.Incomparable != "") != (unlike && measured) || (cell.Caution == "built-by-driver") != built || row.Cells[0].Caution != "" {
				t.Errorf("unlike %t, %s: got %+v", unlike, row.Name, row.Cells)
			}
		}
	}
}

func TestLawAChangedConditionChangesTheReview(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const otherMachine = `create temp table copied as select * from environments where id in (select environment from runs where experiment = %d);
		update copied set id = id + 100, %s; insert into environments select * from copied;
		update runs set environment = environment + 100 where experiment = %[1]d`
	const ofRuns = "update runs set %[2]s where experiment = %[1]d"
	for _, c := range []struct{ statement, change, says string }{
		{otherMachine, "cpu = 'Big Server'", "Big Server"},
		{otherMachine, "cores = 96", "96 cores"},
		{otherMachine, "cpu_limit = 0.5", "0.5"},
		{ofRuns, "guarantees = json_set(guarantees, '$.durability', 'memory')", "no fsync"},
		{ofRuns, "guarantees = json_set(guarantees, '$.reads', 'stale')", "stale reads"},
		{ofRuns, "guarantees = json_set(guarantees, '$.tls', json('true'))", "TLS"},
		{ofRuns, "params = json_set(params, '$.size', '4321')", "values of 4"},
		{ofRuns, "params = json_set(params, '$.keys', '77')", "keys=77"},
		{ofRuns, "setup = json_set(setup, '$.options.sync', 'false')", "sync=false"},
		{ofRuns, "setup = json_set(setup, '$.env.GOGC', '400')", "GOGC=400"},
		{ofRuns, "setup = json_set(setup, '$.distance', '5ms')", "distance=5ms"},
	} {
		for i, experiment := range []int64{10, 9} {
			file := grownArchive(t, []int64{9, 10})
			changeArchive(t, file, fmt.Sprintf(c.statement, experiment, c.change))
			notes := reviewOf(t, file).Notes
			others := slices.Delete(slices.Clone(notes[:3]), i, i+1)
			if !strings.Contains(notes[i], c.says) || strings.Contains(strings.Join(others, " "), c.says) {
				t.Errorf("with %s in experiment %d, only its own note should have %q: %q", c.change, experiment, c.says, notes)
			}
		}
	}
}

func TestLawTheSlidesHaveTheFiguresOfTheTable(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	description := regexp.MustCompile(`(?s)<desc>.*</desc>`)
	for _, order := range [][]int64{{9, 8, 10, 1, 2}, {10, 3, 5, 6, 4}, {6, 2, 9}} {
		file := grownArchive(t, order)
		r := reviewOf(t, file)
		page := writeReviewPage(t, file)
		slides := map[string]string{"writes/s": "slides/stores.svg", "reads/s": "slides/stores.svg", "p50": "slides/target.svg"}
		charts := strings.Join(regexp.MustCompile(`(?s)<figure>.*?</figure>`).FindAllString(page.opening(t), -1), "")
		checked := 0
		for _, row := range r.Rows {
			for prefix, name := range slides {
				for _, cell := range row.Cells {
					if !strings.HasPrefix(row.Name, prefix) || cell.State != scorecard.Measured || row.Omitted {
						continue
					}
					checked++
					clitest.ExpectMentions(t, description.FindString(page.read(t, name)), ": "+cell.Text)
					clitest.ExpectMentions(t, charts, ">"+cell.Text)
				}
			}
		}
		if checked < 5 {
			t.Errorf("only %d cells of %v have a slide", checked, order)
		}
	}
}

func TestATryOutThatMissesATargetSetsOnlyTheExitCode(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := grownArchive(t, []int64{9, 1})
	var output bytes.Buffer
	exitCode := func(target string, args ...string) int {
		output.Reset()
		args = append(args, "--require", target, "--archive", file)
		return cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &output, Stderr: &output, Getenv: func(string) string { return "" }})
	}
	const missedByTryOut = "p50<20ms"
	if exitCode(missedByTryOut, "report", "9") != cmdenv.ExitDone {
		t.Error("a try-out that was not selected is judged")
	}
	if exitCode(missedByTryOut, "report") != 6 {
		t.Error("a script passes a selected try-out that missed the target")
	}
	clitest.ExpectMentions(t, output.String(), "etcd and NATS meet p50 < 20 ms", "in experiment 1 (", "which the table leaves out")
	exitCode(missedByTryOut, "report", "--json")
	var document struct{ Verdict jsondoc.Verdict }
	testenv.Must(t, json.NewDecoder(&output).Decode(&document))
	if document.Verdict.Status == "" || document.Verdict.Status == verdict.Pass {
		t.Errorf("the verdict in JSON is %q", document.Verdict.Status)
	}
	if exitCode(missedByTryOut, "report", "1,9") == cmdenv.ExitDone || exitCode(missedByTryOut, "report", "1") == cmdenv.ExitDone {
		t.Error("a listed try-out is not judged")
	}
	if exitCode("p50<1ms", "report") == cmdenv.ExitDone {
		t.Error("the comparison is not judged")
	}
}

func TestTheFirstSentenceNamesTheSizedStores(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := grownArchive(t, []int64{10, 9})
	for selected, want := range map[string]string{"": "etcd and ZooKeeper meet", "store:etcd": "etcd meets"} {
		r := reviewOf(t, file, selected)
		if !strings.HasPrefix(r.Finding, want) {
			t.Errorf("the review of %q begins with %q, want %q", selected, r.Finding, want)
		}
	}
	for _, row := range reviewOf(t, file, "store:nats,zookeeper").Rows {
		if row.Omitted && (row.Experiment == 9 || row.Name == "store accepts writes after") {
			t.Errorf("the row %q of experiment %d is omitted: %v", row.Name, row.Experiment, row.Omitted)
		}
	}
}

func TestNamedStoresChooseTheirComparison(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	file := grownArchive(t, []int64{9, 6, 10})
	r := reviewOf(t, file, "store:etcd,nats")
	if !slices.Equal(r.Experiments, []int64{10, 9}) {
		t.Errorf("the review of etcd and nats has the experiments %v", r.Experiments)
	}
	r = reviewOf(t, file, "store:etcd", "option.connections:3")
	if r.Rows[0].Experiment != 9 || r.Rows[0].Cells[0].Estimate.N == 0 || len(r.Doubts) > 0 {
		t.Errorf("one store in one setup lacks its speed:\n%s", readerSees(r))
	}
}

func TestASizeThatWasNotJudgedHidesNoMiss(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	var output bytes.Buffer
	args := []string{"report", "--require", "p99<5ms", "--archive", clitest.UnpackArchive(t, "archives/both-suites-4-repeated.db.gz")}
	code := cli.Run(t.Context(), cmdenv.Environment{Args: args, Stdout: &output, Stderr: &output, Getenv: func(string) string { return "" }})
	if code == cmdenv.ExitDone || !regexp.MustCompile(`meets p99 < 5 ms +no, on 3 nodes +no, on 3 nodes`).Match(output.Bytes()) {
		t.Errorf("exit code %d:\n%s", code, &output)
	}
}

func TestAStarNeedsEveryValueOfItsRow(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const ms = time.Millisecond
	model := func(write time.Duration) clitest.StoreModel {
		return clitest.StoreModel{Workers: 4, Read: 4 * write, Write: map[int]time.Duration{3: 4 * write}}
	}
	stores := map[string]clitest.StoreModel{"alpha": model(8 * ms), "beta": model(4 * ms), "gamma": model(ms)}
	file := clitest.RunModelledSuite(t, "compare-stores", stores, "--nodes", "3", "--threads", "4").Archive
	if !reviewOf(t, file).Rows[0].Cells[2].Best {
		t.Error("the fastest of three like stores has no star")
	}
	changeArchive(t, file, "update runs set guarantees = json_set(guarantees, '$.durability', 'memory') where store = 'gamma'")
	cells := reviewOf(t, file).Rows[0].Cells
	if cells[1].Best || !strings.HasSuffix(cells[1].Lead, "vs alpha") || cells[2].Best || cells[2].Incomparable == "" {
		t.Errorf("beside a faster store without fsync, the cells are %+v", cells)
	}
}
