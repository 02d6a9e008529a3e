package secret

import (
	"regexp"
	"slices"
	"strings"
)

var (
	// namePattern matches what precedes a value: `name=`, `"name":`, `--name `, a line of
	// redis.conf, or a selection term. Exactly one group matches, which is the name.
	namePattern = regexp.MustCompile(`([\w.-]+)(?:=| = )|"([\w.-]+)": ?|(?:^|[\s"'=])(--?[A-Za-z][\w.-]*)\s+|` +
		`\b(requirepass|masterauth) +|\b(?:env|option|label)\.([\w.-]+):`)
	urlPattern = regexp.MustCompile(`([A-Za-z][A-Za-z0-9+]*)://`)
	// addressPattern matches user:password@ before host:port or a MySQL address.
	addressPattern = regexp.MustCompile(`([\w.-]+:)([^\s/]\S*?)@(?:(?:tcp|unix)\(|[\w.-]+:\d|\[[0-9a-fA-F:]+\]:\d)`)
	portPattern    = regexp.MustCompile(`^[^:]*:\d+[/,?]|^\[`)
	// In URLs of these schemes, a user name without a password is a token.
	tokenSchemes = []string{"http", "https", "nats", "redis", "rediss", "tls", "ws", "wss"}
)

const spaces = " \t\r\n"

// textForm says what may surround a secret in a text.
type textForm int

const (
	settingText textForm = iota // one value, such as a list of flags or a connection string
	fileText                    // punctuation after a secret is not part of it
	messageText                 // like fileText, and a sentence may mention a setting without its value
)

// sentencePattern matches the words with which a sentence continues, as in "requirepass cannot be set".
var sentencePattern = regexp.MustCompile(`^[a-z]{1,11}[,:;.]? +\pL`)

// nested masks the secrets inside a text.
func (s *Set) nested(text string, form textForm) string { return s.nestedBy(start, text, form) }

func (s *Set) nestedBy(find rule, text string, form textForm) string {
	prose := form != settingText
	if strings.Contains(text, "@") {
		text = s.addresses(s.urls(text))
	}
	var out strings.Builder
	copied := 0
	for from := 0; from < len(text); {
		piece := beforeNextComma(text[from:])
		var match []int
		if strings.ContainsAny(piece, "=:\f"+spaces) {
			match = namePattern.FindStringSubmatchIndex(piece)
		}
		if match == nil {
			from += len(piece)
			continue
		}
		group := 2 + slices.IndexFunc(match[2:], func(at int) bool { return at >= 0 }) // the one group that matched
		nameAt := from + match[group]
		name := text[nameAt : from+match[group+1]]
		from += match[1]
		if kindOf(name) == ordinary {
			continue
		}
		begin, end := extent(text, nameAt, from, prose)
		separator, value := text[nameAt+len(name):from], text[begin:end]
		spaced := strings.TrimSpace(separator) == ""
		switch {
		case spaced && strings.HasPrefix(text[from:], "-"): // the next flag
			continue
		case spaced && form == messageText && sentencePattern.MatchString(text[from:]): // a secret of the user's is already masked
			continue
		case separator[0] == '"' && begin == from: // not a JSON string
			continue
		}
		at, ok := find(name, value)
		if before := strings.TrimRight(text[:nameAt], `'"= `); strings.HasSuffix(before, "label.") || strings.HasSuffix(before, "--label") {
			at, ok = labelStart(name, value)
		}
		if ok && (!prose || !strings.HasPrefix(value[at:], Mask)) {
			if at > 0 {
				nameAt = begin
			}
			s.remember(text[nameAt:begin+at], value[at:])
			out.WriteString(text[copied:begin+at] + Mask)
			copied, from = end, end
		}
	}
	return out.String() + text[copied:]
}

// extent returns the bounds, without quotes, of the value that begins at text[from].
func extent(text string, nameAt, from int, prose bool) (begin, end int) {
	if end, ok := closingQuote(text, from); ok {
		return from + 1, end
	}
	stops := spaces
	if nameAt > 0 {
		switch c := text[nameAt-1]; c {
		case '?', '&':
			stops += "&"
		case ';':
			stops += ";"
		case '"', '\'': // as in "-Dx.password=two words"
			if end, ok := closingQuote(text, nameAt-1); ok && end >= from && !prose {
				return from, end
			}
		}
	}
	value := text[from:]
	if n := strings.IndexAny(value, stops); n >= 0 {
		value = value[:n]
	}
	if prose && !strings.Contains(value, Mask) {
		value = strings.TrimRight(value, "\"'`,:;)]}")
	}
	return from, from + len(value)
}

// closingQuote returns the position of the quotation mark that closes the one at text[open].
func closingQuote(text string, open int) (int, bool) {
	if open >= len(text) || text[open] != '"' && text[open] != '\'' {
		return 0, false
	}
	for i := open + 1; i < len(text); i++ {
		switch {
		case text[i] == '\\', text[open] == '\'' && strings.HasPrefix(text[i:], "''"):
			i++
		case text[i] == text[open]:
			return i, true
		}
	}
	return 0, false
}

// urls masks the user information of URLs. Passwords are often not percent-encoded, so the
// user information extends to the URL's last @.
func (s *Set) urls(text string) string {
	var out strings.Builder
	copied := 0
	matches := urlPattern.FindAllStringSubmatchIndex(text, -1)
	for i, match := range matches {
		rest := text[match[1]:]
		if i+1 < len(matches) {
			rest = text[match[1]:matches[i+1][0]]
		}
		if n := strings.IndexAny(rest, spaces); n >= 0 {
			rest = rest[:n]
		}
		info := rest[:max(strings.LastIndexByte(rest, '@'), 0)]
		user, _, hasPassword := strings.Cut(info, ":")
		begin, end := match[1], match[1]+len(info)
		switch {
		case portPattern.MatchString(info), strings.ContainsAny(user, "/?"): // the @ comes after the host
			continue
		case hasPassword:
			begin += len(user) + 1
		case !slices.Contains(tokenSchemes, strings.ToLower(text[match[2]:match[3]])):
			continue
		}
		if begin < end {
			s.remember(text[match[0]:begin], text[begin:end])
			out.WriteString(text[copied:begin] + Mask)
			copied = end
		}
	}
	return out.String() + text[copied:]
}

// addresses masks the passwords of addresses that have no scheme.
func (s *Set) addresses(text string) string {
	var out strings.Builder
	copied := 0
	for _, match := range addressPattern.FindAllStringSubmatchIndex(text, -1) {
		user, password := text[match[2]:match[3]], text[match[4]:match[5]]
		if user == "ssh:" || strings.Contains(password, "://") { // ssh:user@host:22 names a host
			continue
		}
		s.remember(user, password)
		out.WriteString(text[copied:match[4]] + Mask)
		copied = match[5]
	}
	return out.String() + text[copied:]
}

// beforeNextComma returns the text up to the next comma after its first byte. A match of namePattern has a separator
// and no comma, so the slow search can skip the long lists of numbers in a plugin's report.
func beforeNextComma(text string) string {
	before, _, _ := strings.Cut(text[1:], ",")
	return text[:1+len(before)]
}
