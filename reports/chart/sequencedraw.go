package chart

import (
	"image/color"
	"regexp"
	"slices"
	"strconv"

	"golang.org/x/image/font"
	"gonum.org/v1/plot/text"
	"gonum.org/v1/plot/vg"
	"gonum.org/v1/plot/vg/draw"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
)

// The measures of a sequence diagram.
const (
	sequenceLine = 10.5 * vg.Length(1) // of text
	sequenceGap  = 3 * vg.Length(1)    // between steps, and around text
	arrowRoom    = 2.5 * vg.Length(1)  // below the text of an arrow
	holdWidth    = 5 * vg.Length(1)
	numberWidth  = 12 * vg.Length(1)
	headerHeight = 14 * vg.Length(1)
)

// unitSpace matches the space between a number and its unit, at which no line may end.
var unitSpace = regexp.MustCompile(`(\d) (s\b)`)

// sequenceLayout places a sequence diagram. Distances are from its left edge and down from its top.
type sequenceLayout struct {
	timeRight           vg.Length
	clientX, serverX    []vg.Length
	clientGap, laneGap  vg.Length // the room for the name of a client, and of a server
	textLeft, textRight vg.Length
	rows                []sequenceRow // one for each step, and one for the violation
	bottom              vg.Length
}

type sequenceRow struct {
	top                    vg.Length
	request, reply, remark []string
	// aside is a remark that is short enough to stand in the line of the reply.
	aside string
}

func widest(names []string) (width vg.Length) {
	for _, name := range names {
		width = max(width, bold(smallSize).Width(visible.Line(name)))
	}
	return width
}

func bold(size vg.Length) text.Style {
	s := style(size)
	s.Font.Weight = font.WeightBold
	return s
}

func (s *sequence) layout(width vg.Length) *sequenceLayout {
	steps := s.steps
	l := &sequenceLayout{
		timeRight: numberWidth + sequenceGap + style(smallSize).Width(quantity.Decimal(steps[len(steps)-1].Time, 3)),
		clientGap: min(widest(s.clients)+sequenceGap, width/4/vg.Length(max(len(s.clients), 1))),
		laneGap:   min(widest(s.servers)+sequenceGap, width/3/vg.Length(max(len(s.servers), 1))),
	}
	left := l.timeRight + sequenceGap
	for i := range s.clients {
		l.clientX = append(l.clientX, left+l.clientGap*(vg.Length(i)+0.5))
	}
	for i := range s.servers {
		l.serverX = append(l.serverX, width-l.laneGap*(vg.Length(len(s.servers)-i)-0.5))
	}
	l.textLeft, l.textRight = left+l.clientGap*vg.Length(len(s.clients))+sequenceGap, width
	if len(l.serverX) > 0 {
		l.textRight = l.serverX[0] - 2*sequenceGap
	}
	wrap := func(line string) []string {
		if line == "" {
			return nil
		}
		return wrapName(unitSpace.ReplaceAllString(visible.Line(line), "$1\u00a0$2"), l.textRight-l.textLeft)
	}
	l.bottom = headerHeight
	add := func(row sequenceRow) {
		row.top = l.bottom
		l.rows = append(l.rows, row)
		l.bottom += sequenceGap + sequenceLine*vg.Length(len(row.request)+len(row.reply)+len(row.remark)) +
			arrowRoom*vg.Length(min(len(row.request), 1)+min(len(row.reply), 1))
	}
	for i := range steps {
		row := sequenceRow{request: wrap(steps[i].Command), reply: wrap(steps[i].Reply), remark: wrap(s.remark(&steps[i]))}
		if len(row.reply) == 1 && len(row.remark) == 1 && s.serverLane(&steps[i].Step) >= 0 &&
			style(smallSize).Width(row.reply[0]+row.remark[0])+4*sequenceGap <= l.textRight-l.textLeft {
			row.aside, row.remark = row.remark[0], nil
		}
		add(row)
	}
	add(sequenceRow{remark: wrap(s.story.Headline)})
	l.bottom += sequenceGap
	return l
}

// extent is where the bar of a hold begins and ends. It begins where its client gets the reply that acquires.
func (l *sequenceLayout) extent(h sequenceHold) (top, bottom vg.Length) {
	row := l.rows[h.from]
	if top, bottom = row.top+sequenceGap, l.bottom; h.acquires && len(row.reply) > 0 {
		top += sequenceLine*vg.Length(len(row.request)+len(row.reply)) + arrowRoom
	}
	if h.to < len(l.rows) {
		bottom = l.rows[h.to].top + sequenceGap + sequenceLine/2
	}
	return top, bottom
}

// height implements diagram.
func (s *sequence) height(width vg.Length) vg.Length { return s.layout(width).bottom + sequenceGap }

