package exchange

import (
	"fmt"
	"hash/maphash"
	"maps"
	"math/bits"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/nextcommand"
)

// A partition groups the rows of a table: it has a hash for each row, which is equal within a group.
// The sum of two partitions groups the rows by both.
type partition []uint64

var partitionSeed = maphash.MakeSeed()

func (p partition) sizes() map[uint64]int {
	sizes := map[uint64]int{}
	for _, group := range p {
		sizes[group]++
	}
	return sizes
}

// splits reports whether two rows of one of the groups differ in the column.
func (c *unknownCells) splits(groups partition) bool {
	if !c.varies {
		return false
	}
	values := map[uint64]string{}
	for row, group := range groups {
		cell := c.guard.rows[row].cell(c.index)
		value, seen := values[group]
		if seen && value != cell {
			return true
		}
		values[group] = cell
	}
	return false
}

// values groups the rows by the column. Keeping that for every column of a wide table would take too much memory.
func (c *unknownCells) values() partition {
	type cell struct {
		column int
		text   string
	}
	values := make(partition, len(c.guard.rows))
	for i, row := range c.guard.rows {
		values[i] = maphash.Comparable(partitionSeed, cell{c.index, row.cell(c.index)})
	}
	return values
}

func (p partition) add(other partition) {
	for row := range p {
		p[row] += other[row]
	}
}

func (p partition) subtract(other partition) {
	for row := range p {
		p[row] -= other[row]
	}
}

// unknownCells summarizes a column that is not read, and that may hold a setting.
type unknownCells struct {
	index     int
	guard     *setupGuard
	varies    bool
	hasNumber bool
	hasUneven bool // a number is neither round nor a power of two
	score     int
}

// setupGuard finds the unknown columns that tell apart rows which would count as repeats.
type setupGuard struct {
	unknown []*unknownCells
	rows    []packedRow
	runs    partition // by operation and everything that describes a run, including its time
	setups  partition // by operation and setup
}

// watchUnknownColumns must be called before the first row. A column without a heading holds row numbers, such as those of pandas.
func (t *csvTable) watchUnknownColumns() {
	for i, c := range t.columns {
		if c.name == "" && c.title != "" && !c.omitted {
			t.guard.unknown = append(t.guard.unknown, &unknownCells{index: i, guard: &t.guard})
		}
	}
}

func (g *setupGuard) addRow(key rowKey, r *importedRun) {
	if len(g.unknown) == 0 {
		return
	}
	// These fields give the selection keys that can separate series. A run's time, UID and warnings never do.
	setup := fmt.Sprintf("%q %q %q %v %v %s %s", []string{key.phase, key.op, r.Store, r.StoreVersion, r.WorkloadSHA256, r.unknownVersion},
		r.Params, r.Labels, []int{r.Nodes, r.Threads}, maphash.Comparable(partitionSeed, *r.Environment), r.Setup, r.Guarantees)
	g.setups = append(g.setups, maphash.String(partitionSeed, setup))
	g.runs = append(g.runs, maphash.Comparable(partitionSeed, key))
}

// addCells completes the row that was added last.
func (g *setupGuard) addCells(row packedRow) {
	if len(g.unknown) == 0 {
		return
	}
	g.rows = append(g.rows, row)
	for _, c := range g.unknown {
		cell := row.cell(c.index)
		c.varies = c.varies || cell != g.rows[0].cell(c.index)
		if !c.hasUneven {
			c.noteNumber(cell)
		}
	}
}

func (c *unknownCells) noteNumber(cell string) {
	number := cell[:len(cell)-len(strings.TrimLeft(cell, "0123456789.,"))]
	digits := strings.ReplaceAll(strings.ReplaceAll(number, ".", ""), ",", "")
	if digits == "" {
		return
	}
	n, _ := strconv.ParseUint(digits, 10, 64) // an overflow is no power of two
	c.hasNumber = true
	c.hasUneven = len(strings.Trim(digits, "0")) > 2 && bits.OnesCount64(n) != 1
}

// hasEqualRepeats reports whether most setups would have the same number of repeats if the column were a setting.
func (g *setupGuard) hasEqualRepeats(column partition) bool {
	groups := slices.Clone(g.setups)
	groups.add(column)
	rows := map[int]int{}
	for _, size := range groups.sizes() {
		rows[size] += size
	}
	rowsOfCommonestSize := slices.Max(slices.Collect(maps.Values(rows)))
	return 4*rowsOfCommonestSize >= 3*len(groups) // at least three quarters of all rows
}

