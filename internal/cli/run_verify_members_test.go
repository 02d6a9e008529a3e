package cli

import (
	"testing"

	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// Reads through one member say nothing about the others, so even a target that any value meets
// must not pass.
func TestStaleReadsThroughOneMemberDoNotPass(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	e := startUsersEtcd(t, 3, 1<<30)
	s := e.run(6, e.members[0], "read-freshness", "--reads", "linearizable", "--duration", "800ms", "--warmup", "0s", "--require", "stale-reads<=100%")
	s.expectWarning("reads-not-measured", true)
	s.expect("select count(*) from phase_values where name = 'stale-reads'", "0")
}
