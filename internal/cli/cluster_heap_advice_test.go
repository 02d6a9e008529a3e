package cli

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/internal/cli/cmdenv"
	"github.com/benchctl/benchctl/internal/loadgen/quota"
	"github.com/benchctl/benchctl/internal/testing/testenv"
)

const smallHeap = 128 << 20

// smallZooKeeper is a default server with a small heap, which exits when that heap is full.
func smallZooKeeper(collector string) defaultServer {
	server := defaultZooKeeper
	server.command = func(t *testing.T, dir string, extra []string) ([]string, string) {
		args, address := zooKeeperCommand(t, dir, extra)
		flags := []string{fmt.Sprint("-Xmx", smallHeap), "-XX:+Use" + collector + "GC", "-XX:+ExitOnOutOfMemoryError"}
		return slices.Insert(args, slices.Index(args, "-cp"), flags...), address
	}
	return server
}

// shell executes a command, with the server's process ID in place of PID.
func (c *ownCluster) shell(command string) string {
	c.t.Helper()
	output, err := exec.CommandContext(c.t.Context(), "sh", "-c", strings.ReplaceAll(command, "PID", fmt.Sprint(c.pid))).Output()
	testenv.Must(c.t, err)
	return strings.TrimSpace(string(output))
}

// fillHeap writes other clients' data. The values shrink, so that the server's copies of its last 500
// writes always fit into the space that remains to be filled.
func (c *ownCluster) fillHeap(bytes int) {
	client, _, err := zk.Connect([]string{c.address}, time.Minute, zk.WithLogger(silentLogger{}))
	testenv.Must(c.t, err)
	defer client.Close()
	var writes errgroup.Group
	writes.SetLimit(64)
	for bytes > 0 {
		value := make([]byte, bytes/1200+500)
		bytes -= len(value)
		writes.Go(func() error {
			_, err := client.Create("/data", value, zk.FlagSequence, zk.WorldACL(zk.PermAll))
			return err
		})
	}
	testenv.Must(c.t, writes.Wait())
}

var lookupCommand = regexp.MustCompile("([a-z-]+) is the output of `([^`]+)`")

// followAdvice executes the commands in a message, and returns the value for --storage-limit.
func (c *ownCluster) followAdvice(message string) (statement string, sizes map[string]int64) {
	var pairs []string
	for _, lookup := range lookupCommand.FindAllStringSubmatch(message, -1) {
		size := c.shell(lookup[2])
		if lookup[1] == "memory-limit" && size == "" { // the server has the machine's memory
			size = "2g"
		}
		pairs = append(pairs, lookup[1]+"="+size)
	}
	statement = strings.Join(pairs, ",")
	sizes, err := quota.ParseNamed(statement)
	testenv.Must(c.t, err)
	return statement, sizes
}

// fillBudget runs the largest fill that benchctl accepts, and returns its size in MB, or 0.
func (c *ownCluster) fillBudget(statement string) int {
	for megabytes := 16; megabytes > 0; megabytes = megabytes * 2 / 3 {
		const command = "run data-size --threads 4 --timeout 1m --option zookeeper.session-timeout=40s --param value-size=1kB --param size=%dMB --storage-limit %s" + briefly
		s := c.begin(strings.Fields(fmt.Sprintf(command, megabytes, statement))...)
		if s.wait() != cmdenv.ExitUsage {
			s.expectResult()
			return megabytes
		}
		expectMentions(c.t, s.stderr.String(), "of storage")
	}
	return 0
}

func TestAdviceOnTheHeapIsSafeWithEveryCollector(t *testing.T) {
	t.Parallel()
	for _, collector := range []string{"G1", "Parallel", "Serial"} {
		for _, percent := range []int{30, 70} {
			t.Run(fmt.Sprint(collector, " ", percent), func(t *testing.T) {
				t.Parallel()
				testenv.NeedProgram(t, testenv.JDK, "jcmd")
				c := smallZooKeeper(collector).start(t, "forceSync=no")
				const overhead = 9 << 20 // of the empty server and the znodes
				data := smallHeap*percent/100 - overhead
				other := c.share()
				c.fillHeap(data)
				advice := c.exits(cmdenv.ExitUsage, "run", "data-size").stderr.String()
				withGarbage, before := c.followAdvice(advice)

				c.shell("jcmd PID GC.run") // leaves the lowest reading, and so the largest budget
				statement, sizes := c.followAdvice(advice)
				used := sizes["used-heap"]
				if sizes["heap"] != smallHeap || min(used, before["used-heap"]) < int64(data) || used > smallHeap {
					t.Fatalf("with %d bytes of data, the advice gives %s and then %s", data, withGarbage, statement)
				}
				written := c.fillBudget(statement)
				t.Logf("%s, after a collection %s: wrote %d MB", withGarbage, statement, written)
				if (written > 0) != (percent == 30) {
					t.Errorf("benchctl wrote %d MB", written)
				}
				other.write("still there")
				if got := other.next(); got != "still there" {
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
	expectMentions(t, string(guide), lookups[0][2], lookups[1][2], lookups[2][2])
}
