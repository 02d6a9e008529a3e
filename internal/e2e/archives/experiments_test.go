package archives_test

import (
	"encoding/json"
	"os"
	"testing"

	"github.com/benchctl/benchctl/internal/testing/clitest"
	"github.com/benchctl/benchctl/internal/testing/testenv"
	"github.com/benchctl/benchctl/internal/view/jsondoc"
)

func TestExperimentStates(t *testing.T) {
	t.Parallel()
	testenv.Slow(t)
	dir := t.TempDir()
	s := clitest.Shell{Dir: dir, Env: append(os.Environ(), "BENCHCTL_ARCHIVE=benchctl.db", "TMPDIR="+dir)}
	want := []string{"complete", "failed", "interrupted", "unknown"}
	for range want {
		s.Must(t, "benchctl run --store memory --nodes 1 --threads 1,2 --duration 20ms --warmup 20ms")
	}
	s.Change(t, `update runs set state = 'failed', error = 'no quorum' where id = 3;
		update runs set state = 'interrupted' where id = 6;
		update experiments set plan = '{"version": 999}' where id = 4`)
	var list jsondoc.ExperimentList
	if err := json.Unmarshal([]byte(s.Must(t, "benchctl experiments --json")), &list); err != nil || len(list.Experiments) != len(want) {
		t.Fatalf("%+v, %v", list, err)
	}
	for i, e := range list.Experiments {
		if hasError := want[i] == "failed" || want[i] == "unknown"; e.State != want[i] || (e.Error != "") != hasError {
			t.Errorf("want %s: %+v", want[i], e)
		}
	}
}
