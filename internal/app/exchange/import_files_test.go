package exchange_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/benchctl/benchctl/internal/app/exchange"
	"github.com/benchctl/benchctl/internal/archive"
	"github.com/benchctl/benchctl/internal/text/limits"
)

const (
	cleanCSV = `store,nodes,threads,workload,op,ops,throughput,p99_ns,cpu,started_at
café,3,10,theirs,create,100000,4120.5,31200000,Xeon Gold,2026-03-14T10:00:00Z
café,3,10,theirs,set,100000,3980.2,33100000,Xeon Gold,2026-03-14T10:00:00Z
zookeeper,3,10,theirs,create,100000,2120.5,41200000,Xeon Gold,2026-03-15T10:00:00Z
`
	cleanBenchfmt = `threads: 8
store: café
note: first try

BenchmarkMix/op=get 5210 191938 ns/op 5210.1 ops/s 1802000 p50-ns
BenchmarkMix/op=set 4210 237529 ns/op 4210.1 ops/s 1902000 p50-ns
`
)

// importText reads one file as the command does, and joins the warnings.
func importText(name, text string) ([]archive.External, string, error) {
	im := exchange.NewImporter(shipped)
	if err := im.Add(name, strings.NewReader(text), "", fromFile); err != nil {
		return nil, "", err
	}
	runs, warnings, err := im.Runs()
	return runs, strings.Join(warnings, "\n"), err
}

func replaced(text string, pairs ...string) string {
	return strings.NewReplacer(pairs...).Replace(text)
}

func utf16LE(text string) string {
	data := []byte("\xff\xfe")
	for _, r := range text {
		data = append(data, byte(r), byte(r>>8))
	}
	return string(data)
}

type variant struct{ name, file, text, warning string }

// savedVariants returns the ways in which a file may be saved, for both CSV and benchfmt.
func savedVariants(file, clean string) []variant {
	return []variant{
		{"byte-order-mark", file, "\uFEFF" + replaced(clean, "\n", "\r\n"), ""},
		{"cr", file, replaced(clean, "\n", "\r"), ""},
		{"utf-16", file, utf16LE(clean), ""},
		{"nfd-once", file, strings.Replace(clean, "é", "e\u0301", 1), ""},
		{"trailing-spaces", file, replaced(clean, "\n", " \u00a0\n"), ""},
		{"spaces-only-line", file, replaced(clean, "\n", "\n   \n"), ""},
		{"no-final-newline", file, strings.TrimSpace(clean), ""},
	}
}

func csvVariants() []variant {
	semicolons := replaced(cleanCSV, ",", ";", ".", ",")
	header, body, _ := strings.Cut(cleanCSV, "\n")
	return append(savedVariants("a.csv", cleanCSV), []variant{
		{"extension-case", "a.CSV", cleanCSV, ""},
		{"mark-before-quotes", "a.csv", "\uFEFF\"" + strings.TrimSuffix(replaced(cleanCSV, ",", `","`, "\n", "\"\r\n\""), `"`), ""},
		{"space-after-separator", "a.csv", replaced(cleanCSV, ",", ", ", "Xeon Gold", `"Xeon Gold"`), ""},
		{"value-spaces", "a.csv", strings.Replace(cleanCSV, "café", " café ", 1), ""},
		{"separator-rows", "a.csv", cleanCSV + ",,,,,,,,,\n\"\",\"\"\n", ""},
		{"trailing-separator", "a.csv", replaced(cleanCSV, "\n", ",\n"), ""},
		{"header-case", "a.csv", strings.ToUpper(header) + "\n" + body, ""},
		{"header-words", "a.csv", replaced(cleanCSV, "p99_ns", "P99 (ns)", "started_at", "Date"), ""},
		{"repeated-header", "a.csv", replaced(cleanCSV, "zookeeper", "\uFEFF"+header+"\nzookeeper"), ""},
		{"date-separator", "a.csv", replaced(cleanCSV, "T10", " 10"), ""},
		{"local-dates", "a.csv", replaced(cleanCSV, "2026-03-14T10:00:00Z", "14.03.2026 10:00"), "a.csv:2: started_at \"14.03.2026 10:00\" has no time zone"},
		{"whole-numbers-with-point", "a.csv", replaced(cleanCSV, ",3,10,", ",3.0,10.0,", "00000,", "00000.0,"), ""},
		{"thousands-commas", "a.csv", replaced(cleanCSV, ",100000,4120.5", `,"100,000","4,120.5"`), ""},
		{"decimal-comma", "a.csv", semicolons, ""},
		{"thousands-points", "a.csv", replaced(semicolons, ";100000;4120", ";100.000;4.120"), ""},
		{"sep-line", "a.csv", "sep=;\n" + semicolons, ""},
		{"unicode-text", "a.txt", utf16LE(replaced(cleanCSV, ",", "\t")), ""},
		{"title-rows", "a.csv", "Benchmark results, 5\" disks\nStore,all\n\n" + cleanCSV, "a.csv:4: ignored the text above"},
		{"extra-column", "a.csv", header + ",remark\n" + replaced(body, "\n", ",\"two\nlines\"\n"), `ignored the unknown column "remark"`},
	}...)
}

