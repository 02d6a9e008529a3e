package secret

import (
	"regexp"
	"strings"
)

var (
	fieldPattern = regexp.MustCompile(`((?:[\w-]+/)?[\w.-]+)["']?[ \t]*:[ \t]*`)
	// headerPattern matches a value that continues on the following lines.
	headerPattern = regexp.MustCompile(`^([|>][-+0-9]*)?$`)
	itemPattern   = regexp.MustCompile(`^\s*(- +)?`)
	// labelsPattern matches the first line of labels or parameters that continue on further lines.
	labelsPattern = regexp.MustCompile(`^["']?(labels|params)["']?\s*:[^}]*$`)
)

// YAML masks the text of an experiment file, including its comments. It works on lines,
// because it must keep the layout and cope with invalid YAML.
func (s *Set) YAML(text string) string {
	lines := strings.Split(text, "\n")
	var open string // the secret field whose value may continue
	var column int  // of that field's name
	depth := 0      // of brackets and braces
	var wrapped wrappedValue
	labelsColumn := -1 // of the enclosing field `labels` or `params`, if any
	for i, line := range lines {
		indent := len(line) - len(strings.TrimLeft(line, " \t"))
		item := itemPattern.FindString(line)
		if text := strings.TrimSpace(line); text != "" && text[0] != '#' && indent <= labelsColumn {
			labelsColumn = -1
		}
		if labelsPattern.MatchString(line[len(item):]) {
			labelsColumn = len(item)
		}
		continues := open != "" && (indent > column || indent == column && len(item) > indent)
		switch {
		case strings.TrimSpace(line) == "":
		case wrapped.name != "":
			name, end := wrapped.name, wrapped.end(line, indent)
			rest := ""
			if end < len(line) {
				rest, open, column, wrapped = s.fields(line[end:], depth, false)
			}
			lines[i] = line[:indent] + s.Value(name, line[indent:end]) + rest
			line = line[end:]
			continues = false
		case continues:
			lines[i] = item + s.scalar(open, line[len(item):])
		default:
			lines[i], open, column, wrapped = s.fields(line, depth, labelsColumn >= 0)
		}
		if code, _, _ := strings.Cut(" "+line, " #"); !continues {
			depth = max(depth+nesting(code), 0)
		}
	}
	return s.nested(s.HideExact(strings.Join(lines, "\n")), fileText)
}

// wrappedValue is a secret inside braces that reaches the end of its line, so it may continue.
type wrappedValue struct {
	name  string
	quote string // its opening quotation mark, if any
}

// end returns the end of the value on a later line, whose text begins at line[from].
func (w wrappedValue) end(line string, from int) int {
	if w.quote != "" {
		if end, ok := closingQuote(w.quote+line[from:], 0); ok {
			return from + end - 1
		}
	} else if n := strings.IndexAny(line[from:], ",}"); n >= 0 {
		return from + n
	}
	return len(line)
}

func nesting(text string) int {
	return strings.Count(text, "{") + strings.Count(text, "[") - strings.Count(text, "}") - strings.Count(text, "]")
}

// fields masks the secret fields in one line. It also returns the name and the column of a
// secret field whose value may continue on the next line.
func (s *Set) fields(line string, depth int, inLabels bool) (masked, open string, column int, wrapped wrappedValue) {
	var out strings.Builder
	copied := 0
	for _, match := range fieldPattern.FindAllStringSubmatchIndex(line, -1) {
		name, from := line[match[2]:match[3]], match[1]
		if match[0] < copied || kindOf(name) == ordinary || !startsField(line[:match[0]]) {
			continue
		}
		flow := depth+nesting(line[:from]) > 0
		end := scalarEnd(line, from, flow)
		if flow && from < end && !strings.Contains(line[:from], "#") {
			switch _, closed := closingQuote(line, from); {
			case closed:
			case line[from] == '"' || line[from] == '\'':
				end, wrapped = len(line), wrappedValue{name, line[from : from+1]}
			case strings.TrimSpace(line[end:]) == "":
				wrapped = wrappedValue{name: name}
			}
		}
		value := line[from:end]
		if !headerPattern.MatchString(value) && isLabel(line[:match[0]], inLabels) {
			if _, ok := labelStart(name, strings.Trim(value, `"'`)); !ok {
				wrapped = wrappedValue{}
				continue
			}
		}
		if !flow && !strings.Contains(line[:from], "#") || value == "" {
			open, column = name, len(strings.TrimRight(line[:match[0]], `"'`))
		}
		if !headerPattern.MatchString(value) {
			out.WriteString(line[copied:from] + s.scalar(name, value))
			copied = end
		}
	}
	return out.String() + line[copied:], open, column, wrapped
}

// isLabel reports whether the field after the given start of a line is a label or parameter.
// `inLabels` is the answer if no brace precedes the field.
func isLabel(before string, inLabels bool) bool {
	brace := strings.LastIndexAny(before, "{}")
	if brace < 0 {
		return inLabels
	}
	parent := strings.TrimRight(before[:brace], spaces+`:"'`)
	return before[brace] == '{' && (strings.HasSuffix(parent, "labels") || strings.HasSuffix(parent, "params"))
}

// startsField reports whether a field's name can follow the given start of a line.
func startsField(before string) bool {
	before = strings.TrimRight(before, " \t\"'")
	return before == "" || strings.ContainsAny(before[len(before)-1:], "{[,-#:")
}

// scalarEnd returns the end of the value that begins at line[from].
func scalarEnd(line string, from int, flow bool) int {
	if end, ok := closingQuote(line, from); ok {
		if rest := strings.TrimLeft(line[end+1:], spaces); rest == "" || strings.ContainsAny(rest[:1], ",}]#") {
			return end + 1
		}
	}
	value := line[from:]
	if strings.HasPrefix(value, "#") {
		return from
	}
	if end := strings.LastIndexByte(value, ']'); end > 0 && value[0] == '[' {
		return from + end + 1
	}
	value, _, _ = strings.Cut(value, " #")
	if n := strings.IndexAny(value, ",}"); flow && n >= 0 {
		value = value[:n]
	}
	return from + len(strings.TrimRight(value, spaces))
}

// scalar masks a value and keeps its quotation marks.
func (s *Set) scalar(name, value string) string {
	if end, ok := closingQuote(value, 0); ok && end == len(value)-1 {
		return value[:1] + s.Value(name, value[1:end]) + value[end:]
	}
	if _, ok := start(name, value); ok && strings.ContainsAny(value[:1], `['"`) { // a list, or misplaced quotes: an error may repeat any part
		for _, part := range strings.FieldsFunc(value, func(r rune) bool { return strings.ContainsRune(`[],'" `, r) }) {
			s.Value(name, part)
		}
	}
	return s.Value(name, value)
}
