package answers_test

import (
	"encoding/json"
	"fmt"
	"html"
	"math"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/format"
)

// sidedImports describes one import for each value of a key, in the order of measurement.
type sidedImports struct {
	key, column string
	values      []string
	rates       []int    // of each operation, for each value
	ops         []string // of one phase
	typed       []string // the values in the selection, if it lists them
}

func drawSidedImports(t *rapid.T) (s sidedImports) {
	columns := map[string]string{"label.build": "label.build", "store-version": "store_version", "store": "store"}
	s.key = rapid.SampledFrom([]string{"label.build", "store-version", "store"}).Draw(t, "key")
	s.column = columns[s.key]
	sides := rapid.IntRange(2, 3).Draw(t, "sides")
	s.values = rapid.Permutation([]string{"main", "feature", "tuned"}).Draw(t, "values")[:sides]
	s.rates = rapid.Permutation([]int{1100, 2300, 4700}).Draw(t, "rates")[:sides]
	s.ops = rapid.SampledFrom([][]string{{"set"}, {"set", "get"}, {"lock", "unlock"}}).Draw(t, "operations")
	if rapid.Bool().Draw(t, "listed") {
		s.typed = rapid.Permutation(s.values).Draw(t, "typed")
	}
	return s
}

func (s sidedImports) write(t *testing.T) (file string) {
	file = filepath.Join(t.TempDir(), "a.db")
	const guarantees = `"{""durability"":""fsync"",""held_by"":""majority"",""reads"":""linearizable""}"`
	for day, value := range s.values {
		c := buildColumns{"store": "kv", "store_version": "1.0", "label.build": "a"}.with(buildColumns{s.column: value})
		rows := "store,store_version,label.build,nodes,threads,phase,op,repeat,ops,errors,throughput,started_at,guarantees\n"
		for repeat := range 7 {
			for _, op := range s.ops {
				rows += fmt.Sprintf("%s,%s,%s,3,10,load,%s,%d,100000,0,%d,2026-03-0%dT10:0%d:00Z,%s\n",
					c["store"], c["store_version"], c["label.build"], op, repeat, s.rates[day]+7*repeat, day+1, repeat, guarantees)
			}
		}
		testenv.Must(t, os.WriteFile(file+".csv", []byte(rows), 0o600))
		clitest.ExpectExit(t, cmdenv.ExitDone, file, "import", file+".csv")
	}
	return file
}

// baseline applies the documented rule.
func (s sidedImports) baseline() string {
	switch {
	case s.typed != nil:
		return s.typed[0]
	case s.key == "store":
		return slices.Min(s.values)
	}
	return s.values[0]
}

// totalsInSQL returns the median total of each side. An unlock belongs to its lock.
func (s sidedImports) totalsInSQL(t *testing.T, file string) map[string]float64 {
	column := strings.Replace(s.column, "label.build", "labels ->> '$.build'", 1)
	var rows []struct {
		Side  string
		Total float64
	}
	testenv.Must(t, json.Unmarshal(clitest.ArchiveOutput(t, file, "sql", "--json", `select side, median(total) as total from (
		select (select `+column+` from runs where id = run_id) as side, sum(throughput) as total from results where op != 'unlock' group by run_id
	) group by side`), &rows))
	totals := map[string]float64{}
	for _, r := range rows {
		totals[r.Side] = r.Total
	}
	return totals
}

// changesInJSON checks the baseline, the totals and the signs of `compare --json`, and returns its changes in percent.
func (s sidedImports) changesInJSON(t *testing.T, output []byte, totals map[string]float64) (changes []float64) {
	var document struct {
		Differences []struct {
			Sides  []struct{ Side string }
			Tables []struct {
				Metric string
				Rows   []struct {
					Op    string
					Cells []struct {
						Estimate   struct{ Value float64 }
						Difference struct{ Effect float64 }
					}
				}
			}
		}
	}
	testenv.Must(t, json.Unmarshal(output, &document))
	expectBaselines(t, string(output), s.baseline())
	d := document.Differences[0]
	hasTotal := false
	for _, table := range d.Tables {
		for _, row := range table.Rows {
			isTotal := table.Metric == "throughput" && (row.Op == "" || len(s.ops) == 1 || row.Op == "lock")
			hasTotal = hasTotal || isTotal
			for i, cell := range row.Cells {
				changes = append(changes, 100*cell.Difference.Effect)
				total := totals[d.Sides[i].Side]
				if isTotal && (cell.Estimate.Value != total || (cell.Difference.Effect > 0) != (total > totals[s.baseline()])) {
					t.Errorf("JSON has %+v for %s, and SQL the totals %v", cell, d.Sides[i].Side, totals)
				}
			}
		}
	}
	if !hasTotal {
		t.Errorf("JSON has no total:\n%s", output)
	}
	return changes
}

