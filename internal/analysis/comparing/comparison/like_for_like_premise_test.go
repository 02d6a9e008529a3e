package comparison_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/choosing/reader"
	"github.com/benchctl/benchctl/internal/analysis/comparing/comparison"
	"github.com/benchctl/benchctl/internal/analysis/comparing/difference"
	"github.com/benchctl/benchctl/internal/analysis/judging/gate"
	"github.com/benchctl/benchctl/internal/analysis/results/concluded"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/testing/comparisontest"
)

// premisedSide is a store that runs one operation. `declares` is a member of its guarantees in JSON.
type premisedSide struct{ store, timeout, note, declares string }

// compareTwo compares a side with one that is twice as fast.
func compareTwo(t *testing.T, op string, a, b premisedSide) (*concluded.Workload, []*difference.Differences) {
	t.Helper()
	var runs comparisontest.ScoredRuns
	sides := []premisedSide{a, b}
	for i, side := range sides {
		runs.Add("w", side.store, float64(1000*(i+1)), func(r *comparisontest.Record) {
			r.Op = op
			r.Notes = []string{side.note}
			r.Options = map[string]string{"session-timeout": side.timeout}
		})
	}
	measured := comparisontest.Measured(t, runs)
	for i := range measured.Runs {
		run := &measured.Runs[i]
		side := sides[i*len(sides)/len(runs)]
		if side.declares != "" {
			run.Guarantees = append([]byte("{"+side.declares+","), run.Guarantees[1:]...)
		}
	}
	c, err := concluded.OfRead(reader.Of(measured))
	if err != nil {
		t.Fatal(err)
	}
	all, err := difference.Criteria{}.Split(c.Comparison, nil, "")
	if err != nil {
		t.Fatal(err)
	}
	return c.Workloads[0], all
}

func firstCompared(all []*difference.Differences) difference.Compared {
	compared := all[0].Compared()
	return compared[slices.IndexFunc(compared, func(c difference.Compared) bool { return c.Primary })]
}

func TestAPremiseSetsOnlyDifferentStoresApartAndNoGate(t *testing.T) {
	native := warning.NativeNote("lock")
	recipe := premisedSide{store: "b", note: warning.RecipeNote("lock")}
	inMemory := premisedSide{store: "a", note: native, declares: `"native_locks":"memory"`}
	short := premisedSide{store: "a", timeout: "5s"}
	for name, c := range map[string]struct {
		op   string
		a, b premisedSide
		want *warning.Kind
	}{
		"other timeouts":            {"expire", short, premisedSide{store: "b", timeout: "10s"}, warning.UnequalSessionTimeouts},
		"another spelling":          {"expire", short, premisedSide{store: "b", timeout: "5000ms"}, nil},
		"an unknown timeout":        {"expire", short, premisedSide{store: "b"}, nil},
		"one store":                 {"expire", short, premisedSide{store: "a", timeout: "10s"}, nil},
		"nothing expires":           {"create-ephemeral", short, premisedSide{store: "b", timeout: "10s"}, nil},
		"memory and the recipe":     {"lock", inMemory, recipe, warning.UnequalLockStorage},
		"memory and an older etcd":  {"lock", inMemory, premisedSide{store: "etcd", note: native}, warning.UnequalLockStorage},
		"memory and an undeclared":  {"lock", inMemory, premisedSide{store: "b", note: native}, nil},
		"both in memory":            {"lock", inMemory, premisedSide{store: "b", note: native, declares: inMemory.declares}, nil},
		"the native lock is unused": {"lock", premisedSide{store: "a", note: recipe.note, declares: inMemory.declares}, recipe, nil},
		"stored and the recipe":     {"lock", premisedSide{store: "a", note: native, declares: `"native_locks":"stored"`}, recipe, nil},
		"nothing is locked":         {"set", inMemory, recipe, nil},
	} {
		t.Run(name, func(t *testing.T) {
			w, all := compareTwo(t, c.op, c.a, c.b)
			difference.Criteria{}.Judge(all)
			unlike := c.want != nil
			cell := firstCompared(all)
			if (cell.SetBy != "") != unlike || (cell.Verdict == difference.Different) != unlike || w.Summarize().LikeForLike() == unlike {
				t.Errorf("set by %q, verdict %q, like for like %t", cell.SetBy, cell.Verdict, w.Summarize().LikeForLike())
			}
			i := slices.IndexFunc(w.Caveats, func(c comparison.Caveat) bool { return warning.UnequalPremise(c.Code) })
			if (i >= 0) != unlike || unlike && w.Caveats[i].Code != c.want.Code {
				t.Errorf("caveats: %v", w.Caveats)
			}
			threshold, err := difference.ParseThreshold("throughput<-10%")
			if err != nil {
				t.Fatal(err)
			}
			criteria := difference.Criteria{Thresholds: []comparison.Threshold{threshold}}
			criteria.Judge(all)
			if cell.SetBy != "" || cell.Verdict == difference.Different || len(gate.Of(criteria, all).Unjudged) > 0 {
				t.Errorf("in a gate: set by %q, verdict %q", cell.SetBy, cell.Verdict)
			}
		})
	}
}

