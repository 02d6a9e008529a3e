package chart

import (
	"bytes"
	"encoding/binary"
	"hash/crc32"
	"image"
	"image/draw"
	"io"
	"sync"

	"git.sr.ht/~sbinet/gg"
	"github.com/klauspost/compress/zlib"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/vgimg"
)

// pixelsPerPoint is the resolution of a PNG. The help of --size states it too.
const pixelsPerPoint = 2

// A PNG (ISO/IEC 15948) is a signature followed by chunks. Each chunk has a length, a type,
// content, and a checksum of the type and content.
const pngSignature = "\x89PNG\r\n\x1a\n"

// keyword identifies the text chunk that holds a chart's provenance.
const keyword = "benchctl"

// shapingCanvas adds text in any script to an image canvas.
type shapingCanvas struct{ vg.CanvasSizer }

// FillString draws the outlines of the glyphs, which is faster than the canvas's own resampling of bitmaps.
func (c shapingCanvas) FillString(face font.Face, at vg.Point, text string) {
	fillShaped(c, face, at, text)
}

// spareImages saves a deck from allocating and collecting 15 MB for each slide.
var spareImages sync.Pool

// rasterized paints a page. It copies the background into the image, which is much quicker than filling a path.
func (s stack) rasterized(theme Theme) *image.RGBA {
	pixels := func(l vg.Length) int { return int(l.Dots(float64(theme.DPI)) + 0.5) }
	bounds := image.Rect(0, 0, pixels(theme.Width), pixels(theme.Height))
	picture, _ := spareImages.Get().(*image.RGBA)
	if picture == nil || picture.Rect != bounds {
		picture = image.NewRGBA(bounds)
	}
	context := gg.NewContextForRGBA(picture)
	context.SetLineCapButt()
	context.InvertY()
	canvas := vgimg.NewWith(vgimg.UseImageWithContext(picture, context), vgimg.UseDPI(theme.DPI))
	draw.Draw(picture, bounds, image.NewUniform(theme.Background.On(theme.dark)), image.Point{}, draw.Src)
	s.paint(shapingCanvas{canvas})
	return picture
}

// writePNG writes an opaque image, with its metadata in text chunks. Package image/png would try five filters on
// every row, which takes longer than drawing the chart. The difference from the row above suits charts well.
func writePNG(w io.Writer, picture *image.RGBA, f Figure) error {
	provenance, err := f.Provenance.json()
	if err != nil {
		return err
	}
	pixels, err := compressPixels(picture)
	if err != nil {
		return err
	}
	header := binary.BigEndian.AppendUint32(nil, uint32(picture.Rect.Dx()))
	header = binary.BigEndian.AppendUint32(header, uint32(picture.Rect.Dy()))
	out := appendChunk([]byte(pngSignature), "IHDR", append(header, 8, 2, 0, 0, 0)) // 8 bits each of red, green and blue
	for _, text := range [][2]string{{"Title", f.Title}, {"Description", f.description()}, {keyword, string(provenance)}} {
		out = appendChunk(out, "iTXt", []byte(text[0]+"\x00\x00\x00\x00\x00"+text[1])) // uncompressed, with no language tag
	}
	out = appendChunk(out, "IDAT", pixels)
	_, err = w.Write(appendChunk(out, "IEND", nil))
	return err
}

func appendChunk(out []byte, kind string, content []byte) []byte {
	out = binary.BigEndian.AppendUint32(out, uint32(len(content)))
	start := len(out)
	out = append(append(out, kind...), content...)
	return binary.BigEndian.AppendUint32(out, crc32.ChecksumIEEE(out[start:]))
}

func compressPixels(picture *image.RGBA) ([]byte, error) {
	const upFilter = 2
	var compressed bytes.Buffer
	z, _ := zlib.NewWriterLevel(&compressed, zlib.BestSpeed) // a valid level, whose files are only 4% larger
	width := picture.Rect.Dx()
	above := make([]byte, 4*width)
	line := make([]byte, 1+3*width)
	line[0] = upFilter
	for y := range picture.Rect.Dy() {
		row := picture.Pix[y*picture.Stride:][:4*width]
		clear(line[1:])
		changed := !bytes.Equal(row, above)
		for x := 0; changed && x < width; x++ {
			to := line[1+3*x:][:3]
			now := row[4*x:][:3]
			before := above[4*x:][:3]
			to[0] = now[0] - before[0]
			to[1] = now[1] - before[1]
			to[2] = now[2] - before[2]
		}
		above = row
		_, _ = z.Write(line) // Close returns the error
	}
	err := z.Close()
	return compressed.Bytes(), err
}

// pngText finds the content of a text chunk by its keyword.
func pngText(file []byte, keyword string) ([]byte, bool) {
	rest := file[len(pngSignature):]
	for len(rest) >= 12 {
		n := binary.BigEndian.Uint32(rest)
		if uint64(n) > uint64(len(rest)-12) {
			return nil, false
		}
		kind, content := string(rest[4:8]), rest[8:8+n]
		if text, ok := bytes.CutPrefix(content, append([]byte(keyword), 0, 0, 0, 0, 0)); kind == "iTXt" && ok {
			return text, true
		}
		rest = rest[12+n:]
	}
	return nil, false
}
