package chart

import (
	"fmt"
	"slices"
	"strings"

	"golang.org/x/image/font/sfnt"
	"gonum.org/v1/plot/font"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/recorder"
)

// lettersCanvas collects the characters that are drawn and that the PNG or the PDF cannot show.
type lettersCanvas struct {
	recorder.Canvas

	buffer   sfnt.Buffer
	png, pdf []rune
}

// FillString implements vg.Canvas.
func (c *lettersCanvas) FillString(face font.Face, _ vg.Point, text string) {
	for _, r := range text {
		if r <= lastLatin || slices.Contains(c.pdf, r) {
			continue
		}
		c.pdf = append(c.pdf, r)
		if index, err := face.Face.GlyphIndex(&c.buffer, r); index == 0 || err != nil {
			c.png = append(c.png, r)
		}
	}
}

// MissingGlyphs says in one line which characters of the figure its PNG and PDF cannot show; "" if there are none. The
// SVG has them all.
func (f *Figure) MissingGlyphs() string {
	c := f.letters()
	var parts []string
	if len(c.png) > 0 {
		parts = append(parts, "the PNG cannot show "+someLetters(c.png))
	}
	if len(c.pdf) > 0 {
		parts = append(parts, "the PDF cannot show "+someLetters(c.pdf))
	}
	return strings.Join(parts, ", and ")
}

func (f *Figure) letters() *lettersCanvas {
	c := &lettersCanvas{}
	f.draw(c)
	slices.Sort(c.png)
	slices.Sort(c.pdf)
	return c
}

func someLetters(letters []rune) string {
	const most = 20
	if len(letters) > most {
		return fmt.Sprintf("%q and %d more", string(letters[:most]), len(letters)-most)
	}
	return fmt.Sprintf("%q", string(letters))
}
