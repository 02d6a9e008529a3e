package generators_test

import (
	"slices"
	"testing"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/model/load"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/testing/buggystore"
)

// The first load generator finds a single lost write of any generator, even among writes
// that time out.
func TestFindsSingleLostWriteAcrossGenerators(t *testing.T) {
	for _, lose := range []string{buggystore.Nothing, buggystore.Create, buggystore.Overwrite, buggystore.Delete} {
		l := &load.Load{Name: "once", Version: 1, Values: load.Values{Size: 16}}
		r := request(t, l)
		l.Keys = load.Keys{Space: load.SpaceShared, Choose: load.ChooseSequential, Count: 200 * r.Threads}
		l.Phases = []load.Phase{{Name: "fill", Warmup: true, Fill: true, Mix: []load.Share{{Op: sample.OpCreate, Weight: 1}}}}
		for _, op := range []sample.Op{sample.OpSet, sample.OpCreate, sample.OpDelete} {
			l.Phases = append(l.Phases, load.Phase{Name: op.String(), Ops: 200, Mix: []load.Share{{Op: op, Weight: 1}}})
		}
		r.Verify, r.Setup.Options = load.VerifyReadBack, map[string]string{"lose": lose, "at": "500", "timeouts": "37"}
		got, err := execute(t, buggystore.Driver(), 3, r)
		if err != nil || len(got.verdicts) != len(l.Phases) {
			t.Fatalf("lose %s: %v, %+v", lose, err, got.verdicts)
		}
		failed := slices.IndexFunc(got.verdicts, func(v record.Verdict) bool { return v.Result != record.Held })
		if (failed < 0) != (lose == buggystore.Nothing) || failed >= 0 && got.verdicts[failed].Result != record.Violated {
			t.Errorf("lose %s: %+v", lose, got.verdicts)
		}
	}
}
