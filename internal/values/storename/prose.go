package storename

import (
	"regexp"
	"slices"
	"strings"
)

// Warnings are archived as text, and JSON keeps the names that select runs. So a view renames the stores last.

var (
	// wordOrLiteral matches a word, or a text that must stay: a quotation, a flag with its value, a command, or
	// a term in which a product is no side.
	wordOrLiteral = regexp.MustCompile("`[^`]*`" + `|"[^"]*"|--\S+ \S+|benchctl (?:stores|plugin \S+) \S+|etcd's fio|ZooKeeper's Java|[^\s(]+`)
	// mention matches a word that is only a name with its punctuation, unlike an option, a selection or a path.
	mention      = regexp.MustCompile(`^(` + Pattern + `)(?:'s)?[.,;:?)]*$`)
	otherRelease = regexp.MustCompile(`^ v?\d+\.\d+\.\d`)
)

// Renamer returns a function that names every store in a text. Applying it twice changes nothing more.
func (n Names) Renamer() func(text string) string {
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
			parts := mention.FindStringSubmatch(text[at[0]:at[1]])
			if parts == nil {
				continue
			}
			b.WriteString(text[done:at[0]])
			done = at[0] + len(parts[1])
			b.WriteString(rename(parts[1], text[done:]))
		}
		return b.String() + text[done:]
	}
}

// LabelAll applies [Label] to every store that a sentence names.
func LabelAll(sentence string) string { return Names{}.Renamer()(sentence) }
