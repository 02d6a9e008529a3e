package answer

import (
	"os/exec"
	"path"
	"slices"
	"strings"
	"testing"
)

// A printer that could read the analysis could recognize a case, and give it a layout of its own.
func TestThePrinterImportsNoAnalysis(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").CombinedOutput()
	if err != nil || !strings.Contains(string(out), "/view/document") {
		t.Fatalf("go list: %v\n%s", err, out)
	}
	for imported := range strings.FieldsSeq(string(out)) {
		if slices.Contains([]string{"comparison", "results", "finding"}, path.Base(imported)) {
			t.Errorf("the printer depends on %s", imported)
		}
	}
}
