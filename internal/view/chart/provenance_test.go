package chart

import (
	"bytes"
	"encoding/binary"
	"encoding/xml"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
)

var made = Provenance{
	Program: "benchctl 1.2.3", Kind: "sweep", Options: map[string]string{"over": "reads", "title": `a "title" <of> ]]> & \ größe`}, Selection: `store:etcd label.x:"a b"`,
	Workload: "read-write@1", SHA256: "abc", Runs: []string{"019a0000-0000-7000-8000-000000000001", "019a0000-0000-7000-8000-000000000002"},
}

func pictures(t testing.TB, p Provenance) map[Format][]byte {
	t.Helper()
	f := hardCases()["six-bars"]
	f.Provenance = p
	files := map[Format][]byte{}
	for _, format := range []Format{SVG, PNG, PDF} {
		var b bytes.Buffer
		if err := f.Render(&b, format, Page); err != nil {
			t.Fatal(err)
		}
		files[format] = b.Bytes()
	}
	return files
}

func TestProvenanceRoundTrips(t *testing.T) {
	for format, file := range pictures(t, made) {
		got, err := ReadProvenance(bytes.NewReader(file))
		if diff := cmp.Diff(made, got); err != nil || diff != "" {
			t.Errorf("%s: %v, %s", format, err, diff)
		}
	}
}

func TestRejectsFileWithoutProvenance(t *testing.T) {
	svg := func(provenance string) string {
		return `<?xml version="1.0"?><svg xmlns="http://www.w3.org/2000/svg"><metadata><provenance xmlns="` + namespace + `">` + provenance + `</provenance></metadata></svg>`
	}
	whole := string(pictures(t, made)[PNG])
	at := strings.Index(whole, "iTXt") - 4
	long := []byte(whole)
	binary.BigEndian.PutUint32(long[at:], 0xffffffff)
	for name, c := range map[string]struct{ file, want string }{
		"nothing":         {"", "not a chart"},
		"text":            {"hello", "not a chart"},
		"no metadata":     {"<svg></svg>", "has no provenance metadata"},
		"broken":          {"<svg><metadata>", "has no provenance metadata"},
		"another element": {strings.Replace(svg("{}"), namespace, "urn:x", 1), "has no provenance metadata"},
		"no JSON":         {svg("runs"), "cannot read the chart's provenance metadata"},
		"no runs":         {svg(`{"kind":"sweep"}`), "does not list the runs"},
		"no kind":         {svg(`{"runs":["1"]}`), "does not name the kind of chart"},
		"a hostile run":   {svg(`{"kind":"sweep","runs":["' or 1=1"]}`), `invalid run UID "' or 1=1"`},
		"an escape":       {svg(`{"kind":"sweep","runs":["\u001b[2J"]}`), `invalid run UID "\x1b[2J"`},
		"a PNG's head":    {whole[:40], "has no provenance metadata"},
		"a long chunk":    {string(long), "has no provenance metadata"},
		"a PDF's head":    {"%PDF-1.4\n<?xpacket begin", "has no provenance metadata"},
	} {
		_, err := ReadProvenance(strings.NewReader(c.file))
		if !errors.Is(err, ErrProvenance) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v, want %q", name, err, c.want)
		}
	}
	if _, err := ReadProvenance(io.MultiReader(strings.NewReader("<svg>"), zeros{})); !errors.Is(err, ErrProvenance) || !strings.Contains(err.Error(), "exceeds the limit of 64 MiB") {
		t.Errorf("a file without end: %v", err)
	}
}

// zeros is an endless reader.
type zeros struct{}

func (zeros) Read(b []byte) (int, error) { return len(b), nil }

// FuzzReadProvenance checks that no input causes a panic, and that an accepted provenance can be
// read again.
func FuzzReadProvenance(f *testing.F) {
	for _, file := range pictures(f, made) {
		f.Add(file)
		f.Add(file[:len(file)/2])
	}
	f.Add([]byte(`<svg><provenance xmlns="` + namespace + `">{"kind":"sweep","runs":["1"],"selection":"\ufffe\u0000größe"}</provenance></svg>`))
	f.Fuzz(func(t *testing.T, file []byte) {
		p, err := ReadProvenance(bytes.NewReader(file))
		if err != nil {
			return
		}
		element, err := p.xml()
		if err != nil {
			t.Fatal(err)
		}
		got, err := ReadProvenance(strings.NewReader("<svg>" + element + "</svg>"))
		if diff := cmp.Diff(p, got, cmpopts.EquateEmpty()); err != nil || diff != "" {
			t.Fatalf("%+v, %v: %s", p, err, diff)
		}
	})
}

// TestSVGIsAccessible checks the title and description, and that all drawn text is also present
// as SVG text.
func TestSVGIsAccessible(t *testing.T) {
	f := hardCases()["six-bars"]
	var b bytes.Buffer
	if err := f.Render(&b, SVG, Slide); err != nil {
		t.Fatal(err)
	}
	var svg struct {
		Role  string `xml:"role,attr"`
		Title string `xml:"title"`
		Desc  string `xml:"desc"`
	}
	if err := xml.Unmarshal(b.Bytes(), &svg); err != nil {
		t.Fatal(err)
	}
	if svg.Role != "img" || svg.Title != f.Title || !strings.Contains(svg.Desc, "Series: etcd, 1 node, 10 threads; etcd, 3 nodes, 10 threads;") ||
		!strings.Contains(svg.Desc, "\nops/s per thread, etcd, 1 node, 10 threads, create: 987 (888 to 1,086).\n") {
		t.Errorf("%q, %q, %q", svg.Role, svg.Title, svg.Desc)
	}
	for _, text := range []string{">Throughput per thread</text>", ">ZooKeeper, 3 nodes, 10 threads</text>", ">create</text>"} {
		if !strings.Contains(b.String(), text) {
			t.Errorf("no %s", text)
		}
	}
}

func TestALaterPictureDoesNotGrowWithTheChart(t *testing.T) {
	size := func(runs, picture int) int {
		f := hardCases()["six-bars"]
		f.Provenance = made
		f.Provenance.Picture = picture
		f.Provenance.Runs = slices.Repeat(made.Runs[:1], runs)
		f.Caption = f.Provenance.Runs
		var b bytes.Buffer
		if err := f.Render(&b, SVG, Page); err != nil {
			t.Fatal(err)
		}
		got, err := ReadProvenance(bytes.NewReader(b.Bytes()))
		listed := picture == 1 || runs <= maxRepeated
		if err != nil || listed && len(got.Runs) != runs || !listed && got.RunsSHA256 != f.Provenance.Digest() {
			t.Errorf("picture %d of %d runs lists %d, with the hash %q: %v", picture, runs, len(got.Runs), got.RunsSHA256, err)
		}
		return b.Len()
	}
	if size(5000, 2) > size(maxRepeated, 2) || size(5000, 1) <= size(maxRepeated, 1) {
		t.Error("only the first picture may grow")
	}
}