var (
	htmlTablePattern = regexp.MustCompile(`(?s)<table.*?</table>`)
	htmlTagPattern   = regexp.MustCompile(`(<[^>]*>|\s)+`)
	selectedLink     = regexp.MustCompile(`aria-current[^>]*>([^<]*)<`)
	// testedChange and testedLead match a difference that is followed by its interval.
	testedChange = regexp.MustCompile(`([+−][\d.]+)\pZ%[\pZ|]+\(`)
	testedLead   = regexp.MustCompile(`×[\pZ|]+\(`)
)

// comparingTables returns those tables of a page, a text or a Markdown document that test differences.
func comparingTables(view string) string {
	tables := strings.Split(view, "\n\n")
	if strings.Contains(view, "<table") {
		tables = htmlTablePattern.FindAllString(view, -1)
		for i, table := range tables {
			tables[i] = html.UnescapeString(htmlTagPattern.ReplaceAllString(table, " "))
		}
	}
	tables = slices.DeleteFunc(tables, func(table string) bool { return !testedChange.MatchString(table) && !testedLead.MatchString(table) })
	return strings.Join(tables, "\n")
}

// expectView checks that a view has every total, that of the baseline first, and only the changes of JSON.
func (s sidedImports) expectView(t *testing.T, name, view string, totals map[string]float64, changes []float64) {
	view = comparingTables(view)
	first := strings.Index(view, format.Number(totals[s.baseline()]))
	for side, total := range totals {
		if at := strings.Index(view, format.Number(total)); at < 0 || at < first {
			t.Errorf("%s lacks the total %g of %s, or has it before that of %s:\n%s", name, total, side, s.baseline(), view)
		}
	}
	printed := testedChange.FindAllStringSubmatch(view, -1)
	if len(printed) == 0 && s.key != "store" {
		t.Errorf("%s has no change:\n%s", name, view)
	}
	for _, change := range printed {
		percent, err := strconv.ParseFloat(strings.Replace(change[1], "−", "-", 1), 64)
		testenv.Must(t, err)
		if !slices.ContainsFunc(changes, func(exact float64) bool { return math.Abs(exact-percent) <= 0.5 }) {
			t.Errorf("%s has the change %s, and JSON %v:\n%s", name, change[1], changes, view)
		}
	}
}

func (s sidedImports) checkViews(t *testing.T) {
	file := s.write(t)
	selected := "experiment:1..3"
	if s.typed != nil {
		selected += " " + s.key + ":" + strings.Join(s.typed, ",")
	}
	output := func(command string) []byte {
		return clitest.ArchiveOutput(t, file, append(strings.Fields(command), selected)...)
	}
	compare := "compare --by " + s.key
	totals := s.totalsInSQL(t, file)
	changes := s.changesInJSON(t, output(compare+" --json"), totals)
	for _, command := range []string{compare, compare + " --format markdown", "report", "report --format markdown"} {
		if len(s.values) > 2 { // otherwise the answer may be only the list of changes over time
			command += " --notes"
		}
		s.expectView(t, command, string(output(command)), totals, changes)
	}
	address := clitest.Served(t, file) + "compare?select=" + url.QueryEscape(selected)
	if len(s.values) > 2 {
		address += "&notes=yes"
	}
	s.expectView(t, address, clitest.PageAt(t, address), totals, changes)
	address += "&by=" + s.key
	view := clitest.PageAt(t, address)
	s.expectView(t, address, view, totals, changes)
	if selected := selectedLink.FindAllStringSubmatch(view, -1); !slices.ContainsFunc(selected, func(m []string) bool { return m[1] == s.baseline() }) {
		t.Errorf("%s marks the links %q, but not the baseline", address, selected)
	}
}

func TestLawEveryViewHasTheSameBaselineTotalsAndSigns(t *testing.T) {
	testenv.Slow(t)
	lawtest.Check(t, 16, func(r *rapid.T) {
		s := drawSidedImports(r)
		if !t.Run("imports", s.checkViews) {
			r.Fatalf("the views of %+v disagree", s)
		}
	})
}

func TestTickedExperimentsStartFromTheEarlier(t *testing.T) {
	t.Parallel()
	s := sidedImports{key: "label.build", column: "label.build", values: []string{"old", "new"}, rates: []int{4000, 2000}, ops: []string{"set"}}
	file := s.write(t)
	totals := s.totalsInSQL(t, file)
	changes := s.changesInJSON(t, clitest.ArchiveOutput(t, file, "compare", "--by", s.key, "--json"), totals)
	page := clitest.PageAt(t, clitest.Served(t, file)+"compare?experiment=1&experiment=2")
	s.expectView(t, "the page", page, totals, changes)
}
