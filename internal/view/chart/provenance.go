package chart

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
	"unicode/utf16"

	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Provenance records the data and options needed to redraw a chart. It is embedded in every
// chart file: in an SVG's metadata, a PNG's text chunk or a PDF's XMP packet.
type Provenance struct {
	Program   string            `json:"program"`            // including its version
	Kind      string            `json:"kind"`               // the chart kind
	Options   map[string]string `json:"options,omitempty"`  // kind and appearance options
	Selection string            `json:"selection"`          // needed in addition to Runs, because a selection can filter operations
	Workload  string            `json:"workload"`           // name@version
	SHA256    string            `json:"workload_sha256"`    // the hash of the workload definition
	Runs      []string          `json:"runs"`               // the UIDs of the compared runs
	Picture   int               `json:"picture,omitempty"`  // from 1, if the chart has several pictures
	Basis     string            `json:"basis,omitempty"`    // says which selected runs the chart omits
	LeftOut   []string          `json:"left_out,omitempty"` // the names of the stores that only those runs have
	InDeck    InDeck            `json:"in_deck,omitzero"`   // set for a slide of a deck
	Words     *Words            `json:"words,omitempty"`    // replace the figure's own, unless nil
	// Violations says which guarantees were violated in later experiments that the chart omits.
	Violations string `json:"violations,omitempty"`
	// RunsSHA256 replaces Runs in the file of a later picture, if they are many. The first picture lists them.
	RunsSHA256 string `json:"runs_sha256,omitempty"`
}

// InDeck holds what a slide takes from its deck, whose last slide has the rest of the small print.
type InDeck struct {
	Number  int      `json:"number"`            // from 1; 0 in the file of a review's chart
	Footer  []string `json:"footer,omitempty"`  // replaces the figure's own
	Drafted bool     `json:"drafted,omitempty"` // benchctl chose the chart for a review
}

// pageOptions change only the page on which a chart is drawn, or its words.
var pageOptions = []string{"preset", "theme", "dark", "size", "title"}

// WithoutPage returns the provenance without the options that a deck overrides.
func (p Provenance) WithoutPage() Provenance {
	p.Options = maps.Clone(p.Options)
	for _, name := range pageOptions {
		delete(p.Options, name)
	}
	return p
}

// HasSameDrawing reports whether two files show the same chart of the same runs.
func (p Provenance) HasSameDrawing(other Provenance) bool {
	return p.Kind == other.Kind && p.Selection == other.Selection && p.Picture == other.Picture && slices.Equal(p.Runs, other.Runs) &&
		maps.Equal(p.WithoutPage().Options, other.WithoutPage().Options)
}

// maxRepeated is the number of runs that every picture of a chart lists. More runs also make more pictures, so
// the size of all files would grow with their square.
const maxRepeated = 200

// Digest identifies the list of runs.
func (p Provenance) Digest() string {
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(p.Runs, " "))))
}

// embedded is a provenance as a file has it. Program cannot tell the layout, because a build may have a pseudo-version.
type embedded struct {
	Provenance
	Layout int `json:"layout,omitempty"`
}

const currentLayout = 2

// namespace is the XML namespace of the provenance element.
const namespace = "https://github.com/benchctl/benchctl/chart"

// json encodes the provenance as ASCII-only JSON, which all file formats preserve.
func (p Provenance) json() ([]byte, error) {
	if p.Picture > 1 && len(p.Runs) > maxRepeated {
		p.RunsSHA256 = p.Digest()
		p.Runs = []string{}
	}
	document, err := json.Marshal(embedded{Provenance: p, Layout: currentLayout})
	var plain []byte
	for _, r := range string(document) {
		if r < 0x7f {
			plain = append(plain, byte(r))
			continue
		}
		for _, unit := range utf16.Encode([]rune{r}) {
			plain = fmt.Appendf(plain, `\u%04x`, unit)
		}
	}
	return plain, err
}

// xml encodes the provenance as an XML element.
func (p Provenance) xml() (string, error) {
	document, err := p.json()
	return fmt.Sprintf(`<provenance xmlns="%s">%s</provenance>`, namespace, inXML(string(document))), err
}

// ErrProvenance marks errors for a file that has no valid provenance.
var ErrProvenance = errors.New("no provenance")

// longest is the size limit for reading a chart file. Real charts are smaller.
var longest = limits.ChartFileSize.Max

// ReadProvenance reads the provenance from a chart file. The file is untrusted, so the caller
// must validate the result before using it.
func ReadProvenance(from io.Reader) (Provenance, error) {
	file, err := io.ReadAll(io.LimitReader(from, longest+1))
	if err != nil {
		return Provenance{}, err
	}
	if int64(len(file)) > longest {
		return Provenance{}, usererr.Errorf(ErrProvenance, "%v: name an SVG, PNG or PDF created by benchctl", limits.ChartFileSize.Exceeded())
	}
	var document []byte
	found, chart := false, true
	switch {
	case bytes.HasPrefix(file, []byte(pngSignature)):
		document, found = pngText(file, keyword)
	case bytes.HasPrefix(file, []byte("%PDF-")):
		_, packet, _ := bytes.Cut(file, []byte("<?xpacket begin"))
		_, packet, _ = bytes.Cut(packet, []byte("?>"))
		packet, _, _ = bytes.Cut(packet, []byte("<?xpacket end"))
		document, found = xmlText(packet)
	case bytes.Contains(file[:min(len(file), 1024)], []byte("<svg")):
		document, found = xmlText(file)
	default:
		chart = false
	}
	switch {
	case !chart:
		return Provenance{}, usererr.Errorf(ErrProvenance, "not a chart: name an SVG, PNG or PDF created by benchctl")
	case !found:
		return Provenance{}, usererr.Errorf(ErrProvenance, "the chart has no provenance metadata: "+
			"it was not created by benchctl, comes from an older version, or was rewritten by another program")
	}
	var p Provenance
	if err := json.Unmarshal(document, &p); err != nil {
		return Provenance{}, usererr.Errorf(ErrProvenance, "cannot read the chart's provenance metadata: %w", err)
	}
	return p, p.check()
}

// check rejects a provenance from which no chart can be drawn.
func (p Provenance) check() error {
	if p.Kind == "" {
		return usererr.Errorf(ErrProvenance, "cannot redraw the chart: its metadata does not name the kind of chart; "+
			"the tables and texts of a deck are redrawn from its report.md")
	}
	if len(p.Runs) == 0 && p.RunsSHA256 == "" {
		return usererr.Errorf(ErrProvenance, "cannot redraw the chart: its metadata does not list the runs that it shows")
	}
	for _, uid := range p.Runs {
		isForeign := func(r rune) bool { return !strings.ContainsRune("-0123456789abcdefghijklmnopqrstuvwxyz", r) }
		if uid == "" || len(uid) > 64 || strings.ContainsFunc(uid, isForeign) {
			return usererr.Errorf(ErrProvenance, "invalid run UID %.70q in the chart's metadata: the file was modified", uid)
		}
	}
	return nil
}

// xmlText returns the text of a document's provenance element.
func xmlText(document []byte) ([]byte, bool) {
	decoder := xml.NewDecoder(bytes.NewReader(document))
	for {
		token, err := decoder.Token()
		if err != nil {
			return nil, false
		}
		start, ok := token.(xml.StartElement)
		if !ok || start.Name != (xml.Name{Space: namespace, Local: "provenance"}) {
			continue
		}
		var text string
		if err := decoder.DecodeElement(&text, &start); err != nil {
			return nil, false
		}
		return []byte(text), true
	}
}
