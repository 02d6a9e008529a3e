package storeoption

import (
	"maps"
	"regexp"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/dimension"
	"github.com/benchctl/benchctl/internal/text/secret"
)

// This file finds the heap that deployed servers had, because a JVM flag can override the option `heap`.

// HeapOption is the option for the heap of a store's servers. With HeapAuto, the heap follows the available memory.
const (
	HeapOption = "heap"
	HeapAuto   = "auto"
)

// IsGrowingHeap reports whether a driver's option is a [HeapOption] that accepts [HeapAuto].
func IsGrowingHeap(o driver.Option) bool { return o.Name == HeapOption && o.BulkDefault == HeapAuto }

var (
	maxHeap  = regexp.MustCompile(`^(?:-Xmx|-XX:MaxHeapSize=)(.+)$`)
	flagFile = regexp.MustCompile(`^(@|-XX:VMOptionsFile=)`)
	unquote  = strings.NewReplacer(`"`, "", "'", "")
)

// HeapSize returns the largest heap of a setup's servers, such as "1g" or "auto". It returns "unknown" if a file of
// flags or a variable that has only a fingerprint may have set it, and "" if benchctl started no JVM.
func HeapSize(setup *driver.Setup) string {
	size := setup.Option(HeapOption)
	if size == "" || setup.External {
		return ""
	}
	env := EnvOf(*setup)
	// The last flag wins. The option's own -Xmx follows those of two variables, but `auto` has one only under a memory limit.
	flags := strings.Join([]string{env["JAVA_OPTS"], env["SERVER_JVMFLAGS"], env["JVMFLAGS"], setup.Option("jvm-flags"), env["_JAVA_OPTIONS"]}, " ")
	if env["ZK_SERVER_HEAP"] != "" {
		flags = "-Xmx" + env["ZK_SERVER_HEAP"] + "m " + flags
	}
	if size == HeapAuto && setup.NodeMemory == "" {
		flags = env["JAVA_TOOL_OPTIONS"] + " " + env["JDK_JAVA_OPTIONS"] + " " + flags
	}
	for flag := range strings.FieldsSeq(unquote.Replace(flags)) {
		match := maxHeap.FindStringSubmatch(flag)
		switch {
		case flagFile.MatchString(flag), strings.Contains(flag, secret.Mask+"#"):
			size = "unknown"
		case match != nil:
			size = match[1]
		}
	}
	return size
}

// HeapBytes returns [HeapSize] in bytes, or 0 if it is no fixed size.
func HeapBytes(setup *driver.Setup) int64 {
	size := strings.ToLower(HeapSize(setup))
	unit := strings.TrimLeft(size, "0123456789")
	if unit == "" {
		return dimension.Bytes(size + "B")
	}
	return dimension.Bytes(size + "i") // Java's k, m and g are binary
}

// HeapOptions returns a copy of a setup's options for display. It omits a `heap` that did not apply.
func HeapOptions(setup *driver.Setup) map[string]string {
	options := maps.Clone(setup.Options)
	if HeapSize(setup) != options[HeapOption] {
		delete(options, HeapOption)
	}
	return options
}
