package experiment_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/plan/design"
	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/internal/testing/plantest"
	"github.com/benchctl/benchctl/workloads"
)

// archivedPlanOf returns the document of a spec's plan.
func archivedPlanOf(t *testing.T, s experiment.Spec) []byte {
	t.Helper()
	plan, err := experiment.NewPlan(s)
	if err != nil {
		t.Fatal(err)
	}
	document, err := plan.Document()
	if err != nil {
		t.Fatal(err)
	}
	return document
}

func parsedPlan(t *testing.T, document []byte) *experiment.Plan {
	t.Helper()
	plan, err := experiment.ParsePlan(document, workloads.Find)
	if err != nil {
		t.Fatal(err)
	}
	return plan
}

// extendedTo extends a plan whose first `complete` repeats have ended.
func extendedTo(t *testing.T, document []byte, complete, repeats int) []byte {
	t.Helper()
	plan, earlier := parsedPlan(t, document), experiment.Earlier{}
	for _, run := range plan.Runs {
		if run.Repeat < complete {
			earlier.Complete = append(earlier.Complete, experiment.Completed{Position: run.Position})
		}
	}
	longer, err := plan.Extend(document, repeats, earlier)
	if err != nil {
		t.Fatal(err)
	}
	return longer
}

func runOrder(plan *experiment.Plan) (order []string) {
	for _, run := range plan.Runs {
		order = append(order, fmt.Sprint(run.Position, run.Repeat, run.Seed, run.Combination()))
	}
	return order
}

func TestExtendedPlanEqualsANewPlan(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*experiment.Spec)
		older  bool // the order before shuffling was not archived
	}{
		"unpaired":              {func(*experiment.Spec) {}, false},
		"of an earlier release": {func(*experiment.Spec) {}, true},
		"paired":                {func(s *experiment.Spec) { s.Paired = true }, false},
		"two secrets": {func(s *experiment.Spec) {
			s.Setups[0].Options = map[string]map[string][]string{"a": {"password": {"first-of-two", "second-of-two"}}}
		}, false},
	} {
		t.Run(name, func(t *testing.T) {
			s := plantest.Spec(t)
			c.change(&s)
			s.Repeat = 2
			document := archivedPlanOf(t, s)
			if c.older {
				document = []byte(strings.Replace(string(document), `"unshuffled"`, `"unknown"`, 1))
			}
			t.Setenv("BENCHCTL_SECRET_A_PASSWORD", "first-of-two")
			t.Setenv("BENCHCTL_SECRET_A_PASSWORD_2", "second-of-two")
			document = extendedTo(t, extendedTo(t, document, 2, 5), 4, 7)
			s.Repeat = 7
			got := parsedPlan(t, document)
			if diff := cmp.Diff(runOrder(parsedPlan(t, archivedPlanOf(t, s))), runOrder(got)); diff != "" {
				t.Error(diff)
			}
			for _, run := range got.Runs {
				if want := [][]int{nil, nil, {2}, {2}, {2}, {2, 4}, {2, 4}}[run.Repeat]; !slices.Equal(run.EarlierLooks, want) {
					t.Fatalf("repeat %d follows the looks %v, want %v", run.Repeat, run.EarlierLooks, want)
				}
			}
			if strings.Contains(string(document), "of-two") {
				t.Error("the document has a secret")
			}
		})
	}
}

func TestExtendWorkloadsWithTheirOwnRepeat(t *testing.T) {
	other, err := workloads.Find("read-write@1")
	if err != nil {
		t.Fatal(err)
	}
	s := plantest.Spec(t)
	s.Repeat, s.Workloads = 2, append(s.Workloads, experiment.Workload{Definition: other, Repeat: 5})
	for repeats, want := range map[int][2]int{3: {3, 5}, 6: {6, 6}} {
		plan, next := parsedPlan(t, extendedTo(t, archivedPlanOf(t, s), 5, repeats)), map[string]int{}
		for _, run := range plan.Runs {
			if run.Repeat != next[run.Combination()] || run.Seed != s.Seed+uint64(run.Repeat) {
				t.Fatalf("run %d has repeat %d and seed %d", run.Position, run.Repeat, run.Seed)
			}
			next[run.Combination()]++
		}
		if len(plan.Runs) != 16*want[0]+8*want[1] {
			t.Errorf("%d runs for %d repeats", len(plan.Runs), repeats)
		}
	}
}

func TestExtendWithNothingToAdd(t *testing.T) {
	for name, c := range map[string]struct {
		repeats int
		margin  float64
		want    error
	}{
		"equal":         {8, 0, nil},
		"fewer":         {7, 0, experiment.ErrNumber},
		"negative":      {-1, 0, experiment.ErrNumber},
		"until decided": {12, 0.05, experiment.ErrNumber},
	} {
		s := plantest.Spec(t)
		s.Repeat, s.UntilDecided = 8, c.margin
		document := archivedPlanOf(t, s)
		if longer, err := parsedPlan(t, document).Extend(document, c.repeats, experiment.Earlier{}); longer != nil || !errors.Is(err, c.want) {
			t.Errorf("%s: %d bytes, %v", name, len(longer), err)
		}
	}
}

func TestCouldBePaired(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*experiment.Spec)
		want   bool
	}{
		"two stores":      {func(*experiment.Spec) {}, true},
		"already paired":  {func(s *experiment.Spec) { s.Paired = true }, false},
		"reused clusters": {func(s *experiment.Spec) { s.ReuseClusters = true }, false},
	} {
		s := plantest.Spec(t)
		c.change(&s)
		if got := parsedPlan(t, archivedPlanOf(t, s)).CouldBePaired(); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestEndAnExtension(t *testing.T) {
	s := plantest.Spec(t)
	s.Repeat = 2
	document := extendedTo(t, archivedPlanOf(t, s), 2, 6)
	block := len(parsedPlan(t, document).Runs) / 6
	archived, err := design.Decode(document)
	if err != nil {
		t.Fatal(err)
	}
	for last, want := range map[int]int{0: 2, 2*block - 1: 2, 2 * block: 3, 5 * block: 0} {
		runs := []record.Run{{Position: last, State: record.Failed}, {Position: last + 1, State: record.Interrupted}}
		if got := archived.EarliestEnd(runs); got != want {
			t.Errorf("after position %d the earliest end is %d, want %d", last, got, want)
		}
	}
	for repeats, complete := range map[int]int{1: 0, 3: 3 * block} {
		if _, err := parsedPlan(t, document).Extend(document, repeats, experiment.Earlier{Complete: []experiment.Completed{{Position: complete}}}); !errors.Is(err, experiment.ErrNumber) {
			t.Errorf("end at %d repeats with position %d complete: %v", repeats, complete, err)
		}
	}
	for _, repeats := range []int{2, 4, 6, 3, 8} {
		document, s.Repeat = extendedTo(t, document, 2, repeats), repeats
		if diff := cmp.Diff(runOrder(parsedPlan(t, archivedPlanOf(t, s))), runOrder(parsedPlan(t, document))); diff != "" {
			t.Errorf("%d repeats: %s", repeats, diff)
		}
		if extendedTo(t, document, 2, repeats) != nil {
			t.Errorf("%d repeats changed the plan twice", repeats)
		}
	}
}
