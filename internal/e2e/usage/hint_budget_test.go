package usage_test

import (
	"bytes"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/cli"
	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

func TestAllQuestionsAboutAnExperimentAgreeOnItsBudget(t *testing.T) {
	testenv.Slow(t)
	t.Parallel()
	variables := map[string]string{"BENCHCTL_ARCHIVE": clitest.UnpackArchive(t, clitest.ManualArchive), "COLUMNS": "250"}
	advice := regexp.MustCompile(`(?m)^  benchctl suite run compare-stores .*--budget (\w+) --repeat (\d+)$`)
	budgets := map[int]time.Duration{}
	for _, question := range []string{"report", "report 1", "report option.connections:3", "compare etcd zookeeper --fail-on throughput<-10%"} {
		var out bytes.Buffer
		cli.Run(t.Context(), cmdenv.Environment{Args: strings.Fields(question), Stdout: &out, Stderr: &out, Getenv: func(name string) string { return variables[name] }})
		match := advice.FindStringSubmatch(out.String())
		if match == nil {
			t.Fatalf("%s has no command on a line of its own:\n%s", question, &out)
		}
		budget, err := time.ParseDuration(match[1])
		testenv.Must(t, err)
		repeats, err := strconv.Atoi(match[2])
		testenv.Must(t, err)
		for n, other := range budgets {
			if n <= repeats && other > budget || n >= repeats && other < budget {
				t.Errorf("%s: %d repeats get %v, but %d got %v", question, repeats, budget, n, other)
			}
		}
		budgets[repeats] = budget
	}
}
