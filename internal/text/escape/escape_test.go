package escape_test

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"html"
	"net/url"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/russross/blackfriday/v2"
	"golang.org/x/perf/benchfmt"

	"github.com/benchctl/benchctl/internal/testing/lawtest"
	"github.com/benchctl/benchctl/internal/text/escape"
	"github.com/benchctl/benchctl/internal/text/format"
)

func TestExamples(t *testing.T) {
	field := func(text string) string { return string(escape.AppendCSV(nil, text)) }
	phase := func(text string) string { return escape.BenchfmtName(text, text) }
	op := func(text string) string { return escape.BenchfmtName("mix", text) }
	partition := func(text string) string { return escape.Partition("store", text) }
	for name, c := range map[string]struct {
		escape func(string) string
		want   map[string]string
	}{
		"UTF-8": {escape.UTF8, map[string]string{"café": "café", "caf\xe9": `caf\xe9`, "a\nb": "a\nb"}},
		"CSV": {field, map[string]string{
			"etcd": "etcd", "-5": "-5", "-1.5e-3": "-1.5e-3", "'a": "'a", "=1+2": "'=1+2", "-1+2": "'-1+2", "'@a": "''@a", "\t=1": "\"'\t=1\"", "a;=1": `"a;=1"`,
		}},
		"shell": {escape.Shell, map[string]string{
			"k=v": "k=v", "-5": "-5", "": "''", "it's": `'it'\''s'`, "one\ntwo": "'one\ntwo'", "caf\xe9": `'caf'"$(printf '\351')"''`,
		}},
		"Markdown": {escape.MarkdownProse, map[string]string{
			"p99_ns": "p99_ns", "-5.0 %": "-5.0 %", "1.5 s": "1.5 s", "1. a": `1\. a`, "- a": `\- a`, "# a #": `\# a \#`, "$1$": `\$1\$`, "my_caf\xe9": `my_caf\\xe9`,
			"see `benchctl show <1>`.": "see `benchctl show <1>`.", "`<b>`": "\\`\\<b\\>\\`",
		}},
		"Markdown links": {escape.Markdown, map[string]string{
			"@octocat": "`@octocat`", "fix #4321.": "fix `#4321`.", "(@org/team)": "(`@org/team`)", "a/b#1": "`a/b#1`", "GH-7": "`GH-7`", "é@a": "`é@a`",
			"a@b.org": "`a@b.org`", "https://a.b/c?d&e": "`https://a.b/c?d&e`", "www.a.b": "`www.a.b`", ":+1:": "`:+1:`", "x :smile:, y": "x `:smile:`, y",
			"3c2c5a61": "`3c2c5a61`", "@a|@b": "`@a`\\|`@b`", "`@a`": "\\``@a`\\`",
			"ycsb-a@1.": "ycsb-a@1.", "kill:leader@10s: x": "kill:leader@10s: x", "10:04:05": "10:04:05", "12345678 defaced": "12345678 defaced", "C# @ 5": "C# @ 5",
		}},
		"benchfmt phase": {phase, map[string]string{"get": "Get", "warm-up": "Warm-up", "Get": "Get/phase=Get", "a b": "A-b/phase=a%20b", "step-2": "Step-2/phase=step%2D2"}},
		"benchfmt op":    {op, map[string]string{"get": "Mix/op=get", "multi get": "Mix/op=multi%20get", "a/b": "Mix/op=a%2Fb"}},
		"benchfmt key":   {escape.BenchfmtKey, map[string]string{"param.size": "param.size", "label.Note 1:": "label.note-1-"}},
		"benchfmt value": {escape.BenchfmtValue, map[string]string{"a b": "a b", " a\n ": `\x20a\n\x20`}},
		"OpenMetrics":    {escape.OpenMetrics, map[string]string{"etcd": "etcd", "\"\\\n\xff": `\"\\\n\\xff`}},
		"hdrlog":         {escape.HDRTag, map[string]string{"warm-up": "warm-up", "a, b/c": "a%2C%20b%2Fc"}},
		"partition": {partition, map[string]string{
			"etcd": "store=etcd", "a/b": "store=a%2Fb", "NULL": "store=%4EULL", "null": "store=%6Eull", "\xff": "store=%5Cxff",
			"__HIVE_DEFAULT_PARTITION__": "store=%5F_HIVE_DEFAULT_PARTITION__",
		}},
	} {
		for text, want := range c.want {
			if got := c.escape(text); got != want {
				t.Errorf("%s of %q is %q, want %q", name, text, got, want)
			}
		}
		for _, text := range lawtest.AnyNames(1, 500) {
			if got := c.escape(text); !utf8.ValidString(got) {
				t.Errorf("%s of %q is not UTF-8: %q", name, text, got)
			}
		}
	}
}

func TestCSVRoundTrip(t *testing.T) {
	for _, name := range lawtest.AnyNames(2, 3000) {
		line := append(escape.AppendCSV([]byte("a,"), name), ",b\n"...)
		rows, err := csv.NewReader(bytes.NewReader(line)).ReadAll()
		if err != nil || len(rows) != 1 || len(rows[0]) != 3 {
			t.Fatalf("%q is read as %q, %v", line, rows, err)
		}
		cell := rows[0][1]
		if _, err := strconv.ParseFloat(cell, 64); err != nil && strings.IndexAny(strings.TrimSpace(cell), "=+-@＝") == 0 {
			t.Errorf("the cell %q begins a formula", cell)
		}
		// encoding/csv reads CRLF as LF, even in quotes.
		if got, want := escape.FromCSVCell(cell), strings.ReplaceAll(escape.UTF8(name), "\r\n", "\n"); got != want {
			t.Errorf("%q comes back as %q", name, got)
		}
	}
}

