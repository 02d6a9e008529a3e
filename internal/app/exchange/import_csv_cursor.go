package exchange

import (
	"bufio"
	"bytes"
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
)

// csvCursor is a position in a table. A copy reads the same rows again.
type csvCursor struct {
	rest      []byte
	separator rune
	line      int // line number of the last row returned
	spanned   int // number of additional lines that the last row spans

	// Copies share the parser, which keeps only its buffers from one row to the next.
	source *bufio.Reader
	parser *csv.Reader
}

// newCursor returns the position at the start of a text, which has a number of lines above it.
func newCursor(text []byte, separator rune, above int) csvCursor {
	source := bufio.NewReader(nil)
	parser := csv.NewReader(source)
	parser.Comma = separator
	parser.FieldsPerRecord = -1
	parser.TrimLeadingSpace = separator != '\t' // it would remove the tabs between empty cells too
	return csvCursor{rest: text, separator: separator, line: above, source: source, parser: parser}
}

var errQuote = errors.New(`misplaced or unclosed quote: put the whole cell in quotes, and write a quote inside it as ""`)

// next returns the trimmed cells of the next row that is not empty, or io.EOF.
func (c *csvCursor) next() ([]string, error) {
	for len(c.rest) > 0 {
		c.line += c.spanned + 1
		c.spanned = 0
		line, rest, _ := bytes.Cut(c.rest, []byte("\n"))
		if len(bytes.TrimLeft(line, ",; \t")) == 0 {
			c.rest = rest
			continue
		}
		row, err := c.readRow()
		if err != nil {
			return nil, err
		}
		for i := range row {
			row[i] = input.Trim(row[i])
		}
		if slices.ContainsFunc(row, func(cell string) bool { return cell != "" }) {
			return row, nil
		}
	}
	return nil, io.EOF
}

// readRow limits the parser's input, because a csv.Reader has no limit on the length of a row.
func (c *csvCursor) readRow() ([]string, error) {
	longest := limits.ImportLineLength.Int() + 1
	c.source.Reset(bytes.NewReader(c.rest[:min(len(c.rest), longest+1)]))
	start := c.parser.InputOffset()
	row, err := c.parser.Read()
	end := int(c.parser.InputOffset() - start)
	if end > longest {
		return nil, fmt.Errorf("%w; check for an unclosed quote", limits.ImportLineLength.Exceeded())
	}
	if err != nil {
		return nil, errQuote
	}
	c.spanned = bytes.Count(c.rest[:end-1], []byte("\n"))
	c.rest = c.rest[end:]
	return row, nil
}