func benchfmtVariants() []variant {
	return append(savedVariants("a.txt", cleanBenchfmt), []variant{
		{"typed-keys", "a.txt", replaced(cleanBenchfmt, "threads: ", "Threads:", "store: ", "store :\u00a0"), ""},
		{"count-with-point", "a.txt", replaced(cleanBenchfmt, ": 8", ": 8.0"), ""},
		{"other-lines", "a.txt", replaced(cleanBenchfmt, "\n\n", "\nBenchmarking etcd with 10 threads\n"), "a.txt:4: skipped a line that is not a benchmark result"},
		{"indented-log", "a.txt", replaced(cleanBenchfmt, "\n\n", "\n    nodes: 5\n"), `a.txt:4: skipped the indented line "nodes: 5"`},
	}...)
}

// A UID is a digest of the imported data. These are the UIDs that earlier releases
// computed: if they change, importing a file again duplicates its runs.
func TestVariantsReadLikeTheCleanFile(t *testing.T) {
	for format, c := range map[string]struct {
		variants []variant
		uids     []string
	}{
		"csv":      {append(csvVariants(), variant{"clean", "a.csv", cleanCSV, ""}), []string{"12f31ac7-4faa-85a7-b245-22302c02e75a", "e32e8f2c-5067-84d9-a03a-7c1e3cffd966"}},
		"benchfmt": {append(benchfmtVariants(), variant{"clean", "a.txt", cleanBenchfmt, ""}), []string{"93fd5ade-68e8-89b2-a6a9-4cc895c5d5b7"}},
	} {
		for _, v := range c.variants {
			t.Run(format+"-"+v.name, func(t *testing.T) {
				runs, warnings, err := importText(v.file, v.text)
				var uids []string
				for _, r := range runs {
					uids = append(uids, r.UID)
				}
				if err != nil || !slices.Equal(uids, c.uids) {
					t.Errorf("got %q, %v, want %q", uids, err, c.uids)
				}
				if !strings.Contains(warnings, v.warning) || v.warning == "" && warnings != "" {
					t.Errorf("got the warnings %q, want %q", warnings, v.warning)
				}
			})
		}
	}
}

func TestLookAlikeNamesAreReported(t *testing.T) {
	for name, c := range map[string][3]string{
		"value-case": {"café", "CAFÉ", `a.csv:3: store "café" looks like "CAFÉ", but the names differ and are treated as separate`},
		"nbsp":       {"Xeon Gold", "Xeon\u00a0Gold", `a.csv:3: cpu "Xeon Gold" looks like "Xeon\u00a0Gold", but the names differ and are treated as separate`},
		"workload":   {"theirs", "Create-Set-delete", `a.csv:2: workload "Create-Set-delete" looks like "create-set-delete", but the names differ and are treated as separate`},
		"operation": {"theirs,set,", "read-write,SET,", `a.csv:3: op "SET" looks like "set", but the names differ and are treated as separate
a.csv: "SET" will not be compared with measured runs of read-write, because the workload measures only get in phase mix, set in phase mix; give each row its phase and op`},
	} {
		if _, warnings, err := importText("a.csv", strings.Replace(cleanCSV, c[0], c[1], 1)); err != nil || warnings != c[2] {
			t.Errorf("%s: got %q, %v", name, warnings, err)
		}
	}
	a, im := opened(t), exchange.NewImporter(shipped)
	imported(t, a, given(t, "store,op,throughput,label.disk\netcd,get,5,SSD\n", exchange.CSV))
	err := errors.Join(a.Names(t.Context(), im.Archived), im.Add("b.csv", strings.NewReader("store,op,throughput,label.disk\nEtcd,get,5,ssd\n"), "", fromFile))
	_, warnings, other := im.Runs()
	if want := []string{
		`b.csv:2: label.disk "ssd" looks like "SSD" in the archive, but the names differ and are treated as separate`,
		`b.csv:2: store "Etcd" looks like "etcd" in the archive, but the names differ and are treated as separate`,
	}; err != nil || other != nil || !slices.Equal(warnings, want) {
		t.Errorf("got %q, %v, %v", warnings, err, other)
	}
}

