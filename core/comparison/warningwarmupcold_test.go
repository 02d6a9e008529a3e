package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/internal/values/warning"
)

func TestAColdStoreIsTheFirstCaution(t *testing.T) {
	got := ranked(caveat(warning.NotSteady.New()), caveat(warning.ColdStore.New()))
	if len(got) != 2 || got[0].Code != warning.ColdStore.Code {
		t.Errorf("got %v", got)
	}
}
