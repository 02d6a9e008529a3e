package exchange_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/benchctl/benchctl/internal/app/exchange"
)

const jmhHeader = `"Benchmark","Mode","Threads","Samples","Score","Score Error (99.9%)","Unit"` + "\n"

func TestAColumnOfUnitsIsRead(t *testing.T) {
	for name, c := range map[string]struct{ text, options, want string }{
		"JMH": {jmhHeader + "put,thrpt,4,5,41.5,0.3,ops/ms\nget,thrpt,4,5,7200,1.2,ops/hr\n", "store=s Score>throughput",
			"s 4 map[] put 0+0 41500 0 0; s 4 map[] get 0+0 2 0 0"},
		"others ignored":     {basic + ",Units\ns,get,2,kops/s\n", "*>ignore", "s 1 map[] get 0+0 2000 0 0"},
		"kept as a setting":  {basic + ",Unit\ns,get,2,ops/ms\n", "Unit>param.u", "s 1 map[u:ops/ms] get 0+0 2000 0 0"},
		"ignored":            {basic + ",Unit\ns,get,2,ops/ms\n", "Unit>ignore", "s 1 map[] get 0+0 2 0 0"},
		"any heading":        {basic + ",Einheit\ns,get,2,req/min\ns,set,3,1/ms\n", "", "s 1 map[] get 0+0 0.0333333333333333 0 0; s 1 map[] set 0+0 3000 0 0"},
		"Google Benchmark":   {"name,real_time,time_unit,items\nget,3,us,5\n", "store=s real_time>p50 items>throughput", "s 1 map[] get 0+0 5 3000 0"},
		"time per operation": {basic + ",p50,unit\ns,get,5,3,us/op\n", "", "s 1 map[] get 0+0 5 3000 0"},
		"one of each kind":   {basic + ",unit,p99,unit\ns,get,5,kops/s,3,ms\n", "", "s 1 map[] get 0+0 5000 0 3000000"},
		"named target":       {basic + ",p50,unit,p99,p99_unit\ns,get,5,2,us,3,ms\n", "", "s 1 map[] get 0+0 5 2000 3000000"},
		"same as heading":    {basic + ",p99_ms,unit\ns,get,5,3,ms\n", "", "s 1 map[] get 0+0 5 0 3000000"},
		"without a rate":     {basic + ",p99,unit\ns,get,5,3,ms\ns,set,n/a,4,ms\n", "", "s 1 map[] get 0+0 5 0 3000000"},
		"of a setting":       {basic + ",size,size_unit\ns,get,5,3,KB\n", "", "s 1 map[] get 0+0 5 0 0"},
		"of no result":       {"store,op,rps,heap,unit\ns,get,5,3,MB\n", "", "s 1 map[] get 0+0 5 0 0"},
		"no units":           {basic + ",business unit,community\ns,get,5,payments,ms\n", "", "s 1 map[] get 0+0 5 0 0"},
	} {
		runs, _, err := readTable(exchange.NewImporter(shipped), c.text, strings.Fields(c.options)...)
		if got := describeResults(runs); err != nil || got != c.want {
			t.Errorf("%s: got %s, %v", name, got, err)
		}
	}
}

func TestAUnitThatFitsNoResultIsRejected(t *testing.T) {
	for name, c := range map[string]struct{ text, options, named string }{
		"time per operation": {jmhHeader + "put,thrpt,4,5,41.5,0.3,ops/ms\nput,avgt,4,5,96,1,us/op\n", "store=s Score>throughput", "us/op"},
		"data rate":          {basic + ",unit\ns,get,5,MB/s\n", "", "MB/s"},
		"unknown":            {basic + ",unit\ns,get,5,ops/jiffy\n", "", "ops/jiffy"},
		"missing in a row":   {basic + ",unit\ns,get,5,ops/ms\ns,set,5,\n", "", "a.csv:3"},
		"against a heading":  {"store,op,rps,unit\ns,get,5,ops/ms\n", "", "ops/ms"},
		"against a cell":     {basic + ",unit\ns,get,5 ops/s,ops/ms\n", "", "ops/ms"},
		"two for latencies":  {basic + ",p50,unit,p99,unit.1\ns,get,5,2,us,3,ms\n", "", "unit.1"},
	} {
		_, _, err := readTable(exchange.NewImporter(shipped), c.text, strings.Fields(c.options)...)
		if !errors.Is(err, exchange.ErrGiven) || !strings.Contains(err.Error(), c.named) {
			t.Errorf("%s: got %v", name, err)
		}
	}
}
