package sizing

import (
	"testing"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/analysis/comparison"
	"github.com/benchctl/benchctl/internal/analysis/targetcheck"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestAFullDataDirectoryIsNotTheStoresFailure(t *testing.T) {
	for _, full := range []bool{false, true} {
		archived := &record.Run{State: record.Failed, LostNodes: 1}
		warning.Add(archived, warning.NodeExited.New(warning.Node("node-1"), warning.Phase("load")))
		if full {
			warning.Add(archived, warning.DataDirFull.New(warning.Detail("/data had 0 B left")))
		}
		r := &targetcheck.Run{Run: &comparison.Run{Run: archived, Setup: &driver.Setup{}, Guarantees: &driver.Guarantees{}}, Account: &record.Account{}}
		if _, blamed := fatalPhase(r, []record.Phase{{Name: "load"}}); blamed == full {
			t.Errorf("full %t: a sizing blames the store: %t", full, blamed)
		}
		if result, cause := JudgeStep(r, nil, nil, 1); (result == StepNotJudged) != full {
			t.Errorf("full %t: a step's result is %s: %s", full, result, cause)
		}
	}
}
