package quota

import (
	"strings"
	"testing"
)

func TestNamesOfOneCluster(t *testing.T) {
	for name, c := range map[string]struct{ a, b, c, want string }{
		"different IDs":         {"x/1", "x/2", "x/3", "a"},
		"the same ID":           {"x/1", "x/1", "x/3", "a b"},
		"a common member":       {"x/1 x/2", "x/3", "x/2 x/4", "a c"},
		"through a third name":  {"x/1", "x/2", "x/1 x/2", "a b c"},
		"a less precise ID":     {"x/1/p", "x/1", "x/2", "a b"},
		"different details":     {"x/1/p", "x/1/q", "x/2", "a"},
		"only a common prefix":  {"x/1", "x/12", "x/1.5", "a"},
		"no IDs, or empty ones": {"", "", "x/1", "a"},
	} {
		names := Names{}
		names.Add("a", strings.Split(c.a, " ")...)
		names.Add("b", strings.Split(c.b, " ")...)
		names.Add("c", strings.Split(c.c, " ")...)
		if got := strings.Join(names.Of("a"), " "); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}
