package exchange_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/testing/lawtest"
)

// readTable reads a table. An option is NAME=VALUE, or HEADING>MEANING.
func readTable(im *exchange.Importer, text string, options ...string) ([]archive.External, string, error) {
	for _, option := range options {
		apply := im.NameColumn
		name, value, isColumn := strings.Cut(option, ">")
		if !isColumn {
			apply = im.SetValue
			name, value, _ = strings.Cut(option, "=")
		}
		if err := apply(name, value); err != nil {
			return nil, "", err
		}
	}
	if err := im.Add("a.csv", strings.NewReader(text), "", fromFile); err != nil {
		return nil, "", err
	}
	runs, warnings, err := im.Runs()
	return runs, strings.Join(slices.Concat(im.Readings(), warnings), "\n"), err
}

func describeResults(runs []archive.External) string {
	var rows []string
	for _, r := range runs {
		for _, s := range r.Summaries {
			rows = append(rows, fmt.Sprint(r.Store, " ", r.Threads, " ", r.Params, " ",
				s.Op, " ", s.Ops, "+", s.Errors, " ", s.Throughput, " ", s.P50NS, " ", s.P99NS))
		}
	}
	return strings.Join(rows, "; ")
}

func TestOrdinaryTables(t *testing.T) {
	const counted = "store,op,Requests,Failures,rps\ns,get,100,10,50\n"
	for name, c := range map[string]struct{ text, options, want, said string }{
		"redis-benchmark": {"test,rps,min_latency_ms,p50_latency_ms,p99_latency_ms\nSET,10964.91,0.024,0.047,1.751\nSET,9,0.1,1,2\n", "store=r threads=50",
			"r 50 map[] SET 0+0 10964.91 47000 1751000; r 50 map[] SET 0+0 9 1000000 2000000", `ignored "min_latency_ms"`},
		"spreadsheet": {"\uFEFFStore;Clients;Operation;Ops/s;p99 (ms)\ns;16;put;2.140;21,4\n", "",
			"s 16 map[] put 0+0 2140 0 21400000", `"Clients" as threads`},
		"units in cells": {"store,op,qps,p50,p99\ns,get,\"2,310\",410 µs,1.1 s\ns,set,1.1k,n/a,-\n", "",
			"s 1 map[] get 0+0 2310 410000 1100000000; s 1 map[] set 0+0 1100 0 0", "1 is assumed"},
		"given unit": {"Kind,Size,Requests/sec,50%,99%\nget,-,5,0.0015,3 ms\n", "store=s latency_unit=s Size>param.n",
			"s 1 map[] get 0+0 5 1500000 3000000", `"50%" as p50 in s`},
		"named column": {"a,b_kops/s,c\nget,1.5,7\n", "store=s a>op b_kops/s>throughput c>p99:us", "s 1 map[] get 0+0 1500 0 7000", ""},
		"row of units": {"store,op,throughput,p99\n,,kops/s,[ms]\ns,get,5,2\n", "", "s 1 map[] get 0+0 5000 0 2000000", ""},
		"exact wins":   {basic + ",rps,ops,p99_ns,p99_ms\ns,get,5,6,900,7000,8\n", "", "s 1 map[] get 900+0 5 0 7000", `ignored "rps"`},
		"included":     {counted, "failures=included", "s 1 map[] get 90+10 45 0 0", ""},
		"excluded":     {counted, "failures=excluded", "s 1 map[] get 100+10 50 0 0", ""},
		"error rate": {"Label,# Samples,Error %,Throughput\nget,200,1.0%,600/min\nTOTAL,200,1.0%,10\n", "store=s failures=included",
			"s 1 map[] get 198+2 9.9 0 0", "1 row of totals: line 3"},
		"no rate": {"db,op,rps,p99_ms\nkv,a,0,1\nkv,b,N/A,\nkv,get,5,2\nkv,c,,\nkv,d,NaN,\n,,ops/s,ms\nGrand total,,5,\nby Ann\n", "",
			"kv 1 map[] get 0+0 5 0 2000000", "4 rows without a rate: line 2, line 3, line 5, line 6"},
		"footer":        {"db;op;rps\nkv;get;5\n;;5\nSource: lab, March\n", "", "kv 1 map[] get 0+0 5 0 0", "totals: line 3"},
		"only failures": {basic + ",errors\ns,get,0,7\n", "", "s 1 map[] get 0+7 0 0 0", ""},
		"worded units":  {basic + "\nname,-,kops/s\ns,get,5\n", "", "s 1 map[] get 0+0 5000 0 0", ""},
		"none":          {basic + ",zip,p99_ms\ns,get,5,none,none\n", "zip>param.zip", "s 1 map[zip:none] get 0+0 5 0 0", ""},
		"decimal mark":  {"store;op;rps\ns;get;1.234\n", "decimal=comma", "s 1 map[] get 0+0 1234 0 0", ""},
		"numbers": {basic + ",param.r\ns,get,5,.1250\ns,set,6,0.25\n", "",
			"s 1 map[r:0.125] get 0+0 5 0 0; s 1 map[r:0.25] set 0+0 6 0 0", ".1250 as 0.125"},
		"releases": {basic + ",param.r\ns,get,5,3.1\ns,get,5,3.10\ns,get,5,3.20\n", "",
			"s 1 map[r:3.1] get 0+0 5 0 0; s 1 map[r:3.10] get 0+0 5 0 0; s 1 map[r:3.20] get 0+0 5 0 0", ""},
		"grouped":      {"store;op;throughput;param.n\ns;get;4,5;1.024\n", "", "s 1 map[n:1024] get 0+0 4.5 0 0", "1.024 as 1024"},
		"kept as text": {basic + ",param.r\ns,get,5,3.10\n", "param.r>text", "s 1 map[r:3.10] get 0+0 5 0 0", ""},
		"not numbers": {basic + ",param.a,param.b,param.c,param.d\ns,get,5,3.10,\"1,2\",1.000,12345678901234567891\ns,set,5,3.9.1,1,1,1\n", "",
			"s 1 map[a:3.10 b:1,2 c:1.000 d:12345678901234567891] get 0+0 5 0 0; s 1 map[a:3.9.1 b:1 c:1 d:1] set 0+0 5 0 0", ""},
		"common beside exact": {basic + ",clients,p99_latency_ms\ns,get,5,8,2\n", "", "s 8 map[] get 0+0 5 0 2000000", `"clients" as threads`},
		"continued series":    {basic + ",clients\ns,get,5,8\n", "clients>ignore", "s 1 map[] get 0+0 5 0 0", ""},
		"new series":          {basic + ",clients\ns,get,5,8\ns,get,6,9\n", "", "s 8 map[] get 0+0 5 0 0; s 9 map[] get 0+0 6 0 0", ""},
	} {
		runs, said, err := readTable(exchange.NewImporter(shipped), c.text, strings.Fields(c.options)...)
		if got := describeResults(runs); err != nil || got != c.want || !strings.Contains(said, c.said) {
			t.Errorf("%s: got %s, %q, %v", name, got, said, err)
		}
	}
}

