package storename

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// This file names the stores in a text that is already written, such as an archived warning.

var (
	// wordOrLiteral matches a word, or a text that must stay: a quotation, a flag with its value, a command, or
	// a term in which a product is no side.
	wordOrLiteral = regexp.MustCompile("`[^`]*`" + `|"[^"]*"|--\S+ \S+|benchctl (?:stores|plugin \S+) \S+|etcd's fio|ZooKeeper's Java|[^\s(]+`)
	// mention matches a word that is only a name with its punctuation, unlike an option, a selection or a path.
	mention      = regexp.MustCompile(`^(` + Pattern + `)(?:'s)?[.,;:?)]*$`)
	otherRelease = regexp.MustCompile(`^ v?\d+\.\d+\.\d`)
	// modifier matches the end of a text that an adjective or a common noun follows, but never a name.
	modifier = regexp.MustCompile(`(?i)(?:^|[ (])(?:the|an?|its|their|this|each|every|too|\S+× as) $`)
)

// Renamer returns a function that names the stores in a warning, and leaves the words that may be the user's.
// Applying it twice changes nothing more.
func (n Names) Renamer() func(text string) string { return n.renamer(subject.mayOwn) }

// ProseRenamer is like [Names.Renamer] for any text, and so leaves every word that the user also gave to something else.
// It serves the views whose writers do not call [Names.Name] yet.
func (n Names) ProseRenamer() func(text string) string {
	return n.renamer(func(subject, string, string) bool { return true })
}

// renamer leaves a word between two texts if a subject that has this word `owns` it there.
func (n Names) renamer(owns func(s subject, before, after string) bool) func(text string) string {
	names := map[string]string{}
	var releases []string
	for store, d := range n.stores {
		names[store] = n.Name(store)
		if n.stores[Label(store)] == nil {
			names[Label(store)] = names[store]
		}
		for _, version := range d.versions {
			_, release := splitVersion(store, version)
			releases = append(releases, " "+release)
		}
	}
	for _, r := range n.sides.Renames {
		if r.Key == "store" { // a warning may name a store that has no result
			names[r.Value] = r.Name
			names[Label(r.Value)] = cmp.Or(names[Label(r.Value)], r.Name)
		}
	}
	rename := func(word, rest string) string {
		hasVersion := otherRelease.MatchString(rest) || slices.ContainsFunc(releases, func(release string) bool {
			after, found := strings.CutPrefix(rest, release)
			return found && (after == "" || strings.ContainsAny(after[:1], " \n.,;:?)'"))
		})
		if hasVersion || names[word] == "" {
			return Label(word)
		}
		return names[word]
	}
	return func(text string) string {
		var b strings.Builder
		done := 0
		for _, at := range wordOrLiteral.FindAllStringIndex(text, -1) {
			if at[0] < done {
				continue
			}
			given, length := n.givenToSetting(text[at[0]:])
			if given != "" && !n.inGivenName(text, at[0], at[0]+length) {
				b.WriteString(text[done:at[0]] + given)
				done = at[0] + length
				continue
			}
			parts := mention.FindStringSubmatch(text[at[0]:at[1]])
			if parts == nil || n.inGivenName(text, at[0], at[0]+len(parts[1])) {
				continue
			}
			word := parts[1]
			before, after := text[:at[0]], text[at[0]+len(word):]
			name := rename(word, after)
			isUsers := func(s subject) bool { return owns(s, before, after) }
			if name == word || isEnglish(before, word) || n.userWords != nil && slices.ContainsFunc(n.userWords()[word], isUsers) {
				continue
			}
			b.WriteString(text[done:at[0]] + name)
			done = at[0] + len(word)
		}
		return b.String() + text[done:]
	}
}

// isEnglish reports whether a word that a store may be called has its ordinary meaning, as in "the old leader".
func isEnglish(before, word string) bool {
	return word == Driver(word) && products[strings.ToLower(word)] == "" && modifier.MatchString(before)
}
