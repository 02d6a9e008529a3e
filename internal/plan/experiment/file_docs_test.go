package experiment

import (
	"encoding/json"
	"os"
	"regexp"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/workload"
	"github.com/benchctl/benchctl/workloads"
)

// blocks returns the fenced code blocks of a docs page that have the given language tag.
func blocks(t *testing.T, page, mark string) [][]byte {
	t.Helper()
	text, err := os.ReadFile(testenv.Path("docs/" + page))
	if err != nil {
		t.Fatal(err)
	}
	var found [][]byte
	for _, match := range regexp.MustCompile("(?s)```"+mark+"\n(.*?)```").FindAllSubmatch(text, -1) {
		found = append(found, match[1])
	}
	return found
}

func TestExamplesInTheDocs(t *testing.T) {
	// The page refers to an example workload from docs/guides/writing-workloads.md.
	own := blocks(t, "guides/writing-workloads.md", "yaml")[0]
	find := func(ref string) (*workload.Definition, error) {
		if ref == "session-cache.yaml" {
			return workload.Parse(ref, own)
		}
		return workloads.Find(ref)
	}
	examples := blocks(t, "reference/experiments.md", "yaml")
	runs := []int{
		6 * ((2*3+2*1)*3*4 - 3*4 - 7*1), // excluded: zookeeper on 5 nodes, and one load with 50 threads on the other setups
		2 * 3,
	}
	if len(examples) != len(runs) {
		t.Fatalf("%d examples", len(examples))
	}
	for i, example := range examples {
		if !IsFile(example) {
			t.Errorf("example %d is not known as an experiment's", i+1)
		}
		spec, err := ParseFile("docs/reference/experiments.md", example, find)
		if err != nil {
			t.Error(err)
			continue
		}
		plan, err := NewPlan(spec)
		if err != nil || len(plan.Runs) != runs[i] {
			t.Errorf("example %d: %d runs, want %d; %v", i+1, len(plan.Runs), runs[i], err)
		}
	}
}

func TestThePlanInTheDocs(t *testing.T) {
	examples := blocks(t, "../migrations/README.md", "json plan")
	if len(examples) != 1 {
		t.Fatalf("%d examples", len(examples))
	}
	plan, err := ParsePlan(examples[0], workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.DocumentWithoutTexts()
	if err != nil {
		t.Fatal(err)
	}
	// The page shows every field, and all of them survive a round trip.
	if diff := cmp.Diff(decoded(t, examples[0]), decoded(t, document)); diff != "" {
		t.Error(diff)
	}
}

func decoded(t *testing.T, document []byte) any {
	t.Helper()
	var v any
	if err := json.Unmarshal(document, &v); err != nil {
		t.Fatal(err)
	}
	return v
}
