package archive

import (
	"regexp"
	"slices"
	"strings"
)

// Passing a sample through SQLite as a row costs more than decoding the sample. Some
// queries only count samples or aggregate latencies per run, phase or thread. This file
// rewrites such queries to use the per-chunk totals of package sqlext.

var (
	overSamples = regexp.MustCompile(`(?is)^(\s*select\s)(.+?)(\sfrom\s+samples\b)(.*)$`)
	addedUp     = regexp.MustCompile(`(?i)\b(?:count\s*\(\s*\*|(?:count|min|max|sum|avg)\s*\(\s*latency_ns)\s*\)`)
	renamed     = regexp.MustCompile(`(?i)\sas\s+(\w+)\s*$`)
	call        = regexp.MustCompile(`\b\w+\s*\(`)
	word        = regexp.MustCompile(`\b[a-zA-Z_]\w*`)
	strange     = regexp.MustCompile(`[^\w\s*/+<>=!.,()?\x{E000}-\x{E0FF}-]|--|/\*`)
	// While the query is analyzed, placeholders replace its string literals and any
	// subqueries that read other tables.
	aside = []*regexp.Regexp{
		regexp.MustCompile(`'[^']*'`),
		regexp.MustCompile(`(?i)\(\s*select\b[^()]*(?:\([^()]*\)[^()]*)*\)`),
	}
)

var (
	// besideChunks lists the words that a rewritable query may contain in addition to the
	// aggregates.
	besideChunks = strings.Fields("run_id phase thread warmup where and or not in between is null group order by having asc desc limit offset as round")
	ofSamples    = strings.Fields("samples seq op status intended_ns start_ns latency_ns")
	fromChunks   = map[string]string{
		"count": "coalesce(sum(chunk_count), 0)", "min": "min(chunk_min)", "max": "max(chunk_max)",
		"sum": "sum(chunk_sum)", "avg": "(1.0 * sum(chunk_sum) / sum(chunk_count))",
	}
)

// byChunk rewrites a query to use per-chunk totals. If that is not possible, it returns
// the query unchanged.
func byChunk(query string) string {
	var held []string
	plain := query
	for _, part := range aside {
		plain = part.ReplaceAllStringFunc(plain, func(text string) string {
			if slices.ContainsFunc(word.FindAllString(text, -1), isOf(ofSamples)) && text[0] == '(' {
				return text
			}
			held = append(held, text)
			return string(rune(0xE000 + len(held) - 1))
		})
	}
	parts := overSamples.FindStringSubmatch(plain)
	isPlaceholder := func(r rune) bool { return r >= 0xE000 && r <= 0xE0FF }
	if parts == nil || !addedUp.MatchString(parts[2]) || len(held) > 0x100 || strings.ContainsFunc(query, isPlaceholder) {
		return query
	}
	columns, known := splitColumns(parts[2]), besideChunks
	for i, column := range columns {
		if as := renamed.FindStringSubmatch(column); as != nil {
			known = append(slices.Clip(known), strings.ToLower(as[1]))
		} else if addedUp.MatchString(column) {
			columns[i] = column + ` as "` + strings.TrimSpace(column) + `"` // keep SQLite's default column name
		}
	}
	rest := addedUp.ReplaceAllString(parts[2]+parts[4], " ")
	words, calls := word.FindAllString(rest, -1), call.FindAllString(rest, -1)
	if strange.MatchString(rest) || slices.ContainsFunc(words, isOf(ofSamples)) ||
		!every(words, isOf(known)) || !every(calls, isOf(besideChunks)) {
		return query
	}
	plain = parts[1] + ofChunks(strings.Join(columns, ",")) + parts[3] + ofChunks(parts[4])
	for i, text := range slices.Backward(held) {
		plain = strings.ReplaceAll(plain, string(rune(0xE000+i)), text)
	}
	return plain
}

// isOf returns a function that reports whether a word or function name is in the list
// `some`.
func isOf(some []string) func(string) bool {
	return func(word string) bool {
		return slices.Contains(some, strings.ToLower(strings.TrimRight(word, "( \t\r\n")))
	}
}

func every(words []string, is func(string) bool) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !is(word) })
}

// ofChunks replaces aggregates over samples with aggregates over chunks, except inside
// quoted column names.
func ofChunks(text string) string {
	quoted := strings.Split(text, `"`)
	for i := 0; i < len(quoted); i += 2 {
		quoted[i] = addedUp.ReplaceAllStringFunc(quoted[i], func(sum string) string {
			name, _, _ := strings.Cut(sum, "(")
			return fromChunks[strings.ToLower(strings.TrimSpace(name))]
		})
	}
	return strings.Join(quoted, `"`)
}

// splitColumns splits a select list at the commas outside parentheses.
func splitColumns(list string) []string {
	var columns []string
	depth, begin := 0, 0
	for i, c := range list {
		switch {
		case c == '(':
			depth++
		case c == ')':
			depth--
		case c == ',' && depth == 0:
			columns, begin = append(columns, list[begin:i]), i+1
		}
	}
	return append(columns, list[begin:])
}
