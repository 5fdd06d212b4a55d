package chart

import (
	"fmt"
	"io"
	"strings"

	vgfont "gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/vgsvg"
)

// WriteSVG writes the figure as SVG. Equal figures give equal bytes.
//
// The font is not embedded. So each text names the fonts with the same metrics, and states its width, to which a viewer
// fits any other font.
func (f *Figure) WriteSVG(w io.Writer) error {
	canvas := &svgCanvas{Canvas: vgsvg.New(f.size())}
	f.draw(canvas)
	var drawn, svg strings.Builder
	if _, err := canvas.WriteTo(&drawn); err != nil {
		return err
	}
	const element, family = "<text ", `style="font-family:Liberation Sans`
	parts := strings.Split(drawn.String(), element) // the figure's own text is escaped
	svg.WriteString(parts[0])
	for i, part := range parts[1:] {
		attributes := fmt.Sprintf(`textLength="%.2f" lengthAdjust="spacingAndGlyphs" %s,Arial,Helvetica,sans-serif`,
			canvas.widths[i].Points(), family)
		svg.WriteString(element + strings.Replace(part, family, attributes, 1))
	}
	_, err := io.WriteString(w, svg.String())
	return err
}

// svgCanvas notes the width of each text.
type svgCanvas struct {
	*vgsvg.Canvas

	widths []vg.Length
}

// FillString implements vg.Canvas.
func (c *svgCanvas) FillString(face vgfont.Face, at vg.Point, text string) {
	c.widths = append(c.widths, face.Width(text))
	c.Canvas.FillString(face, at, text)
}
