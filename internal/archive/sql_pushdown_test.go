package archive

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// TestPushdownGivesSameResults runs each query as written and in a form that cannot be
// pushed down.
func TestPushdownGivesSameResults(t *testing.T) {
	a := open(t)
	finished(t, a, 2, 3, 100)
	finished(t, a, 1, 2, 50)
	for query, whole := range map[string]bool{
		"select count(*), max(latency_ns) from samples":                                                                   true,
		"SELECT Count( * ), avg(latency_ns), sum(latency_ns)\nFROM samples":                                               true,
		"select run_id, phase, thread, min(latency_ns), count(latency_ns) from samples group by 1, 2, 3 order by 1, 2, 3": true,
		"select phase, max(latency_ns) as worst from samples where run_id = 1 group by phase order by worst desc":         true,
		"select round(max(latency_ns) / 1e6, 1), count(*) from samples where phase = 'create'":                            true,
		"select count(*), avg(latency_ns) from samples where run_id = (select max(id) from runs)":                         true,
		"select count(*) from samples where run_id in (select id from runs where store = 'memory' or threads = 2)":        true,
		"select phase, count(*) from samples group by phase having count(*) > 400 limit 1":                                true,
		"select count(*), max(latency_ns), avg(latency_ns), sum(latency_ns) from samples where run_id = 9":                true,
		"select count(*), max(latency_ns) from samples where not warmup":                                                  true,
		"select phase, max(latency_ns) from samples":                                                                      true,
		"select count(*) from samples where op = 'get'":                                                                   false,
		"select op, count(*) from samples group by op order by 1":                                                         false,
		"select count(*) from samples where latency_ns > 1000":                                                            false,
		"select max(latency_ns) as seq from samples group by seq order by 1 limit 3":                                      false,
		"select count(*) as count, count(thread) from samples":                                                            false,
		"select total(thread), count(*) from samples":                                                                     false,
		"select count(*) from samples s join runs r on r.id = s.run_id":                                                   false,
		"select count(*) from samples union all select count(*) from runs order by 1":                                     false,
		"select count(*) filter (where status = 'ok') from samples":                                                       false,
		"select count(*) from samples where run_id = (select run_id from samples order by latency_ns desc limit 1)":       false,
		"select thread from samples order by rowid limit 2":                                                               false,
		"select count(*) /* of all */ from samples":                                                                       false,
	} {
		if is := byChunk(query) != query; is != whole {
			t.Errorf("%s\nis answered from whole chunks: %v, in the form %s", query, is, byChunk(query))
			continue
		}
		got, err := answer(t, a, query)
		if err != nil {
			t.Errorf("%s: %v", query, err)
			continue
		}
		single := strings.Replace(query, "from samples", "from main.samples", 1)
		single = strings.Replace(single, "FROM samples", "FROM main.samples", 1)
		want, err := answer(t, a, single)
		if err != nil {
			t.Fatalf("%s: %v", single, err)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s:\n%s", query, diff)
		}
	}
}

func TestPushdownKeepsColumnNames(t *testing.T) {
	a := open(t)
	rows, err := a.Query(t.Context(), "select count( * ), max(latency_ns)/1000 , avg(latency_ns) as mean, phase from samples")
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	got, err := rows.Columns()
	if diff := cmp.Diff([]string{"count( * )", "max(latency_ns)/1000", "mean", "phase"}, got); diff != "" || err != nil {
		t.Error(diff, err)
	}
}
