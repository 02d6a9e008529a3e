package exchange

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestACallerMayModifyOneImportedRun(t *testing.T) {
	const table = "store,op,throughput,param.size,label.disk,cpu\na,put,100,1,ssd,Able\na,put,110,1,ssd,Able\n"
	noLoads := func(string) (record.Workload, bool) { return record.Workload{}, false }
	im := NewImporter(noLoads)
	err := im.Add("runs.csv", strings.NewReader(table), CSV, record.Origin{Source: "runs.csv"})
	if err != nil {
		t.Fatal(err)
	}
	runs, _, err := im.Runs()
	if err != nil || len(runs) != 2 {
		t.Fatalf("got %d runs and the error %v, want two runs", len(runs), err)
	}
	runs[0].Params["size"] = "2"
	runs[0].Labels["disk"] = "hdd"
	other := runs[1]
	if other.Params["size"] != "1" || other.Labels["disk"] != "ssd" || other.Environment == runs[0].Environment {
		t.Errorf("the second run shares its values with the first: %+v", other)
	}
}
