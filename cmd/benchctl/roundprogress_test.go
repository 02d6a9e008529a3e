package main

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/experiment"
	"github.com/benchctl/benchctl/core/record"
	"github.com/benchctl/benchctl/workloads"
)

func TestARoundPrintsOneLine(t *testing.T) {
	definition, err := workloads.Find("create-set-delete")
	orFatal(t, err)
	s := experiment.Defaults()
	s.Stores, s.Workloads = []string{"a", "b", "c"}, []experiment.Workload{{Definition: definition}}
	plan, err := experiment.NewPlan(s)
	orFatal(t, err)
	for name, c := range map[string]struct {
		verbose bool
		second  record.State
		lines   int
		facts   []string
	}{
		"complete":    {false, record.Complete, 1, []string{"runs 1-3 of", "archived as 11-13"}},
		"verbose":     {true, record.Complete, 3, []string{"archived as 12"}},
		"failed":      {false, record.Failed, 3, []string{"archived as 12", "disk full", "archived as 11, 13", "2 of 3 complete"}},
		"interrupted": {false, record.Interrupted, 2, []string{"interrupted", "2 of 3 complete"}},
	} {
		var out strings.Builder
		p := newProgress(newConsole(newText(&out)), plan, "a.db")
		p.verbose = c.verbose
		p.RoundStarted(plan.Runs[:3])
		p.RunEnded(plan.Runs[0], 11, record.Complete, time.Second, nil)
		p.RunEnded(plan.Runs[1], 12, c.second, time.Second, errors.New("disk full"))
		p.RunEnded(plan.Runs[2], 13, record.Complete, time.Second, nil)
		if got := strings.Count(out.String(), "\n"); got != c.lines {
			t.Errorf("%s: %d lines, want %d:\n%s", name, got, c.lines, &out)
		}
		for _, fact := range c.facts {
			if !strings.Contains(out.String(), fact) {
				t.Errorf("%s: %q is missing:\n%s", name, fact, &out)
			}
		}
	}
}