func TestAWarningNamesTheSideOfAStoreThatKeepsItsLocksInBothWays(t *testing.T) {
	var runs comparisontest.ScoredRuns
	sides := []struct{ store, locks string }{{"a", "stored"}, {"b", "stored"}, {"c", "stored"}, {"c", "memory"}}
	for _, side := range sides {
		runs.Add("w", side.store, 1000, func(r *comparisontest.Record) {
			r.Op = "lock"
			r.Notes = []string{warning.NativeNote("lock")}
			if side.store == "c" {
				r.Options = map[string]string{"locks": side.locks}
			}
		})
	}
	measured := comparisontest.Measured(t, runs)
	for i := range measured.Runs {
		declared := `{"native_locks":"` + sides[i*len(sides)/len(runs)].locks + `",`
		measured.Runs[i].Guarantees = append([]byte(declared), measured.Runs[i].Guarantees[1:]...)
	}
	c, err := concluded.OfRead(reader.Of(measured))
	if err != nil {
		t.Fatal(err)
	}
	caveats := c.Workloads[0].Caveats
	got := caveats[slices.IndexFunc(caveats, comparison.IsAboutPremise)].Strings["storage"]
	if got != "a and b: stored like a write; c with locks memory: only in memory" {
		t.Errorf("got %q", got)
	}
}

func TestASubstituteIsMarkedAndStillRanked(t *testing.T) {
	const (
		built  = `"features":{"sequential_keys":"by-driver"}`
		native = `"features":{"sequential_keys":"built-in"}`
	)
	for name, c := range map[string]struct {
		op, a, b string
		marked   bool
	}{
		"built and native":  {"create-sequential", built, native, true},
		"both built":        {"create-sequential", built, built, false},
		"built and unknown": {"create-sequential", built, "", false},
		"another operation": {"create", built, native, false},
	} {
		t.Run(name, func(t *testing.T) {
			wl, all := compareTwo(t, c.op, premisedSide{store: "a", declares: c.a}, premisedSide{store: "b", declares: c.b})
			difference.Criteria{}.Judge(all)
			if firstCompared(all).Verdict == difference.Different || !wl.Summarize().LikeForLike() {
				t.Error("the mark changed the verdict")
			}
			for _, s := range wl.Series {
				marks := func(caveat comparison.Caveat) bool {
					return caveat.Code == warning.BuiltByDriver.Code && caveat.SeverityFor("", s.Name, wl.Parts[0]) != ""
				}
				if slices.ContainsFunc(wl.Caveats, marks) != (c.marked && s.Store == "a") {
					t.Errorf("%s: caveats %v", s.Name, wl.Caveats)
				}
			}
		})
	}
}