func TestNamesAndValuesAreKept(t *testing.T) {
	const result = " 100 1000 ns/op\n"
	for name, c := range map[string][2]string{
		"sub-benchmarks": {"store: a\nBenchmarkKV/get/small" + result + "BenchmarkKV/put/small" + result + "BenchmarkKV/small/get" + result,
			"a map[] kV/get/small:kV/get/small=1e+06 kV/put/small:kV/put/small=1e+06 kV/small:get=1e+06;"},
		"major-version":    {"pkg: example.com/kv/v2\nBenchmarkGet-8" + result, "kv map[pkg:example.com/kv/v2] get:get=1e+06;"},
		"exported-name":    {"store: s\nBenchmarkGet/phase=Get/op=multi%20get" + result, "s map[] Get:multi get=1e+06;"},
		"formula":          {"store,op,throughput\n'=1+2,get,5\n", "=1+2 map[] get:get=5;"},
		"plain-fraction":   {"store,op,throughput\ns,get,1.234\n", "s map[] get:get=1.234;"},
		"unknown-versions": {"store,op,throughput,workload\ns,get,5,w@1\ns,set,6,w@2\n", "s map[source-version:1] get:get=5;s map[source-version:2] set:set=6;"},
		"row-numbers":      {",store,op,throughput\n0,s,get,5\n1,s,get,6\n", "s map[] get:get=5;s map[] get:get=6;"},
	} {
		runs, _, err := importText("a", c[0])
		got := ""
		for _, r := range runs {
			got += fmt.Sprint(r.Store, " ", r.Labels)
			for _, s := range r.Summaries {
				got += fmt.Sprintf(" %s:%s=%v", s.Phase, s.Op, s.Throughput)
			}
			got += ";"
		}
		if err != nil || got != c[1] {
			t.Errorf("%s: got %s, %v", name, got, err)
		}
	}
}

func TestBenchfmtResultsAreDated(t *testing.T) {
	for _, key := range []string{"started_at", "date"} {
		runs, _, err := importText("a.txt", key+": 2024-02-01\n"+cleanBenchfmt)
		if err != nil || !runs[0].StartedAt.Equal(time.Date(2024, 2, 1, 0, 0, 0, 0, time.UTC)) {
			t.Errorf("%s: got %+v, %v", key, runs, err)
		}
	}
	if _, warnings, err := importText("a.txt", "date: Friday\n"+cleanBenchfmt); err != nil || !strings.Contains(warnings, "gets the time of the import") {
		t.Errorf("an unreadable date: got %q, %v", warnings, err)
	}
}

const basic = "store,op,throughput"

