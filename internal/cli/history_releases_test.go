package cli

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAGainedOptionIsAChangeOnlyIfItIsSet(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := historyShell(t)
	const workload = "{name: mine, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 10}, phases: [{name: fill, mix: {create: 1}, ops: 10}]}"
	const night = "benchctl run mine.yaml --store memory --threads 1 --repeat 1"
	testenv.Must(t, os.WriteFile(filepath.Join(s.dir, "mine.yaml"), []byte(workload), 0o600))
	s.must(t, night)
	s.change(t, "update runs set setup = json_remove(setup, '$.options.delay')")
	s.must(t, night)
	s.change(t, "update runs set setup = json_set(setup, '$.options.connections', '') where experiment = 2") // its default is empty
	s.must(t, night+" --option memory.delay=1ms")
	for selection, want := range map[string]bool{"experiment:1,2": false, "experiment:1,3": true} {
		document := s.must(t, "benchctl history --json "+selection)
		expectMentions(t, document, `"over_time"`)
		if strings.Contains(document, `"option.`) != want {
			t.Errorf("history %s names an option: want %v\n%s", selection, want, document)
		}
	}
}

// importPuts imports ten nights of rows without a phase.
func (s shell) importPuts(t *testing.T, month, throughput int) {
	t.Helper()
	text := "store,nodes,threads,workload,op,ops,throughput,started_at\n"
	for day := 10; day < 20; day++ {
		text += fmt.Sprintf("alpha,3,16,put-then-get@2,put,100000,%d,2026-%02d-%d\n", throughput+day*7%23, month, day)
	}
	testenv.Must(t, os.WriteFile(filepath.Join(s.dir, "puts.csv"), []byte(text), 0o600))
	s.must(t, "benchctl import puts.csv")
}

func TestRowsThatAnEarlierReleaseImportedKeepTheirHistory(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, storedName := range []string{"put", "writes"} { // of a row without a phase, and of one without an operation
		t.Run(storedName, func(t *testing.T) {
			t.Parallel()
			s := historyShell(t)
			s.importPuts(t, 1, 8000)
			s.importPuts(t, 2, 4000)
			s.must(t, "benchctl history accept --fail-on 'throughput<-10%' --reason expected")
			s.change(t, fmt.Sprintf(`update summaries set phase = '%[1]s', op = '%[1]s'; update phases set name = '%[1]s';
				update acceptances set part = replace(replace(part, 'writes', '%[1]s'), 'put', '%[1]s')`, storedName))
			s.importPuts(t, 3, 4000)
			for _, selection := range []string{"", "phase:writes op:put"} {
				series := s.expectGate(t, selection, verdict.Pass).Series
				if len(series) != 1 || series[0].Results != 30 {
					t.Errorf("history %s: want one series of 30 results, got %+v", selection, series)
				}
			}
			s.importPuts(t, 4, 800)
			s.expectGate(t, "", verdict.Regression)
		})
	}
}
