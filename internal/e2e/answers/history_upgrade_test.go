package answers_test

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

// Release 2021348d wrote the archive, with eight nights of each of these jobs. There, the second
// job has the workload election@1, which it keeps unless it names another version.
func TestANightlyJobContinuesAfterAnUpgrade(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	const brief = " --warmup 100ms --duration 300ms --label build=9"
	for _, c := range []struct{ workload, job, redefined, stale string }{
		{"read-write", "read-write --store etcd --nodes 1 --threads 1 --repeat 1 --hardware cloud --param keys=10", "--hardware cloud", "fsync:1.4ms"},
		{"election", "election@2 --store etcd --nodes 1 --threads 2 --repeat 1", "election@2", ""},
	} {
		t.Run(c.workload, func(t *testing.T) {
			if strings.Contains(c.job, "--hardware") {
				clitest.NeedSeccomp(t)
			}
			s := clitest.HistoryShell(t)
			s.Env = append(s.Env, "BENCHCTL_ARCHIVE="+clitest.UnpackArchive(t, "archives/nightly-jobs-2021348d.db.gz"))
			gate := "benchctl history --fail-on 'throughput<-90%' workload:" + c.workload
			// adviceAfter ignores the exit code, which depends on this machine.
			adviceAfter := func(nights int) []string {
				t.Helper()
				stdout, _, _, err := s.Run(gate + " --json")
				testenv.Must(t, err)
				var h jsondoc.History
				testenv.Must(t, json.Unmarshal([]byte(stdout), &h))
				if len(h.Series) != 1 || h.Series[0].Results != nights {
					t.Fatalf("want one series of %d results:\n%s", nights, stdout)
				}
				return regexp.MustCompile("the conditions changed [^`]*`([^`]+)`(?:[^`\n]*, and name the workload as `([^`]+)`)?").FindStringSubmatch(stdout)
			}
			if advice := adviceAfter(8); advice != nil {
				t.Errorf("before the upgrade: %s", advice[0])
			}
			s.Must(t, "benchctl run "+c.job+brief)
			s.ExpectExit(t, gate, cmdenv.ExitFailed)
			if c.stale != "" && !strings.Contains(s.ExpectExit(t, gate+" "+c.stale, cmdenv.ExitFailed), "experiment 17") {
				t.Errorf("with %s, the gate judges the old results alone", c.stale)
			}
			advice := adviceAfter(9)
			if advice == nil {
				t.Fatal("the first night does not say how to continue the series")
			}
			advised := strings.Replace(c.job, c.redefined, advice[1], 1)
			if advice[2] != "" {
				advised = strings.Replace(advised, c.workload, advice[2], 1)
			}
			s.Must(t, "benchctl run "+advised+brief)
			if advice := adviceAfter(10); advice != nil {
				t.Errorf("after following the advice: %s", advice[0])
			}
		})
	}
}