// sequencePen draws in the distances of a layout.
type sequencePen struct {
	*sequenceLayout
	c draw.Canvas
}

func (p *sequencePen) at(x, down vg.Length) vg.Point {
	return vg.Point{X: p.c.Min.X + x, Y: p.c.Max.Y - down}
}

func (p *sequencePen) fill(c color.Color, left, right, top, bottom vg.Length) {
	p.c.SetColor(c)
	p.c.Fill(vg.Rectangle{Min: p.at(left, bottom), Max: p.at(right, top)}.Path())
}

func (p *sequencePen) line(look draw.LineStyle, from, to vg.Point) {
	p.c.StrokeLine2(look, from.X, from.Y, to.X, to.Y)
}

// write writes lines below a height, and returns the height below them.
func (p *sequencePen) write(look text.Style, x, down vg.Length, lines ...string) vg.Length {
	for _, line := range lines {
		down += sequenceLine
		p.c.FillText(look, p.at(x, down), line)
	}
	return down
}

func (p *sequencePen) arrow(look draw.LineStyle, from, to, down vg.Length) {
	back := 4.5 * vg.Length(1)
	if from < to {
		back = -back
	}
	p.line(look, p.at(from, down), p.at(to+back, down))
	half := 1.2 + look.Width/2
	p.c.FillPolygon(look.Color, []vg.Point{p.at(to, down), p.at(to+back, down-half), p.at(to+back, down+half)})
}

// draw implements diagram.
func (s *sequence) draw(c draw.Canvas) {
	p := &sequencePen{s.layout(c.Size().X), c}
	violation := p.rows[len(p.rows)-1]
	p.fill(pale(vermillion, 45), 0, c.Size().X, violation.top+sequenceGap, p.bottom)
	s.drawLanes(p)
	for _, h := range s.holds {
		top, bottom := p.extent(h)
		x := p.clientX[h.client]
		p.fill(clients[clientColor(s.clients[h.client], h.client)], x-holdWidth/2, x+holdWidth/2, top, bottom)
	}
	for i := range s.steps {
		s.drawStep(p, &s.steps[i], p.rows[i])
	}
	p.write(style(smallSize), p.textLeft, violation.top+sequenceGap+1, violation.remark...)
}

func (s *sequence) drawLanes(p *sequencePen) {
	name := bold(smallSize)
	name.XAlign = text.XCenter
	lane := func(machine string, x, room vg.Length) {
		p.write(name, x, 0, fit(machine, name, room))
		p.line(draw.LineStyle{Color: pale(grey, 150), Width: 0.6}, p.at(x, headerHeight-1), p.at(x, p.bottom))
	}
	for i, machine := range s.servers {
		lane(machine, p.serverX[i], p.laneGap)
	}
	for i, machine := range s.clients {
		name.Color = clients[clientColor(machine, i)]
		lane(machine, p.clientX[i], p.clientGap)
	}
	heading := style(smallSize)
	heading.XAlign = text.XRight
	p.write(heading, p.timeRight, 0, "time (s)")
}

func (s *sequence) drawStep(p *sequencePen, step *sequenceStep, row sequenceRow) {
	down := row.top + sequenceGap
	number, time := bold(smallSize), style(smallSize)
	number.XAlign, time.XAlign = text.XRight, text.XRight
	p.write(number, numberWidth-1, down, strconv.Itoa(step.Number))
	p.write(time, p.timeRight, down, quantity.Decimal(step.Time, 3))
	client, server := slices.Index(s.clients, machineOf(&step.Step)), s.serverLane(&step.Step)
	remark := style(smallSize)
	if step.Command == "" || server < 0 {
		for lane, machine := range s.clients {
			if lane == client || slices.Contains(step.pollers, machine) {
				dot := p.at(p.clientX[lane], down+sequenceLine/2)
				p.c.DrawGlyph(circle(color.White, 3.2), dot)
				p.c.DrawGlyph(circle(black, 2.2), dot)
			}
		}
		p.write(remark, p.textLeft, down, slices.Concat(row.request, row.reply, row.remark)...)
		return
	}
	from, to, arrow, label := p.clientX[client], p.serverX[server], requestArrow, style(smallSize)
	if s.cites(&step.Step) {
		arrow, label.Color = citedArrow, vermillion
	}
	down = p.write(label, p.textLeft, down, row.request...) + arrowRoom
	p.arrow(arrow, from, to, down-0.5)
	remark.Color = grey
	if row.aside != "" {
		p.write(remark, p.textLeft, down, row.aside)
	}
	if len(row.reply) > 0 {
		label.Color, label.XAlign = black, text.XRight
		down = p.write(label, p.textRight, down, row.reply...) + arrowRoom
		p.arrow(replyArrow, to, from, down-0.5)
	}
	p.write(remark, p.textLeft, down, row.remark...)
}
