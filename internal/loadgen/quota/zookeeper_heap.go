package quota

// These commands print one size of a JVM, or nothing if they do not recognize its output. The usage is
// the sum over all generations. It includes garbage, because forcing a collection would pause the server.
// jcmd is a second JVM in the server's container, so choom makes the kernel kill it first.
const (
	heapCommand     = `choom -n 1000 jcmd PID VM.flags | sed -n 's/.*:MaxHeapSize=\([0-9]*\).*/\1/p'`
	usedHeapCommand = `choom -n 1000 jcmd PID GC.heap_info | awk -F used '/total.*used.[0-9]+K/ {k += $2} END {if (k) print k "K"}'`
)

var zooKeeperHeap = Resource{
	Title:     "ZooKeeper's Java heap",
	limit:     figure{"heap", "the output of `" + heapCommand + "`"},
	findUsage: "the output of `" + usedHeapCommand + "`",
	memory:    memoryLimit,
	otherWay: "if there is no jcmd, as in the official image, or the container is near its memory limit, " +
		"add mntr and envi to 4lw.commands.whitelist instead, and state only " + memoryLimit.name,
	reserved: 1.0 / 3, // the young generation of the parallel and serial collectors
}