func TestOneErrorNamesEveryAnswer(t *testing.T) {
	for text, want := range map[string]string{
		"Kind,rps,Slowest,99%\nget,5,0.2,0.1\n":                       "[{ store=NAME} { latency_unit=UNIT}]",
		basic + ",p99\ns,get,5,2\n":                                   "[{ latency_unit=UNIT}]",
		"store,op,rps,Date\ns,get,5,3/14/2026\n":                      "[{Date started_at:ORDER}]",
		"store,op,rps,qps\ns,get,5,6\n":                               "[{rps ignore}]",
		"store,op,rps,Size\ns,get,\"1,234\",1\ns,get,\"2,234\",2\n":   "[{ decimal=MARK} {Size param.size}]",
		"store,op,rps,Date\ns,get,5,01/02/2026\n":                     "[{Date started_at:ORDER}]",
		"store,op,rps,failures\ns,get,5,1\n":                          "[{ ops=N} { failures=CHOICE}]",
		"store,op,Throughput (MB/s)\ns,get,5\n":                       "[{Throughput (MB/s) ignore} {HEADING throughput}]",
		"store,Type,Name,rps,bytes\ns,GET,/kv,5,1\ns,PUT,/kv,6,2\n":   "[{Type param.type}]",
		"store,op,requests,Duration\ns,get,5,1\n":                     "[{Duration seconds:UNIT}]",
		"store,op,rps,requests,Error %\ns,get,5,100,0.5\ns,set,5,1,0": "[{Error % error_rate:UNIT} { failures=CHOICE}]",
	} {
		_, _, err := readTable(exchange.NewImporter(shipped), text)
		missing, ok := errors.AsType[*exchange.IncompleteError](err)
		if !ok || fmt.Sprint(missing.Answers) != want {
			t.Errorf("%q: got %v", text, err)
		}
	}
}

