package executor

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/deploy/host"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/warning"
	"github.com/benchctl/benchctl/internal/plan/experiment"
)

// logHost answers every inspection with one disk.
type logHost struct {
	host.Host
	disk host.Machine
}

func (h logHost) Machine(context.Context, string) (host.Machine, error) { return h.disk, nil }

func TestTheSiteDescribesTheDiskOfTheLog(t *testing.T) {
	disk := func(filesystem, mount string, fsync time.Duration) host.Machine {
		m := host.Machine{
			Mount: mount, Fsync: fsync, CountsWrites: filesystem != "tmpfs",
			Filesystem: filesystem,
		}
		return m
	}
	slow := disk("ext4", "/slow", 3*time.Millisecond)
	quick := disk("ext4", "/quick", time.Millisecond)
	memory := disk("tmpfs", "tmpfs", time.Microsecond)
	for name, c := range map[string]struct {
		data, log host.Machine
		code      string
		counted   bool
	}{
		"two disks":      {slow, quick, "", true},
		"one disk":       {slow, slow, warning.LogOnDataDisk.Code, true},
		"log in memory":  {slow, memory, warning.DataInMemory.Code, false},
		"data in memory": {memory, slow, warning.OnlyLogOnDisk.Code, false},
	} {
		s := site{writesAccurate: true}
		if err := new(execution).addDisks(t.Context(), &s, experiment.PlannedRun{LogDir: "/log"}, logHost{disk: c.log}, "n1", c.data); err != nil {
			t.Fatal(err)
		}
		codes := ""
		for _, w := range s.warnings {
			codes += w.Code
		}
		if s.fsync != c.log.Fsync || codes != c.code || s.writesAccurate != c.counted || s.logMounts[0] != c.log.Mount {
			t.Errorf("%s: %+v", name, s)
		}
	}
}

func TestLogDirIsRefusedUnlessCovered(t *testing.T) {
	declares := protocol.Description{SeparateLog: true, Capabilities: []driver.Capability{driver.CapabilityProvision}}
	silent := protocol.Description{Capabilities: declares.Capabilities}
	faulty := &load.Load{Phases: []load.Phase{{Faults: []load.PlannedFault{{Do: load.SlowDisk}}}}}
	for name, c := range map[string]struct {
		run     experiment.PlannedRun
		plugin  protocol.Description
		refused bool
	}{
		"declared":   {experiment.PlannedRun{LogDir: "/log", Load: &load.Load{}}, declares, false},
		"undeclared": {experiment.PlannedRun{LogDir: "/log", Load: &load.Load{}}, silent, true},
		"disk fault": {experiment.PlannedRun{LogDir: "/log", Load: faulty}, declares, true},
		"not given":  {experiment.PlannedRun{Load: faulty}, silent, false},
	} {
		err := checkLogDir(c.run, c.plugin)
		if _, refused := errors.AsType[*experiment.Refused](err); refused != c.refused {
			t.Errorf("%s: %v", name, err)
		}
	}
}
