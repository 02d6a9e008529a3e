package exchange

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/internal/plan/nextcommand"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// findDecimalMark decides how to read numbers such as 1.234.
func (t *csvTable) findDecimalMark() error {
	for i, c := range t.columns[:t.width] {
		if !c.isNumeric() {
			continue
		}
		for _, row := range t.rows {
			number, _ := splitCell(row.cell(i))
			t.decimal.Observe(number)
		}
	}
	choice := t.options.settings[decimalMark]
	if choice == "" {
		return nil
	}
	given := input.Point
	if choice == "comma" {
		given = input.Comma
	}
	if t.decimal != 0 && t.decimal&given == 0 {
		return inFile(t.file, fmt.Errorf("its numbers contradict a decimal %s", choice))
	}
	t.decimal = given
	return nil
}

// askAboutDecimalMark is called for a cell that was not read as a number, which may be for lack of a decimal mark.
func (t *csvTable) askAboutDecimalMark(column, cell string) {
	if _, err := input.Point.Number(cell); t != nil && err == nil {
		problem := fmt.Sprintf("%s %s in line %d is ambiguous: say whether the decimal mark is a point or a comma",
			t.titleOf(column), input.Quote(cell), t.line)
		t.missing.Add(problem, Answer{Text: decimalMark + "=MARK"})
		t.decimal = input.Point // for trying the other rows
	}
}

// findNumericParams gives each number one spelling, in the parameters whose cells are all numbers.
func (t *csvTable) findNumericParams() error {
	var values int64
	for i := range t.width {
		c := &t.columns[i]
		if c.name != "params" || c.key == "" || c.keepsText || c.value != "" {
			continue
		}
		cells := map[string]bool{}
		keepsMarks := t.isName(c, "-") // marks for a missing value are ordinary values in this column
		for _, row := range t.rows {
			cell := row.cell(i)
			if cell == "" || !keepsMarks && isMissingCell(cell) {
				continue
			}
			labelsTotal := labelsSummaryRow(cell) && t.kindOf(t.unpack(row)) == totalRow
			if !labelsTotal {
				cells[cell] = true
			}
		}
		values += int64(len(cells))
		if values > limits.ImportPairs.Max { // the rows would exceed it too, but the spellings take memory before they are read
			return inFile(t.file, errTooManyPairs)
		}
		spellings := t.spellNumbers(cells)
		numbers := slices.Compact(slices.Sorted(maps.Values(spellings)))
		areNames := len(numbers) < len(spellings) // such as the releases 3.1 and 3.10
		maps.DeleteFunc(spellings, func(cell, plain string) bool { return cell == plain })
		c.plain = maps.Collect(maps.All(spellings)) // a map keeps the memory of deleted entries
		if !areNames {
			// A spelling that the archive has must stay, or its history would end.
			c.spellings = maps.Clone(c.plain)
			maps.DeleteFunc(c.spellings, func(cell, _ string) bool { return t.archived[[2]string{"param." + c.key, cell}] })
		}
	}
	return nil
}

// spellingsIn returns the written and the plain spelling of a row's parameters, where they differ.
func (t *csvTable) spellingsIn(row []string) map[string][2]string {
	var spellings map[string][2]string
	for i, c := range t.columns[:t.width] {
		plain, differs := c.plain[row[i]]
		if !differs {
			continue
		}
		if spellings == nil {
			spellings = map[string][2]string{}
		}
		spellings[c.key] = [2]string{row[i], plain}
	}
	return t.sharedSpellings.Get(fmt.Sprintf("%q", spellings), func() map[string][2]string { return spellings })
}

// spellNumbers returns the plain spelling of each cell, or nil unless all are numbers in the file's convention.
func (t *csvTable) spellNumbers(cells map[string]bool) map[string]string {
	const exactDigits = 15 // a longer number, such as an identifier, would be rounded
	decimal := t.decimal
	for cell := range cells {
		decimal.Observe(cell)
	}
	usesBothMarks := decimal == input.Point|input.Comma
	mayBeLists := decimal == input.Comma && t.decimal == 0 && t.commaSeparated // nothing else in the file has a decimal comma
	if usesBothMarks || mayBeLists {
		return nil
	}
	spellings := map[string]string{}
	for cell := range cells {
		x, err := decimal.Number(cell)
		spellings[cell] = strconv.FormatFloat(x, 'f', -1, 64)
		tooLong := significantDigits(cell) > exactDigits || len(spellings[cell]) > 2*exactDigits
		underflows := x == 0 && strings.ContainsAny(cell, "123456789")
		if err != nil || tooLong || underflows {
			return nil
		}
	}
	return spellings
}

func significantDigits(number string) int { return len(strings.Trim(digitsOf(number), "0")) }

func digitsOf(number string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, number)
}

func (t *csvTable) reportSpellings() {
	for _, c := range t.columns {
		var changes []string
		for _, cell := range slices.Sorted(maps.Keys(c.spellings)) {
			changes = append(changes, cell+" as "+c.spellings[cell])
		}
		if len(changes) > 0 {
			flag := nextcommand.ColumnFlag(c.title, c.meaning()+":text")
			if c.source == exactly {
				flag = nextcommand.ColumnFlag(c.title, "text")
			}
			t.readings = append(t.readings, fmt.Sprintf("%s: in %s, read %s; to keep the spelling, add `%s`",
				t.file, c.meaning(), strings.Join(changes, ", "), flag))
		}
	}
}