func TestContradictionsAndOtherFilesAreRejected(t *testing.T) {
	for _, c := range [][3]string{
		{"store,op,rps,p99_ms\ns,get,5,3 s\n", "", "contradicts"},
		{"store,op,rps,p99\ns,get,5,3 s\n", "p99>p99:ms", "contradicts"},
		{"store,op,rps,tail_ms\ns,get,5,3\n", "tail_ms>p99:s", "both ms and s"},
		{"store,op,rps,p99_ms\ns,get,5,3\n", "p99_ms>p99_ns", "both ms and ns"},
		{"store,op,rps,p99\ns,get,5,3 MB\n", "", `unit "MB"`},
		{"store,op,rps\ns,get,5 MB/s\n", "", `unit "MB/s"`},
		{"store,op,rps\ns,get,5m\n", "", `unit "m"`},
		{"store,op,rps\ns,get,n/a\n", "", "no result"},
		{"store,op,rps\ns,get,5\n", "store=t", "contradicts"},
		{"store,op,rps\ns,get,5\n", "tail>p99:ms", `no column has the heading "tail"`},
		{"store;op;rps\ns;get;5,5\n", "decimal=point", "contradict"},
		{"store,op,rps\ns,get,5\n,,kops/s\ns,put,5\n", "", "not the unit"},
		{"store,rps,clients\ns,5,1\ns,,2\n", "", "the operation is missing"},
		{"SQLite format 3\x00", "", "archive"},
		{"PK\x03\x04\x00", "", "spreadsheet"},
		{`{"rps": 5}`, "", "one result in each row"},
		{"SET: 5.5 requests per second\n", "", "one result in each row"},
		{",etcd,zk\nthroughput,1,2\np99,1 ms,2 ms\n", "", "a.csv"},
	} {
		_, _, err := readTable(exchange.NewImporter(shipped), c[0], strings.Fields(c[1])...)
		if err == nil || !strings.Contains(err.Error(), c[2]) {
			t.Errorf("%q with %q: got %v", c[0], c[1], err)
		}
	}
}

// A unit gives the same run wherever it is stated.
func TestUnitsAgree(t *testing.T) {
	units := map[string]int64{"ns": 1, "us": 1e3, "µs": 1e3, "ms": 1e6, "s": 1e9}
	lawtest.Check(t, 30, func(t *rapid.T) {
		unit := rapid.SampledFrom([]string{"ns", "us", "µs", "ms", "s"}).Draw(t, "unit")
		n := rapid.Int64Range(1, 99999).Draw(t, "n")
		for _, form := range [][3]string{{"p99_U", "N", ""}, {"99% (U)", "N", ""}, {"p99", "N U", ""},
			{"Latency (U) p99", "N", ""}, {"read_percentile_U", "N", "read_percentile_U>p99"}, {"a_U_b", "N", "a_U_b>p99"},
			{"99th", "N", "latency_unit=U"}, {"tail", "N", "tail>p99:U"}} {
			fill := strings.NewReplacer("U", unit, "N", fmt.Sprint(n)).Replace
			runs, _, err := readTable(exchange.NewImporter(shipped), fill("store,op,rps,"+form[0]+"\ns,get,5,"+form[1]), strings.Fields(fill(form[2]))...)
			if err != nil || runs[0].Summaries[0].P99NS != n*units[unit] {
				t.Fatalf("%q: got %s, %v", form, describeResults(runs), err)
			}
		}
	})
}

func TestEarlierImportsAreRecognizedAndContinued(t *testing.T) {
	const text = basic + ",param.n\ns,get,5,1024.0\n"
	earlier := given(t, basic+`,params`+"\n"+`s,get,5,"{""n"":""1024.0""}"`, exchange.CSV) // as 0.11.0 read the text
	a := opened(t)
	imported(t, a, earlier)
	if n := imported(t, a, given(t, text, exchange.CSV)); n != 0 {
		t.Errorf("%d runs were imported again", n)
	}
	im := exchange.NewImporter(shipped)
	if err := a.Names(t.Context(), im.Archived); err != nil {
		t.Fatal(err)
	}
	runs, _, err := readTable(im, strings.Replace(text, ",5,", ",6,", 1))
	if err != nil || runs[0].Params["n"] != "1024.0" || imported(t, a, runs) != 1 {
		t.Errorf("the next result: got %s, %v", describeResults(runs), err)
	}
}
