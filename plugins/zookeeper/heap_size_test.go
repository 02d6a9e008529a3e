package zookeeper

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

func TestDeployedHeap(t *testing.T) {
	for _, c := range []struct {
		heap, flags string
		want        int64 // 0: not known
	}{
		{"512m", "", 512 << 20},
		{"2G", "-XX:+UseZGC", 2 << 30},
		{"67108864", "", 64 << 20},
		{"auto", "", 0},
		{"99999999999t", "", 0},
		{"512m", "-Xmx4g", 0},
		{"512m", "@flags", 0},
	} {
		got := deployedHeap(driver.Setup{Options: map[string]string{"heap": c.heap, "jvm-flags": c.flags}})
		if (got == nil) != (c.want == 0) || got != nil && got.Bytes != c.want {
			t.Errorf("%+v: got %+v", c, got)
		}
	}
}
