package reviewfile

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	tableast "github.com/yuin/goldmark/v2/extension/ast"
	"github.com/yuin/goldmark/v2/parser"

	"github.com/benchctl/benchctl/internal/text/format"
	"github.com/benchctl/benchctl/internal/text/input"
	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// reader turns the syntax tree of a file into a review.
type reader struct {
	source []byte
	review Review

	names map[ast.Node]string // of the headings that have one
	red   map[ast.Node]bool   // cells
	lines map[ast.Node]int    // of the nodes that replace HTML
}

// Parse reads a review as an editor has saved it. An error about its content is an [*Error].
func Parse(file []byte) (*Review, error) {
	source, err := input.Decode(file)
	if err != nil {
		return nil, err
	}
	source = frontMatter.ReplaceAllFunc(source, onlyLineEnds)
	r := reader{source: source, names: map[ast.Node]string{}, red: map[ast.Node]bool{}, lines: map[ast.Node]int{}}
	document := parser.New(parser.WithExtensions(extension.NewTableParser(), extension.NewStrikethroughParser())).Parse(source)
	err = r.removeHTML(document)
	if err != nil {
		return nil, err
	}
	for n := range document.Children() {
		err = r.add(n)
		if err != nil {
			return nil, r.errorAt(n, err)
		}
	}
	if len(r.review.Sections) == 0 {
		return nil, errors.New("there is no slide: begin each with a heading, such as `## Use etcd`")
	}
	r.finishSections()
	r.review.Edited = !IsDraft(file)
	return &r.review, nil
}

// frontMatter matches the YAML block with which a file for pandoc may begin. Markdown would take it for a heading.
var frontMatter = regexp.MustCompile(`\A---[ \t\r]*\n[\w-]+:.*\n(?:.*\n)*?(?:---|\.\.\.)[ \t\r]*\n`)

// onlyLineEnds removes a text, but keeps the numbers of the lines after it.
func onlyLineEnds(text []byte) []byte {
	return bytes.Repeat([]byte("\n"), bytes.Count(text, []byte("\n")))
}

// errorAt adds the line of a node to an error, unless that has a line.
func (r *reader) errorAt(n ast.Node, err error) error {
	if _, hasLine := errors.AsType[*Error](err); hasLine {
		return err
	}
	return &Error{Line: r.lineOf(n), Err: err}
}

func (r *reader) lineOf(n ast.Node) int {
	if line, replacesHTML := r.lines[n]; replacesHTML {
		return line
	}
	if n.Pos() < 0 {
		return r.lineOf(n.Parent())
	}
	return 1 + bytes.Count(r.source[:min(n.Pos(), len(r.source))], []byte("\n"))
}

// add adds a block at the top level of the file.
func (r *reader) add(n ast.Node) error {
	if n.Kind() == ast.KindLinkReferenceDefinition {
		return nil
	}
	block, err := r.block(n)
	switch {
	case err != nil:
		return err
	case r.review.Notes != nil || r.beginsNotes(n):
		if r.review.Notes != nil && n.Kind() == ast.KindHeading {
			r.review.NoteSections++
		}
		r.review.Notes = append(r.review.Notes, block)
		return nil
	case n.Kind() == ast.KindHeading:
		return r.beginSection(n)
	case n.Kind() == ast.KindThematicBreak: // other tools need it between slides
		return nil
	case len(r.review.Sections) == 0:
		return errors.New("this text belongs to no slide: put a heading above it")
	}
	s := &r.review.Sections[len(r.review.Sections)-1]
	s.Blocks = append(s.Blocks, block)
	return r.addToSlide(s, n, block.Image)
}

func (r *reader) beginsNotes(n ast.Node) bool {
	return n.Kind() == ast.KindHeading && r.names[n] == "" && strings.EqualFold(r.textOf(n).String(), "Notes")
}

func (r *reader) beginSection(heading ast.Node) error {
	s := Section{Line: r.lineOf(heading), Name: r.names[heading], Heading: r.textOf(heading), HeadingHTML: r.innerHTML(heading)}
	r.review.Sections = append(r.review.Sections, s)
	return limits.ReviewSections.Check(int64(len(r.review.Sections)))
}

