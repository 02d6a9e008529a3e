package finding

import "strings"

// Passages keeps the sentences of a verdict's findings, so that a view can lay them out without parsing
// them. Like a [Carrier], it adds nothing to the public API of a type that embeds it.
type Passages struct{ sentences map[string][]string }

// JoinPassage returns the text of some sentences, and records them in `p`.
func JoinPassage(p *Passages, sentences []string) string {
	text := strings.Join(sentences, " ")
	if p.sentences == nil {
		p.sentences = map[string][]string{}
	}
	p.sentences[text] = sentences
	return text
}

func (p Passages) recorded() map[string][]string { return p.sentences }

// SentencesOf returns the sentences of a text from a value that embeds [Passages]. Any text that
// [JoinPassage] did not write counts as one sentence.
func SentencesOf(value interface{ recorded() map[string][]string }, text string) []string {
	sentences := value.recorded()[text]
	if len(sentences) == 0 {
		return []string{text}
	}
	return sentences
}
