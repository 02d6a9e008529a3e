package archives_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/text/limits"
)

func TestAWideTableIsReadInAGigabyte(t *testing.T) {
	testenv.Slow(t)
	testenv.WithoutRace(t)
	t.Parallel()
	// Each row has its own values of the parameters, which are not in their plain spelling.
	const script = `{
	echo "store,threads,op,ops,throughput$(seq -f ,param.p%%.0f %[1]d | tr -d '\n')$(printf ',c%%s' $(seq 190))"
	seq 49999 | sed "s/.*/a,8,put,1000,&$(seq %[1]d | sed 's/.*/,\&.0/' | tr -d '\n')$(printf ',1%%.0s' $(seq 190))/"
} >t.csv && ulimit -d 1000000 && benchctl import t.csv --column '*=ignore' --dry-run`
	s := clitest.Shell{Dir: t.TempDir(), Env: append(os.Environ(), "BENCHCTL_ARCHIVE=a.db")}
	for _, c := range []struct {
		params, code int
		mention      string
	}{
		{0, cmdenv.ExitDone, "49,999"},
		{2, cmdenv.ExitDone, "49,999"},
		{5, cmdenv.ExitFailed, limits.ImportPairs.Name},
	} {
		stdout, stderr, code, err := s.Run(fmt.Sprintf(script, c.params))
		if err != nil || code != c.code {
			t.Fatalf("%d parameters: exit code %d, %v:\n%.500s", c.params, code, err, stderr)
		}
		clitest.ExpectMentions(t, stdout+stderr, c.mention)
	}
}
