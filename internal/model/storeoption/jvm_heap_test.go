package storeoption

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/text/secret"
)

func TestTheLastFlagSetsTheHeap(t *testing.T) {
	for _, c := range []struct{ heap, flags, variable, want string }{
		{"512m", "-XX:+UseZGC -Dx=-Xmx9g", "", "512m"},
		{"512m", "-Xmx3g -Xmx1g", "", "1g"},
		{"512m", "-XX:MaxHeapSize=1g", "", "1g"},
		{"512m", "-Xmx1g", "_JAVA_OPTIONS", "2g"},
		{"512m", "", "JAVA_TOOL_OPTIONS", "512m"},
		{"512m", "", "JVMFLAGS", "2g"},
		{"512m", "-Xmx1g", "SERVER_JVMFLAGS", "1g"},
		{"auto", "", "JDK_JAVA_OPTIONS", "2g"},
		{"512m", "-Xmx1g @flags", "", "unknown"},
		{"512m", "@flags -Xmx1g", "", "1g"},
		{"", "", "_JAVA_OPTIONS", ""},
	} {
		setup := &driver.Setup{Options: map[string]string{"heap": c.heap, "jvm-flags": c.flags}, Env: map[string]string{c.variable: `"-Xmx2g"`}}
		_, shown := HeapOptions(setup)["heap"]
		if HeapSize(setup) != c.want || shown != (c.heap == c.want) {
			t.Errorf("%+v: got %q and %v", c, HeapSize(setup), HeapOptions(setup))
		}
		setup.External = true
		if HeapOptions(setup)["heap"] != "" {
			t.Errorf("%+v: an existing cluster has %v", c, HeapOptions(setup))
		}
	}
}

func TestAFingerprintMayHideFlags(t *testing.T) {
	for variable, want := range map[string]struct {
		heap   string
		serial bool
	}{
		"GH_PAT":            {"512m", true},
		"ZK_SERVER_HEAP":    {"unknown", true},
		"JVMFLAGS":          {"unknown", false},
		"JAVA_TOOL_OPTIONS": {"512m", false},
	} {
		setup := &driver.Setup{Options: map[string]string{"heap": "512m"}, Env: map[string]string{variable: secret.Variable(variable, "any")}}
		serial := SerialOnOneCore(setup, &driver.Guarantees{})
		if HeapSize(setup) != want.heap || serial != want.serial {
			t.Errorf("%s: heap %q, serial collector %t", variable, HeapSize(setup), serial)
		}
	}
}
