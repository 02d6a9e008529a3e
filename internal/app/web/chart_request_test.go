package web_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestChartPagesShowAMatrixAndEveryPicture(t *testing.T) {
	var csv strings.Builder
	csv.WriteString("store,nodes,threads,workload,op,throughput\n")
	for i, store := range []string{"a", "b", "c", "d"} {
		for _, nodes := range []int{1, 3} {
			for _, threads := range []int{1, 4} {
				fmt.Fprintf(&csv, "%s,%d,%d,w@1,set,%d\n", store, nodes, threads, 300*(i+1)*threads/nodes)
			}
		}
	}
	h := shown(t, imported(t, csv.String()), "")
	for _, c := range []struct {
		address string
		code    int
		has     string
	}{
		{"/compare", http.StatusOK, ">4,800<"},
		{"/charts/threads?metric=throughput-per-thread", http.StatusOK, ">1,200<"},
		{"/charts/grid", http.StatusOK, "/files/grid.svg?picture=2"},
		{"/files/grid.svg", http.StatusOK, ">1 of 2<"},
		{"/files/grid.svg?picture=2", http.StatusOK, ">2 of 2<"},
		{"/files/grid.svg?picture=3", http.StatusBadRequest, ""},
		{"/files/grid.svg?picture=x", http.StatusBadRequest, ""},
	} {
		if w := get(h, "http://127.0.0.1"+c.address); w.Code != c.code || !strings.Contains(w.Body.String(), c.has) {
			t.Errorf("%s: %d, want %d with %q", c.address, w.Code, c.code, c.has)
		}
	}
}
