package proctree

import (
	"strings"
	"testing"
)

func TestAnUnreadableEntryIsNotFound(t *testing.T) {
	const stat = "7 (a) (b) S 11 22 0 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 333 0 0"
	got, found := parseProcess(7, []byte(stat))
	if !found || got != (process{id: 7, parent: 11, group: 22, name: "a) (b", started: 333}) {
		t.Errorf("got %+v, %v", got, found)
	}
	for name, broken := range map[string]string{
		"empty":      "",
		"truncated":  strings.TrimSuffix(stat, "333 0 0"),
		"parent":     strings.Replace(stat, "11", "x", 1),
		"group":      strings.Replace(stat, "22", "2.2", 1),
		"start time": strings.Replace(stat, "333", "-333", 1),
		"overflow":   strings.Replace(stat, "333", strings.Repeat("9", 30), 1),
	} {
		got, found := parseProcess(7, []byte(broken))
		if found || got != (process{}) {
			t.Errorf("%s: got %+v, %v", name, got, found)
		}
	}
}
