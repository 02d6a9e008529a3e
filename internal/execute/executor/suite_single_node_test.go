package executor

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/plan/experiment"
	"github.com/benchctl/benchctl/workloads"
)

func TestBriefSingleNode(t *testing.T) {
	const file = "name: h\nstores: [a, b]\nthreads: [1, 8]\nworkloads: [read-write]\n"
	const brief = "brief_single_node: true\n"
	for name, c := range map[string]struct{ fields, want string }{
		"not asked for":             {"", "1×1 1×8 3×1 3×8"},
		"beside larger clusters":    {brief, "1×8(brief) 3×1 3×8"},
		"only single nodes":         {brief + "setups: [{nodes: 1}]", "1×1 1×8"},
		"a store has no other size": {brief + "exclude: ['store:b nodes:3']", "1×1 1×8 3×1 3×8"},
	} {
		t.Run(name, func(t *testing.T) {
			spec, err := experiment.ParseFile("h.yaml", []byte(file+c.fields), workloads.Find)
			if err != nil {
				t.Fatal(err)
			}
			plan, err := experiment.NewPlan(spec)
			if err != nil {
				t.Fatal(err)
			}
			var sizes []string
			for _, run := range slices.DeleteFunc(plan.Runs, func(r experiment.PlannedRun) bool { return r.Store != "a" }) {
				p := prepared{run: run}
				p.fitWarmUp(&deployment{})
				size := fmt.Sprintf("%d×%d", run.Nodes, run.Threads)
				if p.run.Load.Phases[1].Auto.Brief {
					size += "(brief)"
				}
				sizes = append(sizes, size)
			}
			slices.Sort(sizes)
			got := strings.Join(sizes, " ")
			if got != c.want {
				t.Errorf("nodes × threads: %s, want %s", got, c.want)
			}
		})
	}
}
