package zookeeper

import (
	"context"
	"os/exec"
	"regexp"

	"github.com/benchctl/benchctl/core/driver"
)

// The Java version is a note and not a part of the store's version, which users select runs by.

// fullVersion matches the output of `java -fullversion`, such as `openjdk full version "17.0.15+6"`.
var fullVersion = regexp.MustCompile(`version "([0-9][0-9._]*)`)

// deployedJava returns a note with the Java version of deployed servers.
func deployedJava(ctx context.Context, setup driver.Setup) string {
	const unknown = "unknown Java version"
	java, err := findJava()
	if err != nil || !onThisMachine(setup) {
		return unknown
	}
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	output, err := exec.CommandContext(ctx, java, "-fullversion").CombinedOutput() // unlike -version, it starts no JVM
	version := fullVersion.FindSubmatch(output)
	if err != nil || version == nil {
		return unknown
	}
	return "Java " + string(version[1])
}
