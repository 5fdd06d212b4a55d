package spacetime

import "time"

// None stands for "no such lane" and "no such event" wherever a number of one is kept.
const None = -1

// Page is all that is to be seen of one run.
//
// Lanes and events are referred to by their number in these slices. Text of any kind may stand in every string.
type Page struct {
	Title    string
	Facts    []Fact // what the run was a run of
	Verdicts []Verdict
	Story    *Story // nil when there is nothing to tell
	Notices  []string
	Lanes    []Lane
	// Events come in the order in which they happened: times never fall, and a cause comes before its effects.
	Events []Event
	Bars   []Bar
	Bands  []Band
	// Result, unless it is empty, stands in the heading in place of the worst verdict.
	Result string
	// Works says that a Hold is the work of a job, which may run without the lock.
	Works bool
	// Folded are events that only repeat an earlier one. They are hidden when the page opens.
	Folded []int
	// Seed and Links stand below the heading.
	Seed  string
	Links []Link
}

// Link leads to another page.
type Link struct{ Address, Text string }

// Fact is one line about the run: a name and a value.
type Fact [2]string

// Verdict is the answer to one property.
type Verdict struct {
	Property string `json:"property"`
	Result   string `json:"result"` // violated, unknown, excused, holds or, if it was not put to the test, skipped
	Why      string `json:"why"`
	Event    int    `json:"event"` // where the first violation shows, None if there is none
}

// Story is what went wrong, in numbered steps.
type Story struct {
	Defect     string `json:"defect,omitempty"`   // its name, if it has one
	Rating     string `json:"rating,omitempty"`   // the level of its defect, with the reason
	Fix        string `json:"fix,omitempty"`      // what to change
	Code       string `json:"code,omitempty"`     // how a tested lock avoids the defect
	CodeFile   string `json:"codeFile,omitempty"` // where that lock is
	Headline   string `json:"headline"`
	Mechanism  string `json:"mechanism"`
	Conclusion string `json:"conclusion"`
	Omitted    int    `json:"omitted"`
	Text       string `json:"text"` // the whole story, to copy
	Steps      []Step `json:"steps"`
	// Flaw and Facts are the parts of Conclusion, if it has any.
	Flaw  string   `json:"flaw,omitempty"`
	Facts []string `json:"facts,omitempty"`
	// Messages are the Send events of the steps' requests and replies. They are drawn when the page opens.
	Messages []int `json:"messages,omitempty"`
	// Source is the line to fix, if it is known.
	Source *Source `json:"source,omitempty"`
	// Cited are the requests among Messages that were sent from Source.
	Cited []int `json:"cited,omitempty"`
	// Sections are titled blocks of preformatted text, such as the server's state.
	Sections []Fact `json:"sections,omitempty"`
}

// Source is a location in the lock's code, with the lines around it.
type Source struct {
	Place    string   `json:"place"` // such as lock.go:45
	Function string   `json:"function,omitempty"`
	Line     int      `json:"line"`
	First    int      `json:"first,omitempty"` // the number of Lines[0]
	Lines    []string `json:"lines,omitempty"` // nil if the file could not be read
}

// Step is one step of a story.
type Step struct {
	Number int           `json:"number"`
	Time   time.Duration `json:"time"`
	Who    string        `json:"who"`
	Lane   int           `json:"lane"` // of whom it is told, None if that is no machine
	Clock  string        `json:"clock"`
	Text   string        `json:"text"`
	Event  int           `json:"event"`            // None for what is no event, such as the end of a lease
	Detail string        `json:"detail,omitempty"` // such as the commands that a script ran
	Stale  bool          `json:"stale,omitempty"`  // a read whose value was out of date when it was used
	Source *Source       `json:"source,omitempty"`
}

// Lane is one machine, or a further thread of one. Clients call, servers answer.
type Lane struct {
	Name   string `json:"name"`
	Server bool   `json:"server"`
	// Machine is set for a further thread, and names the lane of its machine.
	Machine string `json:"machine,omitempty"`
}

// Kind says what an event is.
type Kind uint8

// The kinds of events. Those up to Note are from the engine's trace, the others from the history.
const (
	Send Kind = iota
	Deliver
	Drop
	Timer
	Node
	Note
	Call
	OK
	Refused
	Unknown
	Record
	Applied
	Fault
	Phase
	Belief
)

// Event is something that happened on one lane at one instant.
type Event struct {
	Time   time.Duration // simulated time
	Kind   Kind
	Lane   int // None where it happened to nobody in particular
	Peer   int // Send, Deliver, Drop: the other end; Applied, Record: whose request did it
	Cause  int // what led to it, None if nothing did; the cause of a Deliver or Drop is its Send
	Label  string
	Detail string
	// Control says that the message only opens or ends a connection.
	Control bool
	// Skew is by how much the wall clock of the lane was ahead of simulated time, if that is known.
	Skew      time.Duration
	SkewKnown bool
	// Bent says that the clock was set or its rate changed here.
	Bent  bool
	Entry uint64 // number in the trace, 0 = it is not from the trace
	Index int64  // number in the history, 0 = it is not from the history
}

// BarKind says what lasted.
type BarKind uint8

// A client believes it holds; it does so while another does; the record names somebody and its lease lasts; the record
// still stands though its lease is over.
const (
	Hold BarKind = iota
	Overlap
	Lease
	LeaseOver
)

// Bar is something that lasted on one lane.
type Bar struct {
	Kind  BarKind       `json:"kind"`
	Lane  int           `json:"lane"`
	Owner int           `json:"owner"` // the lane of the client that it is about, None if unknown
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	// Start and End are the events with which it began and ended, None where it began or ended with the time alone.
	Start int `json:"start"`
	End   int `json:"end"`
	// Slot tells bars of one lane apart that last at the same time: of several locks or processes.
	Slot   int    `json:"slot"`
	Label  string `json:"label"`
	Detail string `json:"detail"`
	// Ending labels an end that no event shows, such as an expiry.
	Ending string `json:"ending,omitempty"`
}

// BandKind says what went wrong for a while.
type BandKind uint8

// The kinds of bands.
const (
	Paused    BandKind = iota // stands still
	Down                      // has crashed or is away
	Cut                       // a link carries nothing
	Slow                      // a link is slow
	Clocked                   // a clock is off
	Trouble                   // the violation itself, where it is about nobody's holding
	Violation                 // the one that the story explains
)

// Band is a fault that lasted, on the lanes that it struck; on all where there are none.
type Band struct {
	Kind  BandKind      `json:"kind"`
	Lanes []int         `json:"lanes"`
	From  time.Duration `json:"from"`
	To    time.Duration `json:"to"`
	Label string        `json:"label"`
}
