package clusters_test

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const smallHeap = 128 << 20

// smallZooKeeper is a default server with a small heap, which exits when that heap is full.
func smallZooKeeper(collector string) clitest.DefaultServer {
	server := clitest.DefaultZooKeeper
	server.Command = func(t *testing.T, dir string, extra []string) ([]string, string) {
		args, address := clitest.ZooKeeperCommand(t, dir, extra)
		flags := []string{fmt.Sprint("-Xmx", smallHeap), "-XX:+Use" + collector + "GC", "-XX:+ExitOnOutOfMemoryError"}
		return slices.Insert(args, slices.Index(args, "-cp"), flags...), address
	}
	return server
}

func TestAdviceOnTheHeapIsSafeWithEveryCollector(t *testing.T) {
	t.Parallel()
	for _, collector := range []string{"G1", "Parallel", "Serial"} {
		for _, percent := range []int{30, 70} {
			t.Run(fmt.Sprint(collector, " ", percent), func(t *testing.T) {
				t.Parallel()
				testenv.NeedProgram(t, testenv.JDK, "jcmd")
				c := smallZooKeeper(collector).Start(t, "forceSync=no")
				const overhead = 9 << 20 // of the empty server and the znodes
				data := smallHeap*percent/100 - overhead
				other := c.Share()
				fillHeap(c, data)
				advice := c.Exits(cmdenv.ExitUsage, "run", "data-size").Stderr.String()
				withGarbage, before := followAdvice(c, advice)

				shellOutput(c, "jcmd PID GC.run") // leaves the lowest reading, and so the largest budget
				statement, sizes := followAdvice(c, advice)
				used := sizes["used-heap"]
				if sizes["heap"] != smallHeap || min(used, before["used-heap"]) < int64(data) || used > smallHeap {
					t.Fatalf("with %d bytes of data, the advice gives %s and then %s", data, withGarbage, statement)
				}
				written := fillBudget(c, statement)
				t.Logf("%s, after a collection %s: wrote %d MB", withGarbage, statement, written)
				if (written > 0) != (percent == 30) {
					t.Errorf("benchctl wrote %d MB", written)
				}
				other.Write("still there")
				if got := other.Next(); got != "still there" {
					t.Errorf("the bystander's watch delivered %q", got)
				}
			})
		}
	}
}

func TestGuideHasThePrintedHeapCommands(t *testing.T) {
	guide, err := os.ReadFile(testenv.Path("docs/guides/own-cluster.md"))
	testenv.Must(t, err)
	lookups := lookupCommand.FindAllStringSubmatch(quota.ResourceOf("zookeeper", nil).Advice(nil), -1)
	if len(lookups) != 3 {
		t.Fatalf("the advice has the commands %q", lookups)
	}
	clitest.ExpectMentions(t, string(guide), lookups[0][2], lookups[1][2], lookups[2][2])
}
