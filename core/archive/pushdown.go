package archive

import (
	"regexp"
	"slices"
	"strings"
)

// SQLite takes longer to step to a sample than it takes to decode it. A query that only
// counts samples and asks for their latencies, of runs, phases and threads as a whole, is
// therefore answered from what each chunk comes to: see samplestable.

var (
	overSamples = regexp.MustCompile(`(?is)^(\s*select\s)(.+?)(\sfrom\s+samples\b)(.*)$`)
	addedUp     = regexp.MustCompile(`(?i)\b(?:count\s*\(\s*\*|(?:count|min|max|sum|avg)\s*\(\s*latency_ns)\s*\)`)
	renamed     = regexp.MustCompile(`(?i)\sas\s+(\w+)\s*$`)
	call        = regexp.MustCompile(`\b\w+\s*\(`)
	word        = regexp.MustCompile(`\b[a-zA-Z_]\w*`)
	strange     = regexp.MustCompile(`[^\w\s*/+<>=!.,()?\x{E000}-\x{E0FF}-]|--|/\*`)
	// What stands aside while the rest is looked at: texts, and queries of other tables.
	aside = []*regexp.Regexp{
		regexp.MustCompile(`'[^']*'`),
		regexp.MustCompile(`(?i)\(\s*select\b[^()]*(?:\([^()]*\)[^()]*)*\)`),
	}
)

var (
	// besideChunks may stand beside what is added up: everything else needs samples.
	besideChunks = strings.Fields("run_id phase thread where and or not in between is null group order by having asc desc limit offset as round")
	ofSamples    = strings.Fields("samples seq op status intended_ns start_ns latency_ns")
	fromChunks   = map[string]string{
		"count": "coalesce(sum(chunk_count), 0)", "min": "min(chunk_min)", "max": "max(chunk_max)",
		"sum": "sum(chunk_sum)", "avg": "(1.0 * sum(chunk_sum) / sum(chunk_count))",
	}
)

// byChunk returns a query in the form that is answered from whole chunks, or as it is if
// there is none.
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
	if parts == nil || !addedUp.MatchString(parts[2]) || len(held) > 0x100 || strings.ContainsFunc(query, func(r rune) bool { return r >= 0xE000 && r <= 0xE0FF }) {
		return query
	}
	columns, known := splitColumns(parts[2]), besideChunks
	for i, column := range columns {
		if as := renamed.FindStringSubmatch(column); as != nil {
			known = append(slices.Clip(known), strings.ToLower(as[1]))
		} else if addedUp.MatchString(column) {
			columns[i] = column + ` as "` + strings.TrimSpace(column) + `"` // as SQLite names it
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

// isOf reports whether a word, or the name of a call, is one of some.
func isOf(some []string) func(string) bool {
	return func(word string) bool {
		return slices.Contains(some, strings.ToLower(strings.TrimRight(word, "( \t\r\n")))
	}
}

func every(words []string, is func(string) bool) bool {
	return !slices.ContainsFunc(words, func(word string) bool { return !is(word) })
}

// ofChunks puts what chunks come to in the place of what samples do, but for headings.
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

// splitColumns splits at the commas that stand in no brackets.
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
