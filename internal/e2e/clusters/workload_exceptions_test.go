package clusters_test

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
)

// exceptions reads the table between a page's comments `<!-- NAME: STORES -->` and
// `<!-- /NAME -->`. Each row lists some features, and then the stores that lack them.
func exceptions(t *testing.T, path, name string) (stores []string, lacking map[string][]string) {
	t.Helper()
	table := regexp.MustCompile(`(?s)<!-- ` + name + `: (\S+) -->\n.*?--- \|\n(.*?)<!-- /` + name + ` -->`).FindStringSubmatch(clitest.DocPage(t, path))
	if table == nil {
		t.Fatalf("%s has no table of %s", path, name)
	}
	stores, lacking = strings.Split(table[1], ","), map[string][]string{}
	if want := []string{"etcd", "zookeeper", "raftembed", "nats", "redis", "consul", "postgres", "kine", "memory"}; !slices.Equal(stores, want) {
		t.Errorf("the table covers %v, want %v", stores, want)
	}
	for line := range strings.Lines(table[2]) {
		features, cell, _ := strings.Cut(strings.Trim(line, "| \n"), " | ")
		without := strings.Split(cell, ", ")
		if cell != "–" && slices.ContainsFunc(without, func(s string) bool { return !slices.Contains(stores, s) }) {
			t.Errorf("%s: %q is not a list of stores", features, cell)
		}
		for feature := range strings.SplitSeq(features, ", ") {
			if lacking[feature] != nil {
				t.Errorf("%s is listed twice", feature)
			}
			lacking[feature] = without
		}
	}
	return stores, lacking
}
