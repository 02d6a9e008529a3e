package tables

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestLineHasTheWholeWarningWhateverItsValues(t *testing.T) {
	long := strings.Repeat("logs of the storage team/", 4)
	for _, directory := range []string{"/logs", "/" + long + "; second attempt", "/a; b (c; " + long} {
		w := warning.LogOnDataDisk.New(warning.String("directory", directory), warning.String("mount", "/"))
		line := Note{comparison.NewCaveat(w)}.Line()
		if line != warning.Line(w) {
			t.Errorf("got %q, want %q", line, warning.Line(w))
		}
	}
}