func TestShellRoundTrip(t *testing.T) {
	names := append(lawtest.AnyNames(3, 300), "")
	script := `printf '%s\0'`
	for _, name := range names {
		script += " " + escape.Shell(name)
	}
	if format.Plain(script) != script || escape.ShellLine(script) != script {
		t.Error("the command changes when it is displayed")
	}
	sh := exec.Command("sh")
	sh.Dir, sh.Stdin = t.TempDir(), strings.NewReader(script)
	out, err := sh.Output()
	if got := strings.Split(strings.TrimSuffix(string(out), "\x00"), "\x00"); err != nil || !slices.Equal(got, names) {
		t.Errorf("sh received %q, want %q: %v", got, names, err)
	}
}

func TestMarkdownRoundTrip(t *testing.T) {
	const extensions = blackfriday.NoIntraEmphasis | blackfriday.Tables | blackfriday.FencedCode | blackfriday.Strikethrough | blackfriday.SpaceHeadings
	for _, name := range lawtest.AnyNames(4, 2000) {
		// Unlike CommonMark, this renderer has no escape for $. TestExamples covers it.
		name = "x" + strings.ReplaceAll(name, "$", "")
		for _, text := range []string{name, name[1:] + "x", name[1:]} {
			want := strings.TrimSpace(strings.ReplaceAll(format.Plain(strings.ReplaceAll(text, "\r\n", "\n")), "\n", "\x00"))
			if want == "" {
				continue
			}
			for _, c := range []struct{ markdown, before, after string }{
				{escape.MarkdownBlock(text), "<p>", "</p>"},
				{"## " + escape.MarkdownBlock(text), "<h2>", "</h2>"},
				{"- " + escape.MarkdownBlock(text), "<li>", "</li>"},
				{"- " + escape.MarkdownProse(text), "<li>", "</li>"},
				{"| a |\n| --- |\n| " + escape.Markdown(text) + " |", "<td>", "</td>"},
			} {
				page := string(blackfriday.Run([]byte(c.markdown+"\n"), blackfriday.WithExtensions(extensions), blackfriday.WithRenderer(blackfriday.NewHTMLRenderer(blackfriday.HTMLRendererParameters{}))))
				_, inside, _ := strings.Cut(page, c.before)
				inside, _, _ = strings.Cut(inside, c.after)
				inside = strings.NewReplacer("<br>", "\x00", "<code>benchctl x</code>", "`benchctl x`", "<code>", "", "</code>", "").Replace(inside)
				if strings.Contains(inside, "<") || strings.TrimSpace(html.UnescapeString(inside)) != want {
					t.Fatalf("%q, written %q, is rendered as %q", text, c.markdown, page)
				}
			}
		}
	}
}

func TestMarkdownFenceHoldsAnyText(t *testing.T) {
	for _, name := range lawtest.AnyNames(5, 500) {
		text := "a\n" + name + "\n````\nb"
		code := blackfriday.New(blackfriday.WithExtensions(blackfriday.FencedCode)).Parse([]byte(escape.MarkdownFence("sh", text))).FirstChild
		if code.Type != blackfriday.CodeBlock || code.Next != nil || string(code.Literal) != format.Plain(text)+"\n" {
			t.Errorf("%q is read as %q", text, code.Literal)
		}
	}
}

func TestBenchfmtRoundTrip(t *testing.T) {
	names := lawtest.AnyNames(6, 2000)
	for i, phase := range names {
		for _, op := range []string{phase, names[(i+1)%len(names)]} {
			key, value := escape.BenchfmtKey("label."+phase), escape.BenchfmtValue(op)
			text := fmt.Sprintf("%s: %s\nBenchmark%s 7 5 ns/op\n", key, value, escape.BenchfmtName(phase, op))
			in := benchfmt.NewReader(strings.NewReader(text), "")
			in.Scan()
			r, ok := in.Result().(*benchfmt.Result)
			if !ok || r.Iters != 7 || r.GetConfig(key) != value {
				t.Fatalf("%q is read as %+v", text, in.Result())
			}
			base, parts := r.Name.Parts()
			first, size := utf8.DecodeRune(base)
			got := []string{strings.ToLower(string(first)) + string(base[size:])}
			for _, part := range parts {
				switch key, value, _ := strings.Cut(string(part), "="); key {
				case "/phase":
					if got[0], ok = escape.FromBenchfmtPhase(string(base), value); !ok {
						t.Errorf("%q: the phase is taken for a parameter", text)
					}
				case "/op":
					got = append(got, escape.FromBenchfmtPart(value))
				default:
					t.Errorf("%q has the part %q", text, part)
				}
			}
			if got[0] != phase || got[len(got)-1] != op {
				t.Errorf("%q and %q come back as %q", phase, op, got)
			}
		}
	}
}

func TestPartitionRoundTrip(t *testing.T) {
	for _, name := range lawtest.AnyNames(7, 2000) {
		directory := escape.Partition("store", name)
		value := strings.TrimPrefix(directory, "store=")
		got, err := url.PathUnescape(value)
		if err != nil || got != escape.UTF8(name) || strings.ContainsAny(value, `/\=*?`) || format.Plain(value) != value {
			t.Errorf("%q has the directory %q, which is read as %q: %v", name, directory, got, err)
		}
	}
	long := strings.Repeat("é/", 200)
	a, b := escape.Partition("store", long+"a"), escape.Partition("store", long+"b")
	if _, err := url.PathUnescape(a); err != nil || a == b || len(a) > 255 || !utf8.ValidString(a) {
		t.Errorf("long names have the directories %q and %q: %v", a, b, err)
	}
}