// settingScore counts the signs that a column's values were chosen, and not measured.
func (t *csvTable) settingScore(c *unknownCells) int {
	const shortSweep = 12
	values := c.values()
	sizes := slices.Collect(maps.Values(values.sizes()))
	recurs := 2*len(sizes) <= len(values) // on average, a value occurs at least twice
	mayBeSweep := recurs || len(sizes) <= shortSweep
	// In a balanced column, the rarest value occurs at least 7/8 as often as the most common one.
	isBalanced := mayBeSweep && 8*slices.Min(sizes) >= 7*slices.Max(sizes) && t.guard.hasEqualRepeats(values)
	precedesRate := !slices.ContainsFunc(t.columns[:c.index], func(other csvColumn) bool { return other.name == "throughput" })
	score := settingScore(t.columns[c.index].title)
	for _, sign := range []bool{recurs, isBalanced, precedesRate, !c.hasUneven, recurs && !c.hasNumber} {
		if sign {
			score++
		}
	}
	return score
}

// chooseSettings returns the likely settings, none of which follows from the rest, and the other columns in which repeats still differ.
func (t *csvTable) chooseSettings() (settings []Answer, others []string) {
	const possible, likely = 2, 3
	groups := slices.Clone(t.guard.setups)
	var candidates, chosen []*unknownCells
	for _, c := range t.guard.unknown {
		if c.splits(groups) {
			c.score = t.settingScore(c)
			candidates = append(candidates, c)
		}
	}
	slices.SortStableFunc(candidates, func(a, b *unknownCells) int { return b.score - a.score })
	for i, c := range candidates {
		isBestGuess := i == 0 && c.score == possible && !t.options.ignoresOthers()
		if (c.score >= likely || isBestGuess) && c.splits(groups) {
			groups.add(c.values())
			chosen = append(chosen, c)
		}
	}
	needed := map[*unknownCells]bool{}
	for _, c := range slices.Backward(chosen) {
		groups.subtract(c.values())
		needed[c] = c.splits(groups)
		if needed[c] {
			groups.add(c.values())
		}
	}
	for _, c := range t.guard.unknown {
		title := t.columns[c.index].title
		if needed[c] {
			settings = append(settings, Answer{Heading: title, Text: t.settingName(title, settings)})
		} else if c.splits(groups) {
			others = append(others, title)
		}
	}
	return settings, others
}

// settingName returns a meaning for a heading that neither a column nor an earlier answer has.
func (t *csvTable) settingName(title string, earlier []Answer) string {
	isTaken := func(name string) bool {
		return slices.ContainsFunc(t.columns, columnOf(name).sameAs) || slices.ContainsFunc(earlier, func(a Answer) bool { return a.Text == name })
	}
	own := columnOf(title)
	if own.name != "" && !own.isResult() && !isTaken(own.meaning()) {
		return own.meaning()
	}
	name := "param." + paramName(title)
	for n := 2; isTaken(name); n++ {
		name = fmt.Sprintf("param.%s_%d", paramName(title), n)
	}
	return name
}

func (o importOptions) ignoresOthers() bool { return o.named[Others].omitted }

// keepSetupsApart asks about the unknown columns in which repeats differ: those that look like settings, and any others
// unless the rows have their own times or UIDs.
func (t *csvTable) keepSetupsApart() {
	splitsRuns := func(c *unknownCells) bool { return c.splits(t.guard.runs) }
	asksAboutAll := len(t.missing.Answers) > 0 || !t.options.ignoresOthers() && slices.ContainsFunc(t.guard.unknown, splitsRuns)
	settings, others := t.chooseSettings()
	if !asksAboutAll && len(settings) == 0 {
		return
	}
	var titles []string
	for _, answer := range settings {
		titles = append(titles, answer.Heading)
		if !slices.ContainsFunc(t.missing.Answers, func(a Answer) bool { return a.Heading == answer.Heading }) {
			t.missing.Answers = append(t.missing.Answers, answer)
		}
	}
	if len(titles) > 0 {
		t.missing.Problems = append(t.missing.Problems, "rows that differ in the unknown "+nameColumns(titles)+
			" look like different setups (if they are repeats, write "+nextcommand.ColumnFlag(titles[0], "ignore")+")")
	}
	if len(others) > 0 && !t.options.ignoresOthers() {
		problem := "repeats differ in the unknown " + nameColumns(others) + ": make any setting a parameter, and ignore the rest"
		t.missing.Add(problem, Answer{Heading: Others, Text: "ignore"})
	}
}

func nameColumns(titles []string) string {
	if len(titles) == 1 {
		return "column " + quoteAll(titles)
	}
	return "columns " + quoteAll(titles)
}
