package chart

import (
	"bytes"
	"encoding/base64"
	"errors"
	"fmt"
	"image"
	"image/color"

	"codeberg.org/go-pdf/fpdf"
	"github.com/disintegration/imaging"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/benchctl/benchctl/internal/text/limits"
	"github.com/benchctl/benchctl/internal/view/slide"
)

// Image is a picture that is placed on a slide as it is.
type Image struct {
	pixels  image.Image
	format  string // png or jpeg
	encoded []byte
}

// DecodeImage reads a PNG or JPEG file. It turns a photograph upright, reduces it to the resolution of a
// slide, and drops its metadata.
func DecodeImage(file []byte) (*Image, error) {
	size, name, err := image.DecodeConfig(bytes.NewReader(file))
	format, known := map[string]imaging.Format{"png": imaging.PNG, "jpeg": imaging.JPEG}[name]
	if err != nil || !known {
		return nil, errors.New("it is neither a chart of benchctl nor a PNG or JPEG picture")
	}
	err = limits.PicturePixels.Check(int64(size.Width) * int64(size.Height))
	if err != nil {
		return nil, err
	}
	decoded, err := imaging.Decode(bytes.NewReader(file), imaging.AutoOrientation(true))
	if err != nil {
		return nil, err
	}
	fitted := imaging.Fit(decoded, slide.Width*pixelsPerPoint, slide.Height*pixelsPerPoint, imaging.CatmullRom)
	opaque := imaging.Overlay(imaging.New(fitted.Rect.Dx(), fitted.Rect.Dy(), color.White), fitted, image.Point{}, 1)
	var encoded bytes.Buffer
	err = imaging.Encode(&encoded, opaque, format)
	return &Image{pixels: opaque, format: name, encoded: encoded.Bytes()}, err
}

// DataURL returns an address that contains the picture.
func (i *Image) DataURL() string {
	return "data:image/" + i.format + ";base64," + base64.StdEncoding.EncodeToString(i.encoded)
}

// section centres the picture in the room, as large as it fits.
func (i *Image) section(room vg.Point) section {
	size := vg.Point{X: vg.Length(i.pixels.Bounds().Dx()), Y: vg.Length(i.pixels.Bounds().Dy())}
	size = size.Scale(min(room.X/size.X, room.Y/size.Y))
	return section{room, func(c draw.Canvas) {
		page := zoomedOf(c)
		corner := c.Center().Sub(size.Scale(0.5))
		i.draw(page.Canvas, page.scaledRectangle(vg.Rectangle{Min: corner, Max: corner.Add(size)}))
	}}
}

func (i *Image) draw(on vg.Canvas, at vg.Rectangle) {
	width, height := at.Size().X.Points(), at.Size().Y.Points()
	switch c := on.(type) {
	case *svgCanvas:
		c.cut(noSeries)
		fmt.Fprintf(&c.body, "<image x=\"%.5g\" y=\"%.5g\" width=\"%.5g\" height=\"%.5g\" href=\"%s\"/>\n",
			at.Min.X, c.theme.Height-at.Max.Y, width, height, i.DataURL())
	case *pdfCanvas:
		name := fmt.Sprint("page ", c.doc.PageNo())
		options := fpdf.ImageOptions{ImageType: i.format}
		c.doc.RegisterImageOptionsReader(name, options, bytes.NewReader(i.encoded))
		x, y := c.at(vg.Point{X: at.Min.X, Y: at.Max.Y})
		c.doc.ImageOptions(name, x, y, width, height, false, options, 0, "")
	default: // the canvas's own scaling would leave jagged text
		c.DrawImage(at, imaging.Resize(i.pixels, max(int(width*pixelsPerPoint), 1), max(int(height*pixelsPerPoint), 1), imaging.CatmullRom))
	}
}
