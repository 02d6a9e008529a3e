package runs_test

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Reads through one member say nothing about the others, so even a target that any value meets
// must not pass.
func TestStaleReadsThroughOneMemberDoNotPass(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	e := clitest.StartUsersEtcd(t, 3, 1<<30)
	s := e.Run(6, e.Members[0], "read-freshness", "--reads", "linearizable", "--duration", "800ms", "--warmup", "0s", "--require", "stale-reads<=100%")
	s.ExpectWarning("reads-not-measured", true)
	s.Expect("select count(*) from phase_values where name = 'stale-reads'", "0")
}
