package answers_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAGainedOptionIsAChangeOnlyIfItIsSet(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.HistoryShell(t)
	const workload = "{name: mine, version: 1, summary: s, source: s, keys: {space: thread}, values: {size: 10}, phases: [{name: fill, mix: {create: 1}, ops: 10}]}"
	const night = "benchctl run mine.yaml --store memory --threads 1 --repeat 1"
	testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "mine.yaml"), []byte(workload), 0o600))
	s.Must(t, night)
	s.Change(t, "update runs set setup = json_remove(setup, '$.options.delay')")
	s.Must(t, night)
	s.Change(t, "update runs set setup = json_set(setup, '$.options.connections', '') where experiment = 2") // its default is empty
	s.Must(t, night+" --option memory.delay=1ms")
	for selection, want := range map[string]bool{"experiment:1,2": false, "experiment:1,3": true} {
		document := s.Must(t, "benchctl history --json "+selection)
		clitest.ExpectMentions(t, document, `"over_time"`)
		if strings.Contains(document, `"option.`) != want {
			t.Errorf("history %s names an option: want %v\n%s", selection, want, document)
		}
	}
}

func TestRowsThatAnEarlierReleaseImportedKeepTheirHistory(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	for _, storedName := range []string{"put", "writes"} { // of a row without a phase, and of one without an operation
		t.Run(storedName, func(t *testing.T) {
			t.Parallel()
			s := clitest.HistoryShell(t)
			s.ImportPuts(t, 1, 8000)
			s.ImportPuts(t, 2, 4000)
			s.Must(t, "benchctl history accept --fail-on 'throughput<-10%' --reason expected")
			s.Change(t, fmt.Sprintf(`update summaries set phase = '%[1]s', op = '%[1]s'; update phases set name = '%[1]s';
				update acceptances set part = replace(replace(part, 'writes', '%[1]s'), 'put', '%[1]s')`, storedName))
			s.ImportPuts(t, 3, 4000)
			for _, selection := range []string{"", "phase:writes op:put"} {
				series := s.ExpectGate(t, selection, verdict.Pass).Series
				if len(series) != 1 || series[0].Results != 30 {
					t.Errorf("history %s: want one series of 30 results, got %+v", selection, series)
				}
			}
			s.ImportPuts(t, 4, 800)
			s.ExpectGate(t, "", verdict.Regression)
		})
	}
}
