package selection

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

// row is a fake Row.
type row struct {
	values map[string]string
	given  Given
}

func (r row) Value(key string) string {
	if value, ok := r.values[key]; ok {
		return value
	}
	return r.given.Value(key)
}

func (r row) Given() Given { return r.given }

func of(store string, nodes, threads int, op string) row {
	return row{
		values: map[string]string{
			"store": store, "nodes": strconv.Itoa(nodes), "threads": strconv.Itoa(threads), "op": op,
			"state": "complete", "durability": "fsync", "reads": "linearizable", "workload": "w", "workload-version": "1",
		},
		given: Given{Params: map[string]string{"size": "100"}, Labels: map[string]string{"host": "x y"}},
	}
}

func TestExpressions(t *testing.T) {
	rows := []row{of("etcd", 3, 10, "set"), of("etcd", 1, 50, "get"), of("zookeeper", 3, 10, "set")}
	cases := map[string][]int{
		"":                                     {0, 1, 2},
		"store:etcd":                           {0, 1},
		"store:etcd nodes:3":                   {0},
		"store:etcd threads:(10 OR 50)":        {0, 1},
		"-store:etcd":                          {2},
		"NOT store:etcd":                       {2},
		"NOT NOT store:etcd":                   {0, 1},
		"NOT (store:etcd OR op:get)":           {2},
		"store:etcd NOT op:get":                {0},
		"threads:10,50 store:etcd":             {0, 1},
		"NOT threads:10,20":                    {1},
		"threads:10..49":                       {0, 2},
		"threads:11..":                         {1},
		"threads:..10":                         {0, 2},
		"threads:1..9,50":                      {1},
		"threads:(1..9 OR 50)":                 {1},
		"NOT threads:20..":                     {0, 2},
		"param.size:50..150 store:etcd":        {0, 1},
		"param.size:1s..2s":                    nil,
		"param.size:a..b":                      nil,
		"store:(etcd OR /zoo.*/)":              {0, 1, 2},
		`store:"etcd",/zoo(/|k).*/`:            {0, 1, 2},
		`label.host:"a,b"`:                     nil,
		`store:etcd AND nodes:3`:               {0},
		`"store":etcd`:                         {0, 1},
		"*":                                    {0, 1, 2},
		"option.sync:\"\"":                     {0, 1, 2},
		"nodes:1 OR store:zookeeper":           {1, 2},
		"nodes:1 OR nodes:3":                   {0, 1, 2},
		"param.size:100 op:set":                {0, 2},
		`label.host:"x y" store:/zoo.*/`:       {2},
		"store:consul":                         nil,
		"option.sync:true":                     nil,
		"workload:w workload-version:1 op:get": {1},
	}
	for text, want := range cases {
		e, err := Parse(text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		match := e.Matcher()
		for range 2 { // the second pass uses the matcher's cache
			var got []int
			for i, r := range rows {
				var values []string
				for _, key := range e.Keys() {
					values = append(values, r.Value(key))
				}
				if match(values) {
					got = append(got, i)
				}
			}
			if !slices.Equal(got, want) {
				t.Errorf("%q selects %v, want %v", text, got, want)
			}
		}
		if e.OfOperations() != strings.Contains(text, "op:") {
			t.Errorf("%q: of operations %v", text, e.OfOperations())
		}
	}
	for text, want := range map[string]string{
		"colour:red":                `there is no key "colour"; the keys are store, nodes`,
		"stroe:etcd":                `there is no key "stroe" (did you mean store?)`,
		"store:(":                   "a value is missing",
		"store:(a b)":               "want OR inside parentheses",
		"store:":                    "a value is missing",
		"(store:a":                  "syntax error",
		"store:a)":                  "syntax error",
		"AND":                       "syntax error",
		"param.:1 x:2":              `there is no key "x"`,
		"threads:>10":               "write threads:10.. (which includes 10)",
		"threads:>=10":              "write threads:10..",
		"store:!=etcd":              "write NOT store:etcd",
		"threads<=10":               "write threads:..10",
		"store!=etcd,nats":          "write NOT store:etcd,nats",
		"store>etcd":                "write key:value, a range such as threads:10..50",
		"store~^et":                 "write store:/^et/",
		"started>=2026-01-31":       "write since:2026-01-31",
		"since=yesterday":           "write since:yesterday",
		"state=done":                "state must be one of",
		"stroe=etcd":                "(did you mean store:etcd?)",
		"p99<10ms":                  `there is no key "p99"; the keys are`,
		"threads:ten":               "threads must be an integer, such as threads:10, or a range",
		"threads:10+":               "threads must be an integer",
		"threads:..":                "invalid range threads:",
		"threads:a..b":              "invalid range threads:",
		"nodes:50..10":              "ends before it begins",
		"state:completed":           "state must be one of running, complete, failed, interrupted, invalid (did you mean complete?)",
		"state:faild":               "(did you mean failed?)",
		"reads:any":                 "reads must be one of linearizable, sequential, stale",
		"durability:disk":           "durability must be one of fsync, interval, memory, not-known",
		"state:":                    "a value is missing",
		"store:etcd or":             "or must be in upper case: OR",
		"not store:etcd":            "not must be in upper case: NOT",
		"store:etcd NOT":            "NOT must be followed by a term to exclude",
		"etcd":                      `invalid term "etcd": want key:value`,
		"label.host:x y":            `invalid term "y": want key:value, such as store:etcd; quote a value that contains a space`,
		`store:"etcd`:               "unclosed quote",
		"store:/et":                 "the regular expression has no closing /",
		"since:gestern":             `invalid date "gestern": want a value such as 2026-01-31`,
		"since:2026-13":             "invalid date",
		"since:":                    "a value is missing",
		"started:..":                "write a date",
		"last:0":                    "want the number of most recent runs, such as last:5",
		"last:5,6":                  "want the number of",
		"last:5 last:6":             "last is given twice",
		"NOT last:5":                "or follow NOT",
		"(last:5)":                  "cannot be inside parentheses",
		"store:a OR store:b last:5": "write alternatives with commas",
	} {
		if _, err := Parse(text); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "\n") {
			t.Errorf("%q: %v", text, err)
		}
	}
}

