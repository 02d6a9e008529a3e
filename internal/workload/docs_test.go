package workload

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestExamplesInTheDocs parses and binds every example of docs/guides/writing-workloads.md.
func TestExamplesInTheDocs(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("docs/guides/writing-workloads.md"))
	if err != nil {
		t.Fatal(err)
	}
	examples := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllSubmatch(page, -1)
	if len(examples) < 2 {
		t.Fatalf("%d examples", len(examples))
	}
	for _, example := range examples {
		d, err := Parse("docs/guides/writing-workloads.md", example[1])
		if err != nil {
			t.Error(err)
			continue
		}
		if l, _, err := d.Bind(nil); err != nil || l.Validate() != nil {
			t.Errorf("%s: %v", d.Ref(), err)
		}
	}
}

// TestDocsNameEverything checks that the docs have a row for each field, choice and
// operation.
func TestDocsNameEverything(t *testing.T) {
	page, err := os.ReadFile(testenv.Path("docs/reference/workloads.md"))
	if err != nil {
		t.Fatal(err)
	}
	rows := slices.Concat(names(keyFields), names(valueFields), names(phaseFields), names(groupFields), names(faultFields), words(load.ActionNames()), words(load.Targets), words(load.Choices), inAMix(),
		[]string{"name", "version", "summary", "source", "description", "seed", "params", "sizes", "warmup", "mix", "fill", "native", "faults"})
	for _, row := range rows {
		if !strings.Contains(string(page), "\n| "+row+" | ") {
			t.Errorf("no row for %s", row)
		}
	}
	for _, op := range sample.Ops() {
		if !strings.Contains(string(page), op.String()) {
			t.Errorf("%s is not there", op)
		}
	}
}
