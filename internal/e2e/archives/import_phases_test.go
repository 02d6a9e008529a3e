package archives_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/analysis/judging/verdict"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// importAsRelease8 imports a month of puts and gets for each throughput, and stores them as 0.8.0 did without a phase.
func importAsRelease8(t *testing.T, s clitest.Shell, throughputs ...int) {
	t.Helper()
	text := "store,nodes,threads,workload,op,ops,throughput,p99_ns,started_at\n"
	for i, throughput := range throughputs {
		for day := 10; day < 20; day++ {
			text += fmt.Sprintf("alpha,3,16,put-then-get@2,put,100000,%d,9000000,2026-%02d-%d\n", throughput+day*7%23, i+1, day)
			text += fmt.Sprintf("alpha,3,16,put-then-get@2,get,100000,%d,1000000,2026-%02d-%d\n", 20000+day*7%23, i+1, day)
		}
	}
	testenv.Must(t, os.WriteFile(filepath.Join(s.Dir, "old.csv"), []byte(text), 0o600))
	s.Must(t, "benchctl import old.csv")
	s.Change(t, "update summaries set phase = op; update phases set name = iif(name = 'writes', 'put', 'get')")
}

func TestAnOldImportIsSelectedByEitherPhase(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	s := clitest.HistoryShell(t)
	importAsRelease8(t, s, 8000, 4000)
	for selection, want := range map[string]verdict.Status{
		"phase:put":            verdict.Regression,
		"phase:writes":         verdict.Regression,
		"phase:/^pu/":          verdict.Regression,
		"phase:/^wr/":          verdict.Regression,
		"phase:put last:19":    verdict.Regression,
		"NOT phase:get":        verdict.Regression,
		"phase:get":            verdict.Pass,
		"NOT phase:put":        verdict.Pass,
		"NOT phase:writes":     verdict.Pass,
		"NOT phase:/^pu/":      verdict.Pass,
		"NOT phase:put,writes": verdict.Pass,
	} {
		s.ExpectGate(t, selection, want)
	}
	s.Must(t, "benchctl history accept phase:put --fail-on 'put throughput<-10%' --reason expected")
	s.ExpectGate(t, "phase:put", verdict.Pass)
	s.ExpectGate(t, "phase:writes", verdict.Pass)
}

func TestCommandsTakeEitherPhaseOfAnOldImport(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	baseline := clitest.HistoryShell(t)
	importAsRelease8(t, baseline, 8000)
	s := clitest.HistoryShell(t)
	importAsRelease8(t, s, 4000)
	against := " --accept durability,held-by,reads --baseline " + filepath.Join(baseline.Dir, "benchctl.db")
	for command, want := range map[string]int{
		"runs phase:PHASE":                cmdenv.ExitDone,
		"export --format csv phase:PHASE": cmdenv.ExitDone,
		"compare phase:PHASE --fail-on 'PHASE throughput<-10%'" + against: cmdenv.ExitThreshold,
		"report phase:PHASE --require 'PHASE/put:p99<20ms'":               cmdenv.ExitDone,
		"report --require 'PHASE/*:p99<5ms'":                              cmdenv.ExitThreshold,
		"report --require 'PHASE:throughput>3000'":                        cmdenv.ExitDone,
		"report --require 'PHASE:throughput>5000'":                        cmdenv.ExitThreshold,
	} {
		for _, phase := range []string{"put", "writes"} {
			line := "benchctl " + strings.ReplaceAll(command, "PHASE", phase)
			stdout, stderr, code, err := s.Run(line)
			if err != nil || code != want {
				t.Errorf("%s exits with %d, want %d: %v\n%s%s", line, code, want, err, stdout, stderr)
			}
		}
	}
	for _, phase := range []string{"put", "writes"} {
		chart := s.Must(t, "benchctl plot latency --require '"+phase+"/put:p99<17ms' -o chart.svg && cat chart.svg")
		if !regexp.MustCompile(`<text[^>]*>[^<]*17.?ms`).MatchString(chart) {
			t.Errorf("the chart lacks the target for phase %s", phase)
		}
	}
}

func TestImportingAMixAgainOffersToReplaceItsPhases(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "new.db")
	testenv.Must(t, os.WriteFile(file+".csv", []byte("db,test,rps\na,get,413\na,put,200\n"), 0o600))
	clitest.ExpectExit(t, cmdenv.ExitDone, file, "import", file+".csv")
	clitest.ExpectMentions(t, clitest.ExpectExit(t, cmdenv.ExitDone, file, "import", file+".csv", "--set", "phase=mix"), "archive remove experiment:1")
}
