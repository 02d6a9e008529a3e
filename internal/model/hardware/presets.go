package hardware

import (
	"fmt"
	"strings"
	"time"

	"github.com/benchctl/benchctl/internal/text/usererr"
)

// The published results of etcd's fio test on cloud disks. docs/guides/hardware.md has the sources.
const (
	FastestCloudDisk = 700 * time.Microsecond
	cloudDisk        = 1400 * time.Microsecond
	SlowCloudDisk    = 3 * time.Millisecond
)

var named = []struct {
	name string
	Latencies
}{
	{"local", Latencies{}},
	{"cloud", Latencies{Disk: cloudDisk}},
	{"slow-cloud", Latencies{Disk: SlowCloudDisk}},
	{"three-zones", Latencies{Disk: cloudDisk, Distance: time.Millisecond}},
}

// Find returns the latencies of a named condition.
func Find(name string) (Latencies, error) {
	var names []string
	for _, n := range named {
		names = append(names, n.name)
		if n.name == name {
			return n.Latencies, nil
		}
	}
	return Latencies{}, fmt.Errorf("unknown hardware %.40q%s; the names are %s", name, usererr.DidYouMean(name, names), strings.Join(names, ", "))
}
