package spacetime

import "time"

// encoded is how a page stands in the file. Events are columns, and each text stands in the table once: events of one
// run have much in common. Times and causes are differences, which are short.
type encoded struct {
	Title    string       `json:"title"`
	Facts    []Fact       `json:"facts"`
	Result   string       `json:"result,omitempty"`
	Verdicts []Verdict    `json:"verdicts"`
	Story    *Story       `json:"story"`
	Notices  []string     `json:"notices"`
	Lanes    []Lane       `json:"lanes"`
	Events   columns      `json:"events"`
	Bars     []encodedBar `json:"bars"`
	Bands    []Band       `json:"bands"`
	Strings  []string     `json:"strings"`
	Works    bool         `json:"works,omitzero"`
	Folded   []int        `json:"folded,omitempty"`
}

// encodedBar is a bar with the numbers of its texts in place of these.
type encodedBar struct {
	Bar
	Label  int `json:"label"`
	Detail int `json:"detail"`
}

// columns has one slice for each property of an event. Columns at the end of which nothing but zeros follow are cut
// there, so that one which is all zeros costs nothing.
type columns struct {
	Count  int     `json:"count"`
	Time   []int64 `json:"time"` // nanoseconds since the event before
	Kind   []int   `json:"kind"`
	Lane   []int   `json:"lane"`
	Peer   []int   `json:"peer"`  // 0 = none, else its lane + 1
	Cause  []int   `json:"cause"` // how many events before, 0 = none
	Label  []int   `json:"label"`
	Detail []int   `json:"detail"`
	Skew   []int64 `json:"skew"` // nanoseconds since the lane's event before
	Flags  []int   `json:"flags"`
	Entry  []int64 `json:"entry"` // since the last that is from the trace, 0 = it is not from the trace
	Index  []int64 `json:"index"` // since the last that is from the history, 0 = it is not from the history
}

// The flags of an event.
const (
	flagSkew    = 1
	flagBent    = 2
	flagControl = 4
)

// table numbers texts in the order in which they come up; number 0 is the empty text.
type table struct {
	texts   []string
	numbers map[string]int
}

func (t *table) number(text string) int {
	if n, known := t.numbers[text]; known {
		return n
	}
	n := len(t.texts)
	t.texts, t.numbers[text] = append(t.texts, text), n
	return n
}

// encoded is the page as it stands in the file.
func (p *Page) encoded() encoded {
	texts := &table{texts: []string{""}, numbers: map[string]int{"": 0}}
	e := encoded{
		Result: p.Result,
		Title:  p.Title, Facts: list(p.Facts), Verdicts: list(p.Verdicts), Story: p.Story, Notices: p.Notices,
		Lanes: list(p.Lanes), Events: p.columns(texts), Bars: []encodedBar{}, Bands: list(p.Bands), Works: p.Works,
		Folded: p.Folded,
	}
	for _, b := range p.Bars {
		e.Bars = append(e.Bars, encodedBar{b, texts.number(b.Label), texts.number(b.Detail)})
	}
	for i := range e.Bands {
		e.Bands[i].Lanes = list(e.Bands[i].Lanes)
	}
	e.Strings = texts.texts
	return e
}

// list is a copy that is [] in JSON, and not null, where it is empty.
func list[T any](all []T) []T { return append([]T{}, all...) }

func (p *Page) columns(texts *table) columns {
	n := len(p.Events)
	c := columns{
		Count: n, Time: make([]int64, n), Kind: make([]int, n), Lane: make([]int, n), Peer: make([]int, n),
		Cause: make([]int, n), Label: make([]int, n), Detail: make([]int, n), Skew: make([]int64, n), Flags: make([]int, n),
		Entry: make([]int64, n), Index: make([]int64, n),
	}
	skews := make([]time.Duration, len(p.Lanes))
	var last Event
	for i := range p.Events {
		e := &p.Events[i]
		c.Time[i], last.Time = int64(e.Time-last.Time), e.Time
		c.Kind[i], c.Lane[i], c.Peer[i] = int(e.Kind), e.Lane+1, e.Peer+1
		if e.Cause != None {
			c.Cause[i] = i - e.Cause
		}
		c.Label[i], c.Detail[i] = texts.number(e.Label), texts.number(e.Detail)
		if e.SkewKnown && e.Lane != None {
			c.Skew[i], skews[e.Lane] = int64(e.Skew-skews[e.Lane]), e.Skew
			c.Flags[i] |= flagSkew
		}
		if e.Bent {
			c.Flags[i] |= flagBent
		}
		if e.Control {
			c.Flags[i] |= flagControl
		}
		if e.Entry != 0 {
			c.Entry[i], last.Entry = int64(e.Entry-last.Entry), e.Entry
		}
		if e.Index != 0 {
			c.Index[i], last.Index = e.Index-last.Index, e.Index
		}
	}
	c.Time, c.Skew, c.Entry, c.Index = cut(c.Time), cut(c.Skew), cut(c.Entry), cut(c.Index)
	c.Kind, c.Lane, c.Peer, c.Cause = cut(c.Kind), cut(c.Lane), cut(c.Peer), cut(c.Cause)
	c.Label, c.Detail, c.Flags = cut(c.Label), cut(c.Detail), cut(c.Flags)
	return c
}

// cut removes the zeros at the end.
func cut[T int | int64](column []T) []T {
	n := len(column)
	for n > 0 && column[n-1] == 0 {
		n--
	}
	return column[:n]
}
