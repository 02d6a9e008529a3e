package experiment

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/loadgen/protocol"
	"github.com/benchctl/benchctl/internal/model/load"
)

func TestRejectionIncludesExternalClusterNotes(t *testing.T) {
	var run PlannedRun
	run.Endpoints, run.Load = []string{"a:1"}, &load.Load{Phases: []load.Phase{{Watchers: 1}}}
	g := driver.Guarantees{Lacks: []driver.Capability{driver.CapabilityWatch}, Notes: []string{"turn notifications on"}}
	err := run.CheckGuarantees(protocol.Description{Ops: []sample.Op{sample.OpWatch}}, g)
	if err == nil || !strings.Contains(err.Error(), g.Notes[0]) {
		t.Errorf("got %v, want the note %q", err, g.Notes[0])
	}
}
