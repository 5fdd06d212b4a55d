package chart

import (
	"image/color"
	"strings"

	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

// Matrix is a table of short labels on coloured cells.
type Matrix struct {
	Columns []string
	Rows    []MatrixRow
	// Note stands below the table, and Data is its CSV with the names of the columns first.
	Note string
	Data [][]string
}

// MatrixRow has a cell for each column. The labels of one cell share its height. Further lines of its Name are
// grey, and a row without cells is a heading.
type MatrixRow struct {
	Name  string
	Cells [][]MatrixLabel
}

// MatrixLabel is a text on a colour; without one it is grey on white. It breaks at its first space.
type MatrixLabel struct {
	Text string
	Fill color.Color
}

const (
	matrixLine    = smallSize + 3
	matrixPadding = 1.5 * vg.Length(1)
	// longestMatrixText keeps an absurd name from making an absurd figure.
	longestMatrixText = 200 * vg.Length(1)
)

// ForPaper draws the matrix with type of 7 pt. The figure has this width, or more if the labels need it.
func (m *Matrix) ForPaper(width vg.Length) *Figure {
	d := &matrixDiagram{Matrix: m, widths: make([]vg.Length, len(m.Columns)+1)}
	widen := func(column int, label string) {
		d.widths[column] = max(d.widths[column], style(smallSize).Width(matrixText(label))+2*matrixPadding)
	}
	for i, column := range m.Columns {
		for _, line := range headerLines(column) {
			widen(i+1, line)
		}
	}
	for _, row := range m.Rows {
		if len(row.Cells) == 0 {
			continue
		}
		for _, line := range row.nameLines() {
			widen(0, line)
		}
		for i, cell := range row.Cells {
			for _, label := range cell {
				for _, line := range label.lines() {
					widen(i+1, line)
				}
			}
		}
	}
	return &Figure{diagram: d, note: m.Note, rows: m.Data, paper: max(width, (d.leastWidth()+2*paperEdge)*paperScale)}
}

type matrixDiagram struct {
	*Matrix

	widths []vg.Length // the least of each column, the names first
}

func matrixText(label string) string {
	return fit(visible.Line(label), style(smallSize), longestMatrixText)
}

// headerLines breaks a name at its first space, or else after its first hyphen.
func headerLines(name string) []string {
	if strings.Contains(name, " ") {
		return strings.SplitN(name, " ", 2)
	}
	return strings.SplitAfterN(name, "-", 2)
}

func (l MatrixLabel) lines() []string { return strings.SplitN(l.Text, " ", 2) }

func linesOf(cell []MatrixLabel) (sum int) {
	for _, label := range cell {
		sum += len(label.lines())
	}
	return sum
}

func (d *matrixDiagram) leastWidth() (sum vg.Length) {
	for _, width := range d.widths {
		sum += width
	}
	return sum
}

func (r MatrixRow) nameLines() []string { return strings.SplitN(r.Name, "\n", 4) }

func (r MatrixRow) drawName(c *draw.Canvas, top vg.Length) {
	if len(r.Cells) == 0 {
		band := vg.Rectangle{Min: vg.Point{X: c.Min.X, Y: top - r.height()}, Max: vg.Point{X: c.Max.X, Y: top}}
		c.SetColor(color.Gray{Y: 225})
		c.Fill(band.Path())
	}
	name, lines := style(smallSize), r.nameLines()
	name.YAlign = text.YCenter
	y := top - r.height()/2 + matrixPadding + vg.Length(len(lines)-1)*matrixLine/2
	for _, line := range lines {
		c.FillText(name, vg.Point{X: c.Min.X, Y: y}, matrixText(line))
		name.Color, y = grey, y-matrixLine
	}
}

func (r MatrixRow) height() vg.Length {
	lines := len(r.nameLines())
	for _, cell := range r.Cells {
		lines = max(lines, linesOf(cell))
	}
	return vg.Length(lines)*matrixLine + 2*matrixPadding
}

const matrixHeader = 2*matrixLine + 2*matrixPadding

func (d *matrixDiagram) height(vg.Length) vg.Length {
	height := matrixHeader + matrixLine/2
	for _, row := range d.Rows {
		height += row.height()
	}
	return height
}

func (d *matrixDiagram) draw(c draw.Canvas) {
	spare := (c.Size().X - d.leastWidth()) / vg.Length(max(len(d.Columns), 1))
	edges := []vg.Length{c.Min.X + d.widths[0]}
	for i, width := range d.widths[1:] {
		edges = append(edges, edges[i]+width+spare)
	}
	box := func(column int, top, height vg.Length) vg.Rectangle {
		return vg.Rectangle{Min: vg.Point{X: edges[column], Y: top - height}, Max: vg.Point{X: edges[column+1], Y: top}}
	}
	top := c.Max.Y - matrixHeader
	for i, column := range d.Columns {
		lines := headerLines(column)
		for k, line := range lines {
			drawMatrixText(&c, box(i, top+matrixPadding+vg.Length(len(lines)-k)*matrixLine, matrixLine), line, black)
		}
	}
	for _, row := range d.Rows {
		row.drawName(&c, top)
		for i, cell := range row.Cells {
			y := top
			for _, label := range cell {
				height := row.height() * vg.Length(len(label.lines())) / vg.Length(linesOf(cell))
				label.draw(&c, box(i, y, height))
				y -= height
			}
		}
		c.StrokeLine2(draw.LineStyle{Color: grey, Width: 0.4}, c.Min.X, top, c.Max.X, top)
		top -= row.height()
	}
	c.StrokeLine2(draw.LineStyle{Color: grey, Width: 0.4}, c.Min.X, top, c.Max.X, top)
}

func (l MatrixLabel) draw(c *draw.Canvas, box vg.Rectangle) {
	var ink color.Color = grey
	if l.Fill != nil {
		const gap = 0.5
		box.Min.X, box.Max.X = box.Min.X+gap, box.Max.X-gap
		c.SetColor(l.Fill)
		c.Fill(box.Path())
		ink = black
	}
	const spacing = smallSize + 1
	lines := l.lines()
	for k, line := range lines {
		above := vg.Length(len(lines)-1-2*k) * spacing / 2
		drawMatrixText(c, box.Add(vg.Point{Y: above}), line, ink)
	}
}

func drawMatrixText(c *draw.Canvas, box vg.Rectangle, label string, ink color.Color) {
	s := style(smallSize)
	s.Color, s.XAlign, s.YAlign = ink, text.XCenter, text.YCenter
	centre := box.Min.Add(box.Size().Scale(0.5))
	c.FillText(s, centre.Add(vg.Point{Y: matrixPadding}), matrixText(label))
}
