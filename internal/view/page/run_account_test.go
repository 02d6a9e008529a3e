package page_test

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/view/page"
	"github.com/benchctl/benchctl/internal/view/rundetails"
)

// A run's page has the same sections as the terminal output.
func TestRunDetailsPage(t *testing.T) {
	a := record.Account{
		ID: 7, Experiment: 2, State: record.Failed, Error: "read-back violated", Store: "lossy", Nodes: 1, Threads: 4, Workload: "w", WorkloadVersion: 1,
		Setup: json.RawMessage("{}"), Guarantees: json.RawMessage("{}"), Warnings: []string{"a warning"},
		Summaries: []record.Summary{{Phase: "set", Op: "set", Ops: 10, Seconds: 1, Throughput: 10}},
		Verdicts:  []record.Verdict{{Phase: "set", Property: "read-back", Result: record.Violated, Detail: "a key is lost", History: "thread 1: set a\nthread 2: get a: not found\n"}},
		Events:    []record.Event{{Kind: "node-log", Node: "node-1", Detail: "its last line"}},
	}
	page := page.NewAccount(a)
	var ids []string
	for _, s := range page.Sections {
		ids = append(ids, s.ID)
	}
	if want := []string{"run", "operations", "verified", "results", "logs"}; !slices.Equal(ids, want) {
		t.Fatalf("sections %v, want %v", ids, want)
	}
	if groups := page.Sections[0].Groups; len(groups) != 2 || groups[0].Name != "Why it failed" || groups[1].Notes[0] != "a warning [caution: unclassified]" {
		t.Errorf("it says %v", groups)
	}
	if files := page.Sections[2].Files; len(files) != 1 || !strings.HasSuffix(files[0].Text, "get a: not found") {
		t.Errorf("the history is %v", files)
	}
	var shown strings.Builder
	if err := rundetails.ShowRun(&shown, a); err != nil {
		t.Fatal(err)
	}
	for _, s := range page.Sections {
		for _, table := range s.Tables {
			for _, cell := range slices.Concat(table.Rows...) {
				if !strings.Contains(shown.String(), cell) {
					t.Errorf("the terminal does not have %q", cell)
				}
			}
		}
	}
}
