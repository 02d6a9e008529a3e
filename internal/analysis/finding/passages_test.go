package finding

import (
	"slices"
	"testing"
)

func TestPassageKeepsItsSentences(t *testing.T) {
	var p Passages
	sentences := []string{"Acme Inc. meets the target.", "etcd does not."}
	text := JoinPassage(&p, sentences)
	if got := SentencesOf(p, text); !slices.Equal(got, sentences) {
		t.Errorf("the sentences of %q are %q", text, got)
	}
	const other = "One. Two."
	if got := SentencesOf(p, other); !slices.Equal(got, []string{other}) {
		t.Errorf("an unknown text is split into %q", got)
	}
}