func (r *reader) addToSlide(s *Section, n ast.Node, image *Image) (err error) {
	hasBody := s.Image != nil || s.Rows != nil
	switch kind := n.Kind(); {
	case kind == ast.KindBlockquote:
		return r.addWarnings(s, n)
	case kind == ast.KindParagraph && image == nil && hasBody:
		s.Footer = append(s.Footer, r.textOf(n))
	case kind == ast.KindParagraph && image == nil:
		s.Subtitle = append(s.Subtitle, r.textOf(n))
	case kind == ast.KindCodeBlock:
		return errCodeBlock
	case hasBody:
		return errors.New("a slide has only one chart, picture, table or list: put a heading above this one")
	case image != nil:
		s.Image = image
	case kind == tableast.KindTable:
		s.Rows = &slide.Slide{}
		s.Rows.Table, err = r.table(n)
	default:
		s.Rows = &slide.Slide{}
		s.Rows.List, err = r.items(n, 0)
		err = cmp.Or(err, limits.SectionRows.Check(int64(len(s.Rows.List))))
	}
	return err
}

var errCodeBlock = errors.New("a slide cannot show a block of code: write it as `code`, remove its indentation, or move it below a heading Notes")

func (r *reader) addWarnings(s *Section, quote ast.Node) error {
	items, err := r.items(quote, 0)
	for _, item := range items {
		s.Warnings = append(s.Warnings, item.Text)
	}
	return err
}

// block returns what the page shows for a block.
func (r *reader) block(n ast.Node) (Block, error) {
	if image, ok := n.FirstChild().(*ast.Image); ok && n.Kind() == ast.KindParagraph && n.ChildCount() == 1 {
		found, err := r.image(image)
		return Block{Image: found}, err
	}
	if paragraph, ok := n.(*ast.Paragraph); ok {
		err := r.checkParagraph(paragraph)
		if err != nil {
			return Block{}, err
		}
	}
	err := ast.Walk(n, func(inner ast.Node, _ bool) (ast.WalkStatus, error) {
		if inner.Kind() == ast.KindImage {
			return ast.WalkStop, r.errorAt(inner, errors.New("a chart or picture needs a paragraph of its own: put empty lines around it"))
		}
		return ast.WalkContinue, nil
	})
	return Block{HTML: r.html(n)}, err
}

// mistypedHeading matches a heading that lacks its space, or has a no-break space.
var mistypedHeading = regexp.MustCompile(`^(#+\p{Zs}|##)`)

// checkParagraph rejects a paragraph that was meant to be a table or a heading, because it would silently change the deck.
func (r *reader) checkParagraph(paragraph *ast.Paragraph) error {
	for i, segment := range paragraph.Source() {
		line := segment.Bytes(r.source)
		switch {
		case bytes.HasPrefix(line, []byte("|")):
			return &Error{Line: r.lineOf(paragraph) + i, Err: errors.New("this is no table: its second line needs one --- for each cell of the first")}
		case mistypedHeading.Match(line):
			return &Error{Line: r.lineOf(paragraph) + i, Err: errors.New("this is no heading: an ordinary space must follow the last #")}
		}
	}
	return nil
}

func (r *reader) image(n *ast.Image) (*Image, error) {
	destination := n.Destination.Value(r.source)
	address, err := url.Parse(destination)
	if err != nil || address.Scheme != "" || address.Host != "" || !fs.ValidPath(path.Clean(address.Path)) || address.Path == "" {
		return nil, fmt.Errorf("%q is not a file beside the review: copy it into the review's directory", destination)
	}
	return &Image{Line: r.lineOf(n), Path: path.Clean(address.Path), Alt: r.textOf(n).String()}, nil
}

// finishSections gives each slide a body and a name. The name is that of its comment, or else of its chart's file, or
// else its heading.
func (r *reader) finishSections() {
	var taken []string
	for i := range r.review.Sections {
		s := &r.review.Sections[i]
		if s.Image == nil && s.Rows == nil {
			s.Rows = &slide.Slide{}
			for _, paragraph := range s.Subtitle {
				s.Rows.List = append(s.Rows.List, slide.Item{Text: paragraph})
			}
			s.Subtitle = nil
		}
		name := s.wantedName()
		s.Name = name
		for n := 2; slices.Contains(taken, strings.ToLower(s.Name)); n++ {
			s.Name = fmt.Sprintf("%s-%d", name, n)
		}
		taken = append(taken, strings.ToLower(s.Name))
	}
}

func (s Section) wantedName() string {
	const maxWords = 5
	switch {
	case s.Name != "":
		return format.FileName(s.Name)
	case s.Image != nil:
		return format.FileName(strings.TrimSuffix(path.Base(s.Image.Path), path.Ext(s.Image.Path)))
	}
	words := strings.FieldsFunc(strings.ToLower(s.Heading.String()), func(r rune) bool { return (r < 'a' || r > 'z') && (r < '0' || r > '9') })
	return format.FileName(strings.Join(words[:min(len(words), maxWords)], "-"))
}
