package exchange

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/input"
)

// unitColumn is a column whose cells give the units of other columns, such as Unit in the tables of JMH.
type unitColumn struct {
	index   int
	targets []int // the columns that it may describe; a cell describes those that its unit suits
	isOwn   bool  // its heading names its target
	ofRates bool  // some of its cells are units of a rate, so a rate without one is unknown
}

var (
	unitWord     = regexp.MustCompile(`units?(?:ofmeasure(?:ment)?)?(?:·?\d+)?|^uom$`)
	perOperation = regexp.MustCompile(`^(` + timeUnit + `)(?:/|per)(?:` + requestNoun + `|iter|iteration)$`)
)

// findUnitColumns must be called after the other columns are resolved.
func (t *csvTable) findUnitColumns() {
	var own, general []unitColumn
	for i := range t.width {
		u := t.unitColumnAt(i)
		if len(u.targets) == 0 {
			continue
		}
		t.columns[i].givesUnits = true
		t.columns[i].omitted = t.columns[i].name == ""
		if u.isOwn {
			own = append(own, u)
		} else {
			general = append(general, u)
		}
	}
	t.unitColumns = slices.Concat(own, general)
}

// unitColumnAt reads column i as a column of units. The result has no targets if neither the heading nor the cells show units.
func (t *csvTable) unitColumnAt(i int) unitColumn {
	c := t.columns[i]
	u := unitColumn{index: i}
	isUsersSetting := c.source == byUser && c.key != ""
	if !isUsersSetting && (c.name != "" || c.omitted || c.skipped != "") {
		return u
	}
	key := keyOf(c.title)
	subject := unitWord.ReplaceAllString(key, "")
	saysUnit := subject != key
	var filled, rates, times int
	for _, row := range t.rows {
		unit := keyOf(row.cell(i))
		switch {
		case unit == "" || isMissingCell(row.cell(i)):
			continue
		case strings.Contains(unit, "/") && ratePerSecond(unit) > 0, perOperation.MatchString(unit):
			rates++
		case nanoseconds(unit) > 0:
			times++
		}
		filled++
		if !saysUnit && rates < filled {
			return u
		}
		u.ofRates = u.ofRates || ratePerSecond(unit) > 0
	}
	if filled == 0 || isUsersSetting && rates+times == 0 {
		return u
	}
	named := -1 // the column that the heading names, as in "p99 unit"
	if saysUnit && subject != "" {
		named = slices.IndexFunc(t.columns, func(other csvColumn) bool {
			return keyOf(other.title) == subject || other.name != "" && other.name == parseKey(subject).Column
		})
	}
	ofLatencies := saysUnit && slices.Contains([]string{"time", "latency", "lat", "responsetime"}, subject)
	ofResults := subject == "" || slices.Contains([]string{"score", "value", "result", "rate", "metric", "measurement"}, subject) || rates == filled
	u.isOwn = named >= 0 && !ofLatencies
	for j, other := range t.columns[:t.width] {
		var isTarget bool
		switch {
		case u.isOwn:
			isTarget = j == named && other.isResult()
		case ofLatencies:
			isTarget = isLatencyColumn(other.name)
		case ofResults:
			isTarget = isLatencyColumn(other.name) || isRate(other.name) || other.name == "seconds" && subject == ""
		}
		if isTarget {
			u.targets = append(u.targets, j)
		}
	}
	return u
}

// applyUnits writes the cells of the unit columns behind the numbers of a row that have no unit.
func (t *csvTable) applyUnits(row []string) error {
	for _, u := range t.unitColumns {
		err := t.applyUnit(u, row)
		if err != nil {
			title := t.columns[u.index].title
			return fmt.Errorf("column %s: %w; if it does not give the unit of a result, add %s",
				input.Quote(title), err, nextcommand.ColumnFlag(title, "ignore"))
		}
	}
	return nil
}

// applyUnit fails if a unit fits no number, although it might have changed one.
func (t *csvTable) applyUnit(u unitColumn, row []string) error {
	written := strings.Trim(row[u.index], "()[]")
	if isMissingCell(written) {
		written = ""
	}
	var misfit error
	fits := false
	for _, i := range u.targets {
		c := t.columns[i]
		if row[i] == "" || isMissingCell(row[i]) {
			continue
		}
		unit := strings.TrimPrefix(written, "1") // as in 1/s, which would run into the number
		if parts := perOperation.FindStringSubmatch(keyOf(unit)); parts != nil && isLatencyColumn(c.name) {
			unit = parts[1]
		}
		_, own := splitCell(row[i])
		if own == "" {
			own = c.unit
		}
		scale, err := unitScale(c.name, unit)
		ownScale, _ := unitScale(c.name, own) // an unsuitable unit is reported when the cell is read
		switch {
		case err == nil && own == "":
			row[i] += " " + unit
			fits = true
		case err == nil && scale == ownScale:
			fits = true
		case err == nil:
			misfit = fmt.Errorf("the unit %s contradicts the unit %s of column %s", input.Quote(written), input.Quote(own), input.Quote(c.title))
		case own != "", !isRate(c.name) && !u.isOwn: // a latency without a unit is never guessed
		case written != "":
			misfit = fmt.Errorf("%s %w", input.Quote(c.title), err)
		case u.ofRates:
			misfit = fmt.Errorf("the unit of %s is missing", input.Quote(c.title))
		}
	}
	if fits {
		return nil
	}
	return misfit
}
