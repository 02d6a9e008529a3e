package exchange

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"unicode"

	"github.com/benchctl/benchctl/internal/values/input"
	"github.com/benchctl/benchctl/internal/values/limits"
)

// csvScanner splits text into rows of trimmed cells. It can start at any line, and
// limits the length of a row that spans lines.
type csvScanner struct {
	rest      []byte
	separator rune
	line      int // line number of the last row returned
	spanned   int // number of additional lines that the last row spans
}

// next returns the next row that is not empty, or io.EOF.
func (s *csvScanner) next() ([]string, error) {
	for len(s.rest) > 0 {
		s.line, s.spanned = s.line+s.spanned+1, 0
		line, rest, _ := bytes.Cut(s.rest, []byte("\n"))
		var row []string
		switch {
		case len(bytes.TrimLeft(line, ",; \t")) == 0:
			s.rest = rest
		case bytes.IndexByte(line, '"') < 0:
			row, s.rest = strings.Split(string(line), string(s.separator)), rest
		default:
			var err error
			if row, err = s.quotedRow(); err != nil {
				return nil, err
			}
		}
		empty := true
		for i := range row {
			row[i] = input.Trim(row[i])
			empty = empty && row[i] == ""
		}
		if !empty {
			return row, nil
		}
	}
	return nil, io.EOF
}

var errQuote = errors.New(`misplaced or unclosed quote: put the whole cell in quotes, and write a quote inside it as ""`)

// quotedRow reads a row that has a quotation mark. As in spreadsheets, the mark is special only
// at the start of a cell. The LazyQuotes of encoding/csv would also let an unclosed quote
// swallow the following rows.
func (s *csvScanner) quotedRow() (row []string, err error) {
	longest := limits.ImportLineLength.Int() + 1
	window := s.rest[:min(len(s.rest), longest+1)]
	rest := window
	for more := true; more && err == nil; {
		var cell []byte
		cell, rest, err = s.cutCell(rest)
		row = append(row, string(cell))
		more = len(rest) > 0 && rest[0] != '\n'
		rest = rest[min(len(rest), 1):]
	}
	end := len(window) - len(rest)
	switch {
	case end > longest:
		return nil, fmt.Errorf("%w; check for an unclosed quote", limits.ImportLineLength.Exceeded())
	case err != nil:
		return nil, err
	}
	s.spanned, s.rest = bytes.Count(s.rest[:end-1], []byte("\n")), s.rest[end:]
	return row, nil
}

// cutCell returns the first cell of a text, and the rest from the cell's separator or line end.
func (s *csvScanner) cutCell(text []byte) (cell, rest []byte, err error) {
	ends := func(r rune) bool { return r == s.separator || r == '\n' }
	pads := func(r rune) bool { return unicode.IsSpace(r) && !ends(r) }
	quote := []byte(`"`)
	rest, quoted := bytes.CutPrefix(bytes.TrimLeftFunc(text, pads), quote)
	if !quoted {
		if end := bytes.IndexFunc(text, ends); end >= 0 {
			return text[:end], text[end:], nil
		}
		return text, nil, nil
	}
	for {
		part, after, closed := bytes.Cut(rest, quote)
		if !closed {
			return nil, nil, errQuote
		}
		cell, rest = append(cell, part...), after
		if !bytes.HasPrefix(rest, quote) {
			break
		}
		cell, rest = append(cell, '"'), rest[1:]
	}
	rest = bytes.TrimLeftFunc(rest, pads)
	if len(rest) > 0 && !ends(rune(rest[0])) {
		return nil, rest, errQuote
	}
	return cell, rest, nil
}
