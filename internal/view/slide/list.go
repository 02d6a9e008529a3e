package slide

import "slices"

// List is a list, or a sequence of paragraphs.
type List []Item

// Item is an entry of a list.
type Item struct {
	Marker string // a bullet or a number; empty for a paragraph
	Depth  int    // the number of lists that contain it
	Text   Text
}

// The geometry of a list.
const (
	listSize   = 24
	listLine   = 32
	listGap    = 16
	listIndent = 40
	maxIndents = 6
)

var listFace = face{size: listSize, ink: black}

func (i Item) indent() float64 { return listIndent * float64(min(i.Depth, maxIndents)) }

func (i Item) lines(on *sheet, width float64) []Line {
	return on.flow(listFace, i.Text, width-i.indent())
}

// pages divides a list between its items. It divides an item only if that is longer than a page.
func (l List) pages(on *sheet, area box) (pages []Page) {
	var shown List
	used := 0.0
	endPage := func() {
		pages = append(pages, on.page(Slide{List: shown}, used, shown.draw))
		shown = nil
		used = 0
	}
	for _, item := range l {
		for lines := range slices.Chunk(item.lines(on, area.width()), max(int((area.height()-listGap)/listLine), 1)) {
			height := listGap + listLine*float64(len(lines))
			if len(shown) > 0 && used+height > area.height() {
				endPage()
			}
			item.Text = joinLines(lines)
			shown = append(shown, item)
			used += height
			item.Marker = ""
		}
	}
	endPage()
	return pages
}

func (l List) draw(on *sheet, area box) {
	y := area.top
	for _, item := range l {
		y += listGap
		x := area.left + item.indent()
		on.writeAround(listFace, x-gap-on.widthOf(listFace, item.Marker), y+listLine/2, item.Marker)
		for _, line := range item.lines(on, area.width()) {
			on.writeLine(listFace, x, y+listLine/2, line)
			y += listLine
		}
	}
}
