package storename

import (
	"regexp"
	"strings"
)

var (
	// wordOrLiteral matches a word, or a text that must not be renamed: a quotation, a flag with its value, or a command.
	wordOrLiteral = regexp.MustCompile("`[^`]*`" + `|"[^"]*"|--\S+ \S+|benchctl (?:stores|plugin \S+) \S+|etcd's fio|ZooKeeper's Java|[^\s(]+`)
	// mention matches a word that is only a name with its punctuation, unlike an option, a selection or a path.
	mention = regexp.MustCompile(`^(` + Pattern + `)(?:'s)?[.,;:?)]*$`)
	release = regexp.MustCompile(`^ v?\d+\.\d[\d.]*(?:$|[^\d.×])`)
	// modifier matches the end of a text that an adjective or a common noun follows, but never a name.
	modifier = regexp.MustCompile(`(?i)(?:^|[ (])(?:the|an?|its|their|this|each|every|too|\S+× as) $`)
)

// InArchivedText names the stores in a text from the archive, such as an old warning. Any other text gets
// its names when it is written.
func (n Names) InArchivedText(text string) string {
	var b strings.Builder
	done := 0
	for _, at := range wordOrLiteral.FindAllStringIndex(text, -1) {
		parts := mention.FindStringSubmatch(text[at[0]:at[1]])
		if parts == nil || isEnglish(text[:at[0]], parts[1]) {
			continue
		}
		word := parts[1]
		b.WriteString(text[done:at[0]])
		done = at[0] + len(word)
		if release.MatchString(text[done:]) {
			b.WriteString(Label(word))
		} else {
			b.WriteString(n.Name(n.storeSpelled(word)))
		}
	}
	return b.String() + text[done:]
}

// storeSpelled returns the store whose [Label] is a word, or else the word.
func (n Names) storeSpelled(word string) string {
	for store := range n.stores {
		if Label(store) == word && n.stores[word] == nil {
			return store
		}
	}
	return word
}

// isEnglish reports whether a word that a store may be called has its ordinary meaning, as in "the old leader".
func isEnglish(before, word string) bool {
	return word == Driver(word) && products[strings.ToLower(word)] == "" && modifier.MatchString(before)
}