// rejected lists invalid files as name, content and expected error prefix.
var rejected = [][3]string{
	{"empty", "", "a.csv: the file is empty"},
	{"one-word", strings.Repeat("x", 5000), `a.csv: found no header row; the file begins with "xxx`},
	{"misspelled-column", "store,opps\netcd,1\n", `a.csv:1: unknown column "opps" (did you mean ops?): `},
	{"column-twice", "store,op,OP\netcd,set,get\n", `a.csv:1: column "OP" appears twice`},
	{"unknown-dimension", basic + ",payload\ns,get,5,1\ns,get,9,2\n", `a.csv:1: rows that differ in the unknown column "payload"`},
	{"no-store", "op,throughput\nset,1\n", "a.csv:1: the store is missing"},
	{"total", basic + "\nTotal,,1\n", "a.csv:2: the file has no result"},
	{"no-throughput", "store,op\netcd,set\n", "a.csv:1: the throughput is missing"},
	{"short-row", basic + "\n\ns,get\n", "a.csv:3: the header has 3 columns, but this row has 2"},
	{"unquoted-comma", basic + ",\ns,get,1,5\n", "a.csv:2: the header has 3 columns, but this row has 4"},
	{"open-quote", basic + ",remark\ns,get,1,\"a\nb\"\ns,\"set,1,", "a.csv:4: misplaced or unclosed quote"},
	{"mixed-encodings", basic + "\ncafé,get,1\ncaf\xe9,get,1\n", "a.csv:3: this is not UTF-8"},
	{"windows-1252", basic + "\ncaf\xe9,get,1\n", "a.csv:2: this is not UTF-8"},
	{"bare-quote", basic + ",label.disk\ns,get,1,3.5\" hdd\n", "a.csv:2: misplaced or unclosed quote"},
	{"control-character", basic + "\n\"a\nb\",get,1\n", `a.csv:2: store "a\nb" contains the control character U+000A`},
	{"long-name", basic + "\n" + strings.Repeat("x", 5000) + ",get,1\n", `a.csv:2: store "xxx`},
	{"negative", basic + "\ns,set,-1\n", `a.csv:2: throughput "-1" is negative`},
	{"fractional-count", basic + ",threads\ns,set,1,1.5\n", `a.csv:2: threads "1.5" is not a whole number`},
	{"ambiguous-number", "store;op;throughput\ns;set;1.234\n", `a.csv:1: throughput "1.234" in line 2 is ambiguous`},
	{"ambiguous-count", basic + ",ops\ns,set,1,100.000\n", `a.csv:1: ops "100.000" in line 2 is ambiguous`},
	{"ambiguous-date", basic + ",started_at\ns,set,1,01/02/2024\n", `a.csv:1: the date "01/02/2024" in line 2 needs`},
	{"year-10000", basic + ",started_at\ns,get,5,9999-12-31T23:59:59-05:00\n", `a.csv:2: started_at "9999-12-31T23:59:59-05:00" is out of range`},
	{"infinite-throughput", "store,op,throughput_per_thread,threads\ns,get,1e308,10\n", `a.csv:2: throughput_per_thread "1e308" is out of range`},
	{"endless-run", basic + ",ops\ns,get,1e-9,1000\n", "a.csv:2: a throughput of 1e-09 per second over"},
	{"latency-without-ops", basic + ",ops,p99_ns\ns,set,1,0,5\n", "a.csv:2: the result has latencies, but no successful"},
	{"contradiction", basic + ",ops,seconds\ns,set,1,5,10\n", "a.csv:2: throughput 1 contradicts 5 operations in 10 seconds"},
	{"percentiles", basic + ",ops,p50_ns,p99_ns\ns,set,1,500,9,8\n", "a.csv:2: a higher latency percentile is smaller"},
	{"warmup", basic + ",warmup\ns,set,1,maybe\n", `a.csv:2: warmup "maybe" is invalid`},
	{"half-warmup", basic + ",phase,warmup\ns,set,1,p,1\ns,get,1,p,0\n", `a.csv:3: phase "p" is a warm-up in one row`},
	{"state", basic + ",state\ns,set,1,failed\n", `a.csv:2: the run's state is "failed"`},
	{"origin", basic + ",origin\ns,set,1,{}\n", `a.csv:2: origin "{}" is invalid`},
	{"shared-uid", basic + `,uid,origin` + "\n" + `s,set,1,u,"{""kind"":""external""}"` + "\n" + `t,set,1,u,"{""kind"":""external""}"`, `a.csv:3: uid "u" belongs to an earlier row`},
	{"benchfmt-config", "threads: many\nstore: s\nBenchmarkGet 1 1 ns/op\n", `a.txt:1: threads "many" is not a number`},
	{"benchfmt-no-result", "store: s\nBenchmarkGet 1 1,5 ns/op\n", "a.txt:2: invalid benchmark result"},
	{"benchfmt-nan", "store: s\nBenchmarkGet 1 NaN ns/op\n", "a.txt:2: the result needs a positive value"},
	{"benchfmt-merged-names", "store: s\nBenchmarkA/x=1/x=3 1 1 ns/op\nBenchmarkA/x=2/x=3 1 1 ns/op\n", `a.txt:3: benchmarks "A/x=1/x=3" and "A/x=2/x=3" have the same`},
}

func TestInvalidFilesAreRejected(t *testing.T) {
	for _, c := range rejected {
		t.Run(c[0], func(t *testing.T) {
			_, _, err := importText(c[2][:len("a.csv")], c[1])
			if !errors.Is(err, exchange.ErrGiven) || !strings.HasPrefix(err.Error(), c[2]) || len(err.Error()) > 250 {
				t.Errorf("got %v, want %s", err, c[2])
			}
		})
	}
}

// endless repeats a text forever.
type endless string

func (e endless) Read(p []byte) (n int, err error) {
	for n < len(p) {
		n += copy(p[n:], e)
	}
	return n, nil
}

