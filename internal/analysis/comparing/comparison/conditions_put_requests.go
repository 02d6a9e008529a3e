package comparison

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/benchctl/benchctl/core/sample"
	"github.com/benchctl/benchctl/internal/analysis/wording/finding"
	"github.com/benchctl/benchctl/internal/moreslices"
)

// PutRequests names the request that each store received for the operation put, as in "Put to etcd
// and setData to zookeeper". It returns "" if benchctl measured no put.
func (w *Workload) PutRequests() string {
	byStore := map[string][]string{}
	for _, row := range w.Rows {
		if row.Op != sample.OpPut.String() || row.Origin != nil {
			continue
		}
		// The releases that recorded no request never replaced a put.
		request := cmp.Or(row.Guarantees.PutRequest, "the driver's put")
		byStore[row.Store] = moreslices.InsertSorted(byStore[row.Store], request)
	}
	var parts []string
	for _, store := range slices.Sorted(maps.Keys(byStore)) {
		parts = append(parts, strings.Join(byStore[store], " or ")+" to "+w.Names.Name(store))
	}
	return finding.List(parts)
}
