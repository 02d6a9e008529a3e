package comparison

import (
	"testing"

	"github.com/benchctl/benchctl/internal/model/warning"
)

func TestAColdStoreIsTheFirstCaution(t *testing.T) {
	got := RankCaveats(NewCaveat(warning.NotSteady.New()), NewCaveat(warning.ColdStore.New()))
	if len(got) != 2 || got[0].Code != warning.ColdStore.Code {
		t.Errorf("got %v", got)
	}
}