func TestImportLimits(t *testing.T) {
	long, result := strings.Repeat("x", limits.ImportLineLength.Int()), "BenchmarkGet 1 1 ns/op\n"
	for name, c := range map[string]struct {
		from  io.Reader
		limit limits.Limit
		where string
	}{
		"endless-rows":    {endless(strings.Repeat("s,get,5\n", 512)), limits.ImportSize, "a: "},
		"endless-line":    {io.MultiReader(strings.NewReader("store: s\n"), endless(long)), limits.ImportLineLength, "a:2: "},
		"lines":           {strings.NewReader(basic + strings.Repeat("\ns,get,5", limits.ImportLines.Int())), limits.ImportLines, "a: "},
		"line":            {strings.NewReader("store: s\n" + long + "x\n"), limits.ImportLineLength, "a:2: "},
		"multi-line-row":  {strings.NewReader(basic + "\n\"" + long[1:] + "\n\",get,5\n"), limits.ImportLineLength, "a:2: "},
		"repeated-config": {strings.NewReader("note: " + long[6:] + "\n" + strings.Repeat(result, 2000)), limits.ImportSize, "a: "},
		"operations":      {strings.NewReader(basic + ",ops\ns,get,1e9,1000000000001\n"), limits.ImportCount, "a:2: "},
	} {
		_, _, err := importFile("a", c.from, "", fromFile, shipped)
		if exceeded, ok := errors.AsType[*limits.Error](err); !ok || exceeded.Limit != c.limit || !strings.HasPrefix(err.Error(), c.where) {
			t.Errorf("%s: got %v", name, err)
		}
	}
	if _, _, err := importText("a", "store: s\n"+long+"\n"+result); err != nil {
		t.Errorf("a line at the limit: %v", err)
	}
}

// Importing a run with many phases must not take quadratic time.
func TestManyBenchmarksAreOneRun(t *testing.T) {
	const n = 5000
	var text strings.Builder
	text.WriteString("store: s\n")
	for i := range n {
		fmt.Fprintf(&text, "BenchmarkGet%d 100 5 ns/op\n", i)
	}
	if runs := given(t, text.String(), exchange.Benchfmt); len(runs) != 1 || len(runs[0].Phases) != n || len(runs[0].Summaries) != n {
		t.Errorf("got %d runs", len(runs))
	}
}

func FuzzImportCSV(f *testing.F) {
	for _, v := range csvVariants()[7:11] {
		f.Add(v.text)
	}
	f.Add(basic + ",ops,errors,labels,setup,date\n" + `s,get,1e18,1e12,1e12,"{""k"":""v""}","{""nodes"":1}",31 Dec 2199 11:59 PM`)
	f.Add("db,test,Ops/s,p99 (ms),50%,Requests,Error %,param.n\ns,get,1.1k,3,410 µs,-,0,.50\n")
	f.Add("sep=;\nstore;op;ops;seconds;param.size\ns;get;1.000;2,5;1\n")
	f.Fuzz(func(t *testing.T, text string) { checkImport(t, text, exchange.CSV) })
}

func FuzzImportBenchfmt(f *testing.F) {
	f.Add(cleanBenchfmt)
	f.Add("pkg: a/v2\ndate: 2024-02-01\nUnit ops/s better=higher\nBenchmark/phase=/op=%20/a=b-8 1 1e-9 ns/op 0.5 failed/op 1 B/op\n")
	f.Fuzz(func(t *testing.T, text string) { checkImport(t, text, exchange.Benchfmt) })
}

// checkImport imports a text. The import must either fail with a short error or leave the
// archive intact and readable.
func checkImport(t *testing.T, text string, format exchange.Format) {
	runs, _, err := importFile("a", strings.NewReader(text), format, fromFile, shipped)
	if err != nil {
		if !errors.Is(err, exchange.ErrGiven) || len(err.Error()) > 2000 {
			t.Fatalf("unexpected error: %v", err)
		}
		return
	}
	a := opened(t)
	imported(t, a, runs)
	if v, err := a.Verify(t.Context(), nil); err != nil || len(v.Problems) > 0 {
		t.Fatalf("verify: %v, %v", v.Problems, err)
	}
	_, listErr := a.Lines(t.Context())
	accounts, readErr := a.Accounts(t.Context())
	_, jsonErr := json.Marshal(accounts)
	if err := errors.Join(listErr, readErr, jsonErr, a.Names(t.Context(), func(_, _ string) {})); err != nil {
		t.Fatal(err)
	}
	if n := imported(t, a, given(t, text, format)); n != 0 {
		t.Fatalf("%d runs were imported twice", n)
	}
}
