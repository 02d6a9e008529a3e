package exchange

import (
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/model/record"
)

func TestServerPhaseRows(t *testing.T) {
	var out strings.Builder
	w, err := newCSVWriter(&out, serverPhaseColumns.describe(nil))
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range []record.ServerPhase{
		{Phase: "put", Node: "node-1", Value: 0.5, Count: 2, Buckets: []record.Bucket{{Le: 1, Count: 2}}},
		{Phase: "put", Node: "node-2", Value: 3, Peak: 4},
	} {
		if err := w.row(serverPhaseColumns.append(nil, &p)); err != nil {
			t.Fatal(err)
		}
	}
	want := `phase,node,value,count,peak,buckets
put,node-1,0.5,2,0,"[{""le"":1,""count"":2}]"
put,node-2,3,0,4,
`
	if err := w.close(); err != nil || out.String() != want {
		t.Errorf("got %q, %v; want %q", out.String(), err, want)
	}
}
