package reviewfile

import (
	"errors"
	"regexp"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/text"
)

// This file takes the HTML out of a review. Comments disappear, and all other HTML becomes text.

// Red is the comment that makes a cell of a table red.
const Red = "<!-- red -->"

// NameComment returns the comment that names the slide of a heading.
func NameComment(name string) string { return "<!-- slide:" + name + " -->" }

var (
	anyComment  = regexp.MustCompile(`(?s)<!--.*?-->`)
	nameComment = regexp.MustCompile(`^<!--\s*slide:\s*(\S+?)\s*-->$`)
	lineBreak   = regexp.MustCompile(`(?i)^<br\s*/?>$`)
)

// removeHTML replaces the HTML below a node, and notes what its comments say.
func (r *reader) removeHTML(parent ast.Node) error {
	var next ast.Node
	for n := parent.FirstChild(); n != nil; n = next {
		next = n.NextSibling()
		var err error
		switch n := n.(type) {
		case *ast.RawHTML:
			err = r.replaceHTML(n, n.Value.Str(r.source))
		case *ast.HTMLBlock:
			err = r.replaceHTML(n, n.Value.Str(r.source))
		default:
			err = r.removeHTML(n)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) replaceHTML(n ast.Node, html string) error {
	parent := n.Parent()
	for _, comment := range anyComment.FindAllString(html, -1) {
		err := r.readComment(parent, comment)
		if err != nil {
			return r.errorAt(n, err)
		}
	}
	rest := strings.TrimSpace(anyComment.ReplaceAllString(html, ""))
	if strings.Contains(rest, "<!--") {
		return r.errorAt(n, errUnclosedComment)
	}
	if rest == "" {
		parent.RemoveChild(n)
		return nil
	}
	literal := ast.NewText(text.NewSingleLineValueFromString(strings.ReplaceAll(rest, "\n", " "), text.IdentityDecoder))
	if lineBreak.MatchString(rest) {
		literal = ast.NewText(text.NewSingleLineValueFromString("", text.IdentityDecoder))
		literal.SetHardLineBreak(true)
	}
	var replacement ast.Node = literal
	if n.Kind() == ast.KindHTMLBlock {
		replacement = ast.N(ast.NewParagraph(), literal)
	}
	r.lines[replacement] = r.lineOf(n)
	parent.ReplaceChild(n, replacement)
	return nil
}

var errUnclosedComment = errors.New("this comment hides what follows: end it with --> before the next comment begins")

func (r *reader) readComment(parent ast.Node, comment string) error {
	origin, err := parseOrigin(comment)
	name := nameComment.FindStringSubmatch(comment)
	switch {
	case err != nil:
		return err
	case strings.Count(comment, "<!--") > 1:
		return errUnclosedComment
	case origin != nil && r.review.Origin != nil:
		return errors.New("a second comment records the experiments: keep the one whose appendix you want")
	case origin != nil:
		r.review.Origin = origin
	case name != nil:
		r.names[parent] = name[1]
	case comment == Red:
		r.red[parent] = true
	}
	return nil
}