func TestTimesAndNumbersOfRuns(t *testing.T) {
	day := func(text string) string {
		at, err := time.ParseInLocation(time.DateTime, text, time.Local)
		if err != nil {
			t.Fatal(err)
		}
		return at.UTC().Format("2006-01-02T15:04:05.000Z")
	}
	started := []string{day("2025-12-31 23:59:59"), day("2026-01-01 00:00:00"), day("2026-01-31 12:30:20"), day("2026-02-01 00:00:00")}
	for text, want := range map[string][]int{
		"since:2026-01-01":                    {1, 2, 3},
		"since:2026":                          {1, 2, 3},
		"until:2026-01-31":                    {0, 1, 2},
		"until:2025":                          {0},
		"since:2026-01 until:2026-01":         {1, 2},
		"started:2026-01":                     {1, 2},
		"started:2026-01-31T12:30":            {2},
		"started:2026-01-01..2026-01-31":      {1, 2},
		"started:..2026-01-01":                {0, 1},
		"NOT since:2026-01-02":                {0, 1},
		"started:2025-12-31,2026-02-01":       {0, 3},
		"since:" + day("2026-02-01 00:00:00"): {3},
	} {
		e, err := Parse(text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		var got []int
		for i, value := range started {
			if e.Match([]string{value}) {
				got = append(got, i)
			}
		}
		if !slices.Equal(got, want) || !slices.Equal(e.Keys(), []string{"started"}) {
			t.Errorf("%q of %v selects %v, want %v", text, e.Keys(), got, want)
		}
	}
	if e, err := Parse("store:etcd,zookeeper last:5"); err != nil || e.Last() != 5 || len(e.Keys()) != 1 {
		t.Errorf("last: %v, %v", e, err)
	}
}

func TestTermsOfAnExpression(t *testing.T) {
	e, err := Parse(`store:etcd,zookeeper NOT (op:get OR NOT nodes:1..3) last:5 label.x:"a b"`)
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, term := range e.Terms() {
		got = append(got, term.String())
	}
	if diff := cmp.Diff([]string{"store:etcd,zookeeper", "op:get", "NOT nodes:1..3", `label.x:"a b"`}, got); diff != "" {
		t.Error(diff)
	}
}

func FuzzParse(f *testing.F) {
	for _, text := range []string{"store:etcd nodes:3 threads:10,50 NOT op:delete", `label.x:"a\"b",/c(/)[/]/ OR (last:5)`, "started:2026..", "--store:a", "threads:(10 OR 20..30)"} {
		f.Add(text)
	}
	f.Fuzz(func(_ *testing.T, text string) {
		if e, err := Parse(text); err == nil {
			e.Match(make([]string, len(e.Keys())))
			e.Terms()
		}
	})
}

func TestGroupsAreInANaturalOrder(t *testing.T) {
	rows := []row{of("b", 10, 1, "delete"), of("b", 3, 1, "set"), of("a", 3, 1, "create"), of("b", 3, 1, "create")}
	var got []string
	for _, g := range GroupBy(rows, "store", "nodes", "op") {
		got = append(got, strings.Join(g.Values, " "))
	}
	if diff := cmp.Diff([]string{"a 3 create", "b 3 create", "b 3 set", "b 10 delete"}, got); diff != "" {
		t.Error(diff)
	}
	if diff := cmp.Diff([]string{"3", "10"}, ValuesOf(rows, "nodes")); diff != "" {
		t.Error(diff)
	}
}

func TestParameterValuesSortByMagnitude(t *testing.T) {
	for _, want := range [][]string{{"5", "20", "100"}, {"80ms", "1.5s", "10s", "2m0s"}, {"uniform", "zipfian"}} {
		var rows []row
		for i := range want {
			r := of("etcd", 1, 1, "set")
			r.given.Params = map[string]string{"x": want[len(want)-1-i]}
			rows = append(rows, r)
		}
		if diff := cmp.Diff(want, ValuesOf(rows, "param.x")); diff != "" {
			t.Error(diff)
		}
	}
}

func TestSeriesAreNamedByDifferingKeys(t *testing.T) {
	a, b, r := of("etcd", 1, 1, "set"), of("etcd", 1, 1, "get"), of("raftembed", 1, 1, "set")
	b.given.Params = map[string]string{"size": "200"}
	r.given.Options = map[string]string{"sync": "true"}
	r.values["durability"] = "memory"
	if diff := cmp.Diff([]string{"store", "nodes", "threads", "param.size"}, Series([]row{a, b, r})); diff != "" {
		t.Error(diff)
	}
	d := r
	d.given.Options = map[string]string{"sync": "false"}
	if diff := cmp.Diff([]string{"store", "nodes", "threads", "option.sync"}, Series([]row{a, r, d})); diff != "" {
		t.Error(diff)
	}
	// Values missing from a published result do not count as differences.
	e := of("etcd", 1, 1, "set")
	e.values[Origin], e.given = "published", Given{}
	if diff := cmp.Diff([]string{"store", "nodes", "threads", Origin}, Series([]row{b, e})); diff != "" {
		t.Error(diff)
	}
	if got := Name([]string{"store", Origin}, []string{"etcd", "published"}) + Name([]string{"store", Origin}, []string{"etcd", Measured}); got != "etcd, publishedetcd" {
		t.Error(got)
	}
	if got := Name([]string{"store", "nodes", "threads", "param.size"}, []string{"etcd", "1", "10", "200"}); got != "etcd, 1 node, 10 threads, size 200" {
		t.Error(got)
	}
	if got := Name([]string{"store", "option.sync"}, []string{"memory", ""}); got != "memory" {
		t.Error(got)
	}
}
