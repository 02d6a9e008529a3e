package zookeeper

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

var (
	// jvmSize matches the value of -Xmx, in lower case.
	jvmSize  = regexp.MustCompile(`^([0-9]+)([kmgt]?)$`)
	jvmUnits = map[string]int64{"": 1, "k": 1 << 10, "m": 1 << 20, "g": 1 << 30, "t": 1 << 40}
	// heapOverride matches the JVM flags that may change the heap or its use, and files of flags.
	heapOverride = regexp.MustCompile(`-Xmx|MaxHeapSize|commitLogCount|VMOptionsFile|(^|\s)@`)
)

// deployedHeap returns the heap of deployed servers, or nil unless the option `heap` fixes it.
func deployedHeap(setup driver.Setup) *driver.Heap {
	option := setup.Option("heap")
	size := jvmSize.FindStringSubmatch(strings.ToLower(option))
	if size == nil || heapOverride.MatchString(scriptFlags(setup)+" "+setup.Option("jvm-flags")+" "+setup.Env["_JAVA_OPTIONS"]) {
		return nil
	}
	number, err := strconv.ParseInt(size[1], 10, 64)
	unit := jvmUnits[size[2]]
	if err != nil || number > largestSize/unit {
		return nil // the JVM rejects it
	}
	return &driver.Heap{
		Bytes:        number * unit,
		KeyOverhead:  znodeOverhead,
		Recent:       configInt(setup, "commitLogCount", committedLogLength-1) + 1,
		RecentCopies: committedLogCopies - 1, // the data tree shares the value of the decoded transaction
		Advice:       fmt.Sprintf("benchctl starts the servers with zookeeper.heap=%s: pass --option zookeeper.heap=auto, or a larger size", option),
	}
}

// heapAuto is the value of the option `heap` that lets the heap grow with the data.
const heapAuto = "auto"

// heapFlags returns the JVM flags that size the heap of the node at index.
func heapFlags(setup driver.Setup, places []driver.Place, index int) []string {
	if strings.Contains(scriptFlags(setup), "-Xmx") { // the option's -Xms might exceed it
		return []string{"-Xms" + property(setup, "-Xmx")}
	}
	if heap := setup.Option("heap"); heap != heapAuto {
		return []string{"-Xms" + heap, "-Xmx" + heap}
	}
	const percent = 60.0 // of a node's limit, or of a host's memory for all its nodes
	limit := setup.MemoryLimit()
	if limit > 0 { // older JVMs cannot read every kernel's cgroups
		return []string{fmt.Sprintf("-Xmx%dk", int64(float64(limit)*percent/100)>>10)}
	}
	sharing := 0
	for _, place := range places {
		if onThisMachine(setup) || place.Host == places[index].Host {
			sharing++
		}
	}
	return []string{"-Xms512m", fmt.Sprintf("-XX:MaxRAMPercentage=%.1f", percent/float64(sharing))}
}
