package chart

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/view/slide"
)

func TestAnInvalidResultIsDrawnOnce(t *testing.T) {
	const (
		own       = "Invalid result: etcd, 3 nodes: the machine was busy [invalid: background-load]"
		sentence  = "Invalid result of etcd: the machine was busy."
		same      = "In experiment 3, the speeds are invalid: etcd, 3 nodes: the machine was busy."
		elsewhere = "In experiment 3, the speeds are invalid: etcd, 5 nodes: the generator stalled."
	)
	for _, c := range []struct{ warnings, want []string }{
		{[]string{same, own}, []string{sentence}},
		{[]string{same}, []string{"Warning: " + same}},
		{[]string{elsewhere, own}, []string{"Warning: " + elsewhere, sentence}},
	} {
		f := Figure{Warnings: c.warnings, Wordings: map[string]string{own: sentence}}
		var got []string
		for _, fact := range f.facts() {
			if fact.Role == slide.Warning && fact.Text != "" {
				got = append(got, fact.Text)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}
