package advicetest

import (
	"regexp"
	"strings"
)

// Advice is a suggestion in benchctl's output.
type Advice struct {
	Kind adviceKind
	Text string
}

type adviceKind string

// The kinds of advice.
const (
	CommandAdvice   adviceKind = "command"
	ExampleAdvice   adviceKind = "example" // a command that may name files or runs which the user does not have
	flagAdvice      adviceKind = "flags"
	SelectionAdvice adviceKind = "selection"
	spellingAdvice  adviceKind = "spelling" // replaces a word of the command line
)

var (
	quotedCommand = regexp.MustCompile("(as in |such as )?`(benchctl [^`]+)`")
	// lineCommand matches a command that ends a line. After an unknown label, only a command's name tells it from prose.
	lineCommand = regexp.MustCompile(`(?m)(?:^ +|(?:resume|repeats|here|etails|draw it|verdict|longer|run): )(benchctl [a-z].*)$` +
		`|: (benchctl (?:archive|bisect|clean|compare|experiments|export|history|import|plot|plugin|report|run|show|sql|suite|workload) .*)$`)
	advisedFlags = regexp.MustCompile("\\b(?:add|pass|use|change|raise|(?:directory|path|archive|time|it|one|others) with)\\s+" +
		"(?:`(--[^`]+)`|(?m:((?:--[a-z-]+ [^\\s,;]+ ?)+)$)|(--[a-z-]+))")
	advisingClause = regexp.MustCompile(`\b(?:write|add|adding|select|as in|such as|did you mean) [^;\n]*`)
	advisedTerm    = regexp.MustCompile("(?:^|[ `'])((?:NOT )?[a-z][\\w.-]*:(?:\"[^\"]*\"|[^\\s`'\"?)])+)")
	// otherNotation matches what only resembles a term: a pattern, a target, a fault, a URL, an address, a host or an image.
	otherNotation = regexp.MustCompile(`key:value|user:password|[<>]|:\w+@\d+m?s|://|^(localhost|ssh|kube|auto|failover|debian):`)
	meantWords    = regexp.MustCompile("did you mean ([^`\n]+?)\\?")
	placeholder   = regexp.MustCompile(`\b(N|[A-Z][A-Z_]{2,}\d*)\b|…|\{`)
	operator      = regexp.MustCompile(`\b(NOT|AND)\b`)
	shellPiece    = regexp.MustCompile(`'[^']*'|"[^"]*"|\\.|[^\s'"\\]+`)
	shellWord     = regexp.MustCompile(`(?:` + shellPiece.String() + `)+`)
)

// AdviceIn returns the advice that a text gives.
func AdviceIn(text string) (all []Advice) {
	text = strings.ReplaceAll(text, " \\\n", " ")
	text = strings.ReplaceAll(text, "benchctl: benchctl ", "") // an error that begins with the command's name
	for _, match := range quotedCommand.FindAllStringSubmatch(text, -1) {
		kind := CommandAdvice
		if match[1] != "" {
			kind = ExampleAdvice
		}
		all = append(all, Advice{kind, match[2]})
	}
	for _, match := range lineCommand.FindAllStringSubmatch(text, -1) {
		all = append(all, Advice{CommandAdvice, strings.Join(match[1:], "")})
	}
	for _, match := range advisedFlags.FindAllStringSubmatch(text, -1) {
		all = append(all, Advice{flagAdvice, strings.Join(match[1:], "")})
	}
	text = lineCommand.ReplaceAllString(quotedCommand.ReplaceAllString(text, ""), "")
	for _, clause := range advisingClause.FindAllString(text, -1) {
		if strings.Contains(clause, "host:port") { // its example is an address
			continue
		}
		for _, match := range advisedTerm.FindAllStringSubmatch(clause, -1) {
			if !otherNotation.MatchString(match[1]) {
				all = append(all, Advice{SelectionAdvice, withoutPunctuation(match[1])})
			}
		}
	}
	for _, match := range meantWords.FindAllStringSubmatch(text, -1) {
		for word := range strings.SplitSeq(match[1], " or ") {
			if !advisedTerm.MatchString(word) {
				all = append(all, Advice{spellingAdvice, word})
			}
		}
	}
	return all
}

// withoutPunctuation removes the sentence's punctuation from a term, but keeps an open range.
func withoutPunctuation(term string) string {
	term = strings.TrimRight(term, ",:")
	if strings.HasSuffix(term, "..") {
		return term
	}
	return strings.TrimSuffix(term, ".")
}

func hasPlaceholder(text string) bool {
	return placeholder.MatchString(operator.ReplaceAllString(text, ""))
}

// SplitWords splits a command line as a shell does, without any expansion.
func SplitWords(line string) []string {
	words := shellWord.FindAllString(line, -1)
	for i, word := range words {
		words[i] = shellPiece.ReplaceAllStringFunc(word, func(piece string) string {
			switch piece[0] {
			case '\'', '"':
				return piece[1 : len(piece)-1]
			case '\\':
				return piece[1:]
			}
			return piece
		})
	}
	return words
}
