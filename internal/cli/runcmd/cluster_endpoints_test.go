package runcmd

import (
	"maps"
	"slices"
	"testing"
)

func TestSplitEndpoints(t *testing.T) {
	stores, got := splitEndpoints([]string{"a=x:1", "http://x:2/?k=v", "b=y:1", "a=x:3"})
	want := map[string][]string{"a": {"x:1", "http://x:2/?k=v", "x:3"}, "b": {"y:1"}}
	if !slices.Equal(stores, []string{"a", "b"}) || !maps.EqualFunc(got, want, slices.Equal) {
		t.Errorf("got %v and %v", stores, got)
	}
}
