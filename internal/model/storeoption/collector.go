package storeoption

import (
	"maps"
	"regexp"
	"slices"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/secret"
)

var (
	// collectorFlag matches the flags that decide the choice of a collector, and files that may have such flags.
	collectorFlag = regexp.MustCompile(`-XX:(\+Use(Serial|Parallel|ParallelOld|ConcMarkSweep|G1|Z|Shenandoah|Epsilon)GC\b|` +
		`\+AlwaysActAsServerClassMachine|-UseContainerSupport|ActiveProcessorCount=|VMOptionsFile=|Flags=)|(^|\s)@`)
	// flagsVariable matches the variables that hold flags of a JVM.
	flagsVariable = regexp.MustCompile(`JAVA_.*OPT|JVMFLAGS`)
	// alwaysG1 matches the note on a Java version from 27, which chooses G1 on any machine (JEP 523).
	alwaysG1 = regexp.MustCompile(`\bJava (2[7-9]|[3-9]\d)`)
)

// SerialOnOneCore reports whether a setup's servers are JVMs that choose the serial collector if they have one core.
func SerialOnOneCore(setup *driver.Setup, g *driver.Guarantees) bool {
	if HeapSize(setup) == "" || slices.ContainsFunc(g.Notes, alwaysG1.MatchString) {
		return false
	}
	for name, value := range setup.Env {
		if flagsVariable.MatchString(name) && secret.IsFingerprint(value) { // like a file, it may have such flags
			return false
		}
	}
	settings := slices.AppendSeq(slices.Collect(maps.Values(setup.Options)), maps.Values(setup.Env))
	return !slices.ContainsFunc(settings, collectorFlag.MatchString)
}
