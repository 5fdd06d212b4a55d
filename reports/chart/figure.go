package chart

import (
	"cmp"
	"image/color"
	"image/png"
	"io"
	"math"
	"regexp"
	"slices"
	"sort"
	"strings"
	"time"

	"codeberg.org/go-pdf/fpdf"
	"golang.org/x/image/font"
	"gonum.org/v1/plot"
	vgfont "gonum.org/v1/plot/font"
	"gonum.org/v1/plot/plotter"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"
	"gonum.org/v1/plot/vg/vgimg"
	"gonum.org/v1/plot/vg/vgpdf"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/table"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// The measures of all figures, as they are laid out.
const (
	screenWidth    = 720 * vg.Length(1)
	plotHeight     = 330 * vg.Length(1) // of most plots, with title and axes
	frameHeight    = 66 * vg.Length(1)  // title, axis and its label
	margin         = 10 * vg.Length(1)
	textRow        = 15 * vg.Length(1) // of the legend
	lineHeight     = 12 * vg.Length(1) // of the caption
	swatchWidth    = 26 * vg.Length(1)
	axisLeft       = 60 * vg.Length(1) // what the vertical axis takes up, about
	titleSize      = 13 * vg.Length(1)
	labelSize      = 10 * vg.Length(1)
	smallSize      = 9 * vg.Length(1)
	dotsPerInchPNG = 144

	paperScale = 7.0 / 9          // makes the smallest type 7 pt
	paperEdge  = 4 * vg.Length(1) // 1.1 mm
	paperDPI   = 300
)

// Figure is a chart that is ready to be written: axes, series, faults, a caption, and the data that it shows.
type Figure struct {
	title   string
	x, y    axis
	height  vg.Length // of the plot with title and axes; 0 = plotHeight
	series  []series  // each lies on those before it
	faults  []fault
	diagram diagram // drawn in place of axes and series; nil = there is none
	detail  *Figure // a second panel below the plot, whose height is part of the figure's; nil = there is none
	loose   annotations
	scale   *colorBar // nil = there is none
	caption string
	method  string     // what only a page says of how the numbers came about
	note    string     // in place of the caption in print: what the numbers rest on
	warning string     // what the data lack; every form of the figure shows it
	flaws   string     // where a lock did not work; every form shows it too
	rows    [][]string // of the CSV, the names of the columns first

	// printed replaces the figure in a publication, whose reader has neither the code nor the runs; nil = it is the same.
	printed *Figure
	// onScreen ends the caption for somebody who has them.
	onScreen string

	// heading and remarks are the title and the caption without what a sweep's page says once for all its figures.
	heading, remarks string

	paper vg.Length // the width on paper; 0 = it is for a screen
	// wantedHeight is that of the whole figure; 0 = it follows from the content. The plot with a title then needs
	// leastHeight; 0 = its height, or else leastPlotHeight.
	wantedHeight, leastHeight vg.Length
	notesMoved                bool // there is no text below the legend
}

// diagram is a drawing without axes, whose height follows from its width.
type diagram interface {
	height(width vg.Length) vg.Length
	draw(c draw.Canvas)
}

// ForPaper returns the figure as it stands in a publication: so wide, with type of at least 7 pt. It has no caption,
// since the publication has one, and no title unless there is one.
func (f *Figure) ForPaper(width vg.Length, title string) *Figure {
	printed := *cmp.Or(f.printed, f)
	printed.paper, printed.title, printed.caption = width, title, ""
	return &printed
}

// Caption is what a publication has to say of the figure.
func (f *Figure) Caption() string {
	f = cmp.Or(f.printed, f)
	warnings := strings.TrimSpace(f.warning + " " + f.flaws)
	return strings.TrimSpace(f.title+". "+warnings) + " " + f.caption
}

// CaptionWithMethod also says how the numbers came about.
func (f *Figure) CaptionWithMethod() string { return strings.TrimSpace(f.Caption() + " " + f.method) }

// WritePDF writes the figure as PDF. Equal figures give equal bytes.
func (f *Figure) WritePDF(w io.Writer) error {
	canvas := pdfCanvas{vgpdf.New(f.size())}
	f.draw(canvas)
	_, err := canvas.WriteTo(w)
	return err
}

// pdfCanvas gives bold type a name of its own, since under its usual one vgpdf does not find the font that it has
// added, and text the encoding that its fonts have.
type pdfCanvas struct{ *vgpdf.Canvas }

// FillString implements vg.Canvas.
func (c pdfCanvas) FillString(face vgfont.Face, at vg.Point, text string) {
	if face.Font.Weight == font.WeightBold {
		face.Font.Variant, face.Font.Weight = face.Font.Variant+"Bold", font.WeightNormal
	}
	c.Canvas.FillString(face, at, latin(text))
}

// lastLatin ends ISO 8859-1.
const lastLatin = 0xff

// latin has a byte for each character that ISO 8859-1 knows.
func latin(text string) string {
	var bytes []byte
	for _, r := range text {
		if r > lastLatin {
			r = '?'
		}
		bytes = append(bytes, byte(r))
	}
	return string(bytes)
}

// PDF files have no date and their parts a fixed order, so that they are equal.
func init() {
	fpdf.SetDefaultCreationDate(time.Unix(0, 0).UTC())
	fpdf.SetDefaultModificationDate(time.Unix(0, 0).UTC())
	fpdf.SetDefaultCatalogSort(true)
}

// WritePNG writes the figure as PNG.
func (f *Figure) WritePNG(w io.Writer) error {
	dpi := dotsPerInchPNG
	if f.paper > 0 {
		dpi = paperDPI
	}
	canvas := vgimg.NewWith(vgimg.UseWH(f.size()), vgimg.UseDPI(dpi))
	f.draw(canvas)
	return (&png.Encoder{CompressionLevel: png.BestSpeed}).Encode(w, canvas.Image())
}

// WriteCSV writes the data behind the figure, the names of the columns first.
func (f *Figure) WriteCSV(w io.Writer) error { return table.Write(w, f.rows) }

// size is the width and the height on the screen or on paper.
func (f *Figure) size() (width, height vg.Length) {
	width, height, scale := f.layout()
	return width * scale, height * scale
}

// layout is the width and the height in which the figure is laid out, and how much smaller it is drawn.
func (f *Figure) layout() (width, height, scale vg.Length) {
	width = f.inner() + 2*f.edge()
	scale = 1
	if f.paper > 0 {
		scale = paperScale
	}
	around := 2*f.edge() + labelHeight*vg.Length(f.labelRows()) +
		textRow*vg.Length(f.scale.rows(f.inner())+len(f.legend())) + lineHeight*vg.Length(len(f.lines()))
	return width, f.bodyHeight(width, around, scale) + around, scale
}

// edge is the white border.
func (f *Figure) edge() vg.Length {
	if f.paper > 0 {
		return paperEdge
	}
	return margin
}

// inner is the width without the border.
func (f *Figure) inner() vg.Length {
	if f.paper > 0 {
		return f.paper/paperScale - 2*paperEdge
	}
	return screenWidth - 2*margin
}

// draw puts the plot on top and, below it, what its marks mean and what it does not show.
func (f *Figure) draw(canvas vg.Canvas) {
	width, height, scale := f.layout()
	if scale != 1 {
		canvas.Scale(float64(scale), float64(scale))
	}
	c := draw.NewCanvas(canvas, width, height)
	c.SetColor(color.White)
	c.Fill(c.Path())
	c = draw.Crop(c, f.edge(), -f.edge(), f.edge(), -f.edge())
	legend, lines := f.legend(), f.lines()
	y := c.Min.Y + textRow*vg.Length(len(legend)) + lineHeight*vg.Length(len(lines))
	top := y + textRow*vg.Length(f.scale.rows(f.inner()))
	f.drawBody(draw.Crop(c, 0, 0, top-c.Min.Y, 0))
	if f.scale != nil {
		f.scale.draw(&c, top)
	}
	for _, row := range legend {
		y -= textRow
		for _, s := range row {
			x := c.Min.X + s.left
			s.swatch(&c, vg.Rectangle{Min: vg.Point{X: x, Y: y + 2}, Max: vg.Point{X: x + swatchWidth, Y: y + 11}})
			c.FillText(style(smallSize), vg.Point{X: x + swatchWidth + 4, Y: y + 3}, s.name)
		}
	}
	for _, line := range lines {
		y -= lineHeight
		look := style(smallSize)
		look.Color = line.color
		c.FillText(look, vg.Point{X: c.Min.X, Y: y + 1}, line.text)
	}
}

// drawBody draws the title and the plot or diagram.
func (f *Figure) drawBody(c draw.Canvas) {
	if f.detail != nil {
		detail := *f.detail
		detail.paper = f.paper
		detail.drawBody(draw.Crop(c, 0, 0, 0, detail.height-margin-c.Size().Y))
		c = draw.Crop(c, 0, 0, detail.height, 0)
	}
	if f.diagram == nil {
		if f.title == "" { // gonum/plot leaves the room for the labels of faults only below a title
			c = draw.Crop(c, 0, 0, 0, -labelHeight*vg.Length(f.labelRows()))
		}
		if f.title == "" && slices.ContainsFunc(f.series, isFlawMark) { // for such a mark at the top
			c = draw.Crop(c, 0, 0, 0, -flawRadius)
		}
		if f.paper > 0 { // for marks at the end of the axis
			c = draw.Crop(c, 0, -markRadius, 0, 0)
		}
		c = f.labelAxes(c)
		f.plot(c).Draw(c)
		return
	}
	title := bold(titleSize)
	title.XAlign, title.YAlign = text.XCenter, text.YTop
	c.FillText(title, vg.Point{X: c.Center().X, Y: c.Max.Y}, fit(f.title, title, f.inner()))
	f.diagram.draw(draw.Crop(c, 0, 0, 0, -f.diagramTitle()))
}

// diagramTitle is the height of the title above a diagram.
func (f *Figure) diagramTitle() vg.Length {
	if f.title == "" {
		return 0
	}
	return titleSize + margin
}

// labelAxes writes the labels of the axes and returns the area that is left. gonum/plot would waste room on a label
// beside a logarithmic axis.
func (f *Figure) labelAxes(c draw.Canvas) draw.Canvas {
	label := style(labelSize)
	label.XAlign = text.XCenter
	if f.x.label != "" {
		for _, line := range slices.Backward(wrapName(f.x.label, (c.Size().X-axisLeft)*smallSize/labelSize)) {
			c.FillText(label, vg.Point{X: (c.Min.X + axisLeft + c.Max.X) / 2, Y: c.Min.Y + 4}, line)
			c = draw.Crop(c, 0, 0, textRow, 0)
		}
	}
	if f.y.label != "" {
		label.Rotation = math.Pi / 2
		for _, line := range wrapName(f.y.label, (c.Size().Y-textRow)*smallSize/labelSize) {
			c.FillText(label, vg.Point{X: c.Min.X + labelSize, Y: (c.Min.Y + textRow + c.Max.Y) / 2}, line)
			c = draw.Crop(c, textRow, 0, 0, 0)
		}
	}
	return c
}

// textLine is a line of the text below the legend.
type textLine struct {
	text  string
	color color.Color
}

// wordWithUnit matches what is not broken across lines: a word, or a number with its unit.
var wordWithUnit = regexp.MustCompile(`\S*\d (%|[mµn]?s\b)\S*|\S+`)

// lines breaks the warning and the caption, or in print the note, into lines that fit.
func (f *Figure) lines() (lines []textLine) {
	if f.notesMoved {
		return nil
	}
	below := textLine{strings.TrimSpace(f.caption+f.onScreen) + f.unlabelled(), grey}
	if f.paper > 0 {
		below.text = f.note + f.unlabelled()
	}
	s, width := style(smallSize), f.inner()
	for _, paragraph := range []textLine{{f.warning, darkRed}, {f.flaws, darkRed}, below} {
		first := len(lines)
		for _, word := range wordWithUnit.FindAllString(visible.Line(paragraph.text), -1) {
			word = fit(word, s, width)
			if n := len(lines); n > first && s.Width(lines[n-1].text+" "+word) <= width {
				lines[n-1].text += " " + word
				continue
			}
			lines = append(lines, textLine{word, paragraph.color})
		}
	}
	return lines
}

// plot is the part of the figure that gonum/plot lays out on a canvas.
func (f *Figure) plot(c draw.Canvas) *plot.Plot {
	p := plot.New()
	p.Title.TextStyle.Font = style(titleSize).Font
	p.Title.TextStyle.Font.Weight = font.WeightBold
	p.Title.Text = fit(f.title, p.Title.TextStyle, f.inner())
	p.Title.Padding = 8 + labelHeight*vg.Length(f.labelRows())
	f.x.set(&p.X)
	f.y.set(&p.Y)
	// The labels take room from the axes, and so from themselves. With all of them in one row, the width is the least.
	p.X.Tick.Marker = spaced{f.x, min(f.inner()-axisLeft, p.DataCanvas(c).Size().X)}
	if !f.y.lanes && f.y.labelRows == 0 {
		p.Y.Tick.Marker = thinned{f.y, p.DataCanvas(c).Size().Y}
	}
	pale := draw.LineStyle{Color: paleGrey, Width: 0.5}
	grid := &plotter.Grid{Vertical: pale, Horizontal: pale}
	p.Add(grid)
	if f.y.lanes {
		grid.Horizontal.Color = nil
		between := series{line: pale}
		for y := f.y.low; y < f.y.high; y++ {
			between.lines = append(between.lines, plotter.XYs{{X: f.x.low, Y: y}, {X: f.x.high, Y: y}})
		}
		p.Add(&between)
	}
	marks := f.faultMarks()
	if len(marks) > 0 {
		p.Add(&marks[0])
	}
	for i := range f.series {
		p.Add(&f.series[i])
	}
	p.Add(&f.loose)
	if len(marks) > 0 {
		p.Add(&marks[1], faultLabels(f.labels()))
	}
	return p
}

// style is the style of a line of text that starts where it is put.
func style(size vg.Length) text.Style {
	s := text.Style{Color: black, Font: plot.DefaultFont, Handler: plot.DefaultTextHandler}
	s.Font.Variant, s.Font.Size = "Sans", size
	return s
}

// ofRun names a run at the end of a title.
func ofRun(header *history.Header) string {
	if name := chronicle.RunName(header); name != "" {
		return ": " + name
	}
	return ""
}

// fit shortens a text to a width.
func fit(line string, s text.Style, width vg.Length) string {
	line = visible.Line(line)
	if s.Width(line) <= width {
		return line
	}
	runes := []rune(line)
	fits := sort.Search(len(runes), func(i int) bool { return s.Width(string(runes[:i+1])+"...") > width })
	return strings.TrimSpace(string(runes[:fits])) + "..."
}
