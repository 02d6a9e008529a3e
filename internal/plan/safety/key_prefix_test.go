package safety_test

import (
	"testing"
	"testing/synctest"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/plan/safety"
)

func TestSimultaneousRunsHaveTheirOwnDirectories(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // the clock does not advance
		setup := driver.Setup{External: true}
		first, second := safety.KeyPrefix(setup, 1), safety.KeyPrefix(setup, 1)
		if first == second {
			t.Errorf("both runs use %s", first)
		}
		if got, _ := setup.RunPrefix(first + "/k/1"); got != first {
			t.Errorf("the directory %s is recognized as %q", first, got)
		}
	})
}
