package terminal

import (
	"strings"

	"github.com/benchctl/benchctl/internal/analysis/difference"
	"github.com/benchctl/benchctl/internal/workload/selection"
)

// SideKeys returns the display names of the keys that define the sides.
func SideKeys(d *difference.Differences) string {
	words := make([]string, len(d.By))
	for i, key := range d.By {
		words[i] = selection.Short(key)
	}
	return strings.Join(words, ", ")
}
