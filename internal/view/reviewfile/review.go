// Package reviewfile reads report.md, the Markdown file that is both a design document and the source of its deck.
//
// Each section is one slide: a heading, paragraphs, one picture, table or list, and closing paragraphs. [Parse]
// returns each section twice: as the texts of its slide, and as HTML for the page. An [Origin] is the comment in
// which a draft records its experiments.
package reviewfile

import (
	"fmt"

	"github.com/benchctl/benchctl/internal/view/slide"
)

// Name is the name of a report's review.
const Name = "report.md"

// Review is a parsed file.
type Review struct {
	Sections []Section
	Notes    []Block // the heading "Notes" and all that follows it
	Origin   *Origin // nil if the file has none
	Edited   bool    // the file is anything but an unchanged draft

	NoteSections int // the number of headings after "Notes", which begin no slide
}

// Section is the content of one slide. It has an Image or Rows, but never both.
type Section struct {
	Line     int    // of the heading
	Name     string // of the slide; unique in the review
	Heading  slide.Text
	Subtitle []slide.Text
	Warnings []slide.Text // from block quotes
	Image    *Image
	Rows     *slide.Slide // a table, a list, or the paragraphs of a section that has nothing else
	Footer   []slide.Text

	HeadingHTML string
	Blocks      []Block // all that follows the heading
}

// Image refers to a chart or a picture.
type Image struct {
	Line int
	Path string // with slashes, and inside the review's directory
	Alt  string
}

// Block is a part of the page: an image, or else HTML in which all of the author's text is escaped.
type Block struct {
	Image *Image
	HTML  string
}

// Images returns the images of the sections and the notes.
func (r *Review) Images() (images []*Image) {
	for _, s := range r.Sections {
		if s.Image != nil {
			images = append(images, s.Image)
		}
	}
	for _, b := range r.Notes {
		if b.Image != nil {
			images = append(images, b.Image)
		}
	}
	return images
}

// Error says which line of a review cannot be drawn.
type Error struct {
	Line int
	Err  error
}

func (e *Error) Error() string { return fmt.Sprintf("line %d: %v", e.Line, e.Err) }

func (e *Error) Unwrap() error { return e.Err }
