package runs_test

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/spf13/pflag"

	"github.com/benchctl/benchctl/internal/app/suites"
	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/cli/runcmd"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestInterruptedSuitePrintsOnlyHowToResume(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	archive := filepath.Join(t.TempDir(), "a.db")
	s := clitest.Start(t, archive, "suite", "run", "choose-a-store", "--store", "memory", "--nodes", "1", "--warmup", "1ms", "--duration", "1m")
	s.Measuring()
	if err := s.Cmd.Process.Signal(syscall.SIGINT); err != nil {
		t.Fatal(err)
	}
	if code := s.Wait(); code != cmdenv.ExitInterrupted || s.Stdout.String() != "" || !strings.Contains(s.Stderr.String(), "no run is complete\nto resume: benchctl run --resume 1") {
		t.Errorf("exit code %d, output:\n%s\n%s", code, s.Stdout.String(), s.Stderr.String())
	}
}

func TestSuiteRunHasEveryFlagOfRun(t *testing.T) {
	plain, err := cli.TryArguments([]string{"run"}, os.Getenv)
	testenv.Must(t, err)
	suite, err := cli.TryArguments(strings.Fields("suite run compare-stores --notes --kube-image agent --server-metrics=false --verify none"), os.Getenv)
	testenv.Must(t, err)
	plain.Cmd.Flags().VisitAll(func(flag *pflag.Flag) {
		if same := suite.Cmd.Flag(flag.Name); same == nil || same.Usage != flag.Usage {
			t.Errorf("suite run lacks --%s", flag.Name)
		}
	})
	if !suite.App.AllNotes || suite.App.Kube.Image != "agent" || !suite.Plan.Runs[0].NoServerMetrics {
		t.Error("a flag has no effect")
	}
	if got := suite.Plan.Suite.Overridden; !slices.Equal(got, []string{"verify", "server-metrics"}) {
		t.Errorf("the report mentions %v", got)
	}
}

func TestEverySuiteHasItsOwnHelp(t *testing.T) {
	for _, name := range suites.Names() {
		suite, spec, err := runcmd.FindSuite(name, false)
		testenv.Must(t, err)
		help := clitest.HelpOf(t, "suite", "run", name, "-h")
		clitest.ExpectFits(t, name, help, 30)
		wanted := []string{spec.Summary}
		if suite.TakesWorkload {
			for _, p := range spec.Workloads[0].Definition.Params {
				wanted = append(wanted, " "+p.Name+"=")
			}
		}
		for _, want := range wanted {
			if !strings.Contains(strings.Join(strings.Fields(help), " "), want) {
				t.Errorf("the help lacks %q:\n%s", want, help)
			}
		}
		example := strings.ReplaceAll(cli.SuiteGuides[name].Example, "'", "")
		_, err = cli.TryArguments(strings.Fields("suite run "+suite.Ref()+" "+example), os.Getenv)
		if example == "" || err != nil {
			t.Errorf("the example %q of %s: %v", example, name, err)
		}
	}
	if help := clitest.HelpOf(t, "suite", "run", "sizing", "latency-at-rate", "-h"); !strings.Contains(help, " rate=") {
		t.Errorf("the help lacks the parameters of the chosen workload:\n%s", help)
	}
}
