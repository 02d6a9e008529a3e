package clusters_test

import (
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

// TestAPauseReachesAServerThatProcHides runs as nobody, in private namespaces with hidepid=2.
// A program that its user cannot read is hidden like one with file capabilities.
func TestAPauseReachesAServerThatProcHides(t *testing.T) {
	t.Parallel()
	testenv.NeedRoot(t)
	redis := testenv.NeedProgram(t, testenv.Redis, "redis-server")
	const id = 65534
	const script = `install -m 111 "$0" redis-server; install "$1/benchctl" "$1/benchctl-plugin-redis" .; id=$2; shift 2
mount -t proc -o hidepid=2 proc /proc
setpriv --reuid "$id" --regid "$id" --clear-groups timeout -s KILL 120 ./benchctl "$@"`
	dir := clitest.DirOf(t, id)
	cmd := exec.CommandContext(t.Context(), "unshare", "--mount", "--pid", "--kill-child", "sh", "-ec", script, redis, clitest.Installed(t), strconv.Itoa(id))
	cmd.Args = append(cmd.Args, strings.Fields("run latency-at-rate --archive a.db --store redis --option redis.binary=./redis-server --nodes 1 --threads 1")...)
	cmd.Args = append(cmd.Args, strings.Fields("--warmup 0s --duration 5s --param keys=5 --param rate=20 --timeout 200ms --fault pause:1@500ms+2s")...)
	cmd.Dir = dir
	cmd.Env = append(cmd.Environ(), "HOME="+dir, "TMPDIR="+dir, "XDG_CACHE_HOME="+dir, "BENCHCTL_PLUGIN_PATH="+dir)
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	s := clitest.Process{T: t, Archive: filepath.Join(dir, "a.db")}
	if !s.Is("count(*) = 1 and min(outage_ns) > 1e9 from faults") { // load can only lengthen it
		t.Errorf("the pause of 2 s caused no such outage:\n%s", out)
	}
}
