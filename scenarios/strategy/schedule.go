package strategy

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/sim"
)

// Schedule decides, within what a scenario allows, how long the messages of one run travel and how long its programs
// wait. It is a [sim.Scheduler] and writes down what it decided.
//
// Everything but what a [Thread] does is for the engine's goroutine.
type Schedule struct {
	policy     policy
	world      *sim.World
	marks      *Marks    // knows the deadlines
	flights    []*flight // on their way, in order of departure
	counts     map[address]int
	threads    map[string]*Thread
	order      []*Thread
	decisions  []Decision
	everything bool // write down also what is as drawn
}

// policy is what makes one strategy differ from another.
type policy interface {
	// depart is the latency after which the message may arrive at the earliest.
	depart(s *Schedule, f *flight) time.Duration
	// arrive is the time until which the message waits; not after now hands it over.
	arrive(s *Schedule, f *flight) time.Duration
	// span is how long a thread waits or works. During a wait it is asked several times.
	span(s *Schedule, p *pause) time.Duration
}

// address is what decisions about messages are counted by.
type address struct{ from, to, what string }

// flight is a message on its way.
type flight struct {
	message *sim.Message
	address address
	client  string // the machine that opened the connection
	nth     int
	allowed sim.Range
	drawn   time.Duration
	sent    time.Duration
	ready   time.Duration // when it may arrive
	by      time.Duration // when it has to
	explored
}

// pause is a span of a program that is to be decided.
type pause struct {
	thread  *Thread
	what    string
	nth     int
	began   time.Duration
	elapsed time.Duration // how much of it is over
	allowed sim.Range
	drawn   time.Duration
	settled bool          // deadline: it has been decided whether to steer it
	takes   time.Duration // deadline: how long it is if so
	planned time.Duration // how long it is by what was decided last
}

func newSchedule(p policy) *Schedule {
	return &Schedule{policy: p, counts: map[address]int{}, threads: map[string]*Thread{}}
}

// Enter tells the schedule in which world it is, and who knows of the deadlines there.
func (s *Schedule) Enter(w *sim.World, marks *Marks) { s.world, s.marks = w, marks }

// Depart implements [sim.Scheduler].
func (s *Schedule) Depart(m *sim.Message, allowed sim.Range, drawn time.Duration) time.Duration {
	s.forget(m)
	a := address{m.From().Name(), m.To().Name(), m.What()}
	s.counts[a]++
	f := &flight{
		message: m, address: a, client: m.Client().Name(), nth: s.counts[a], allowed: allowed, drawn: drawn,
		sent: m.Sent(),
	}
	latency := s.policy.depart(s, f)
	f.ready = f.sent + latency
	f.by = f.sent + max(allowed.Max, latency)
	s.flights = append(s.flights, f)
	return latency
}

// Arrive implements [sim.Scheduler].
func (s *Schedule) Arrive(m *sim.Message, by time.Duration) time.Duration {
	f := s.flightOf(m)
	f.by = by
	now := s.world.Now()
	if until := s.policy.arrive(s, f); until > now && until <= by {
		f.ready = until
		return until
	}
	s.forget(m)
	if takes := m.Travelled(); takes != f.drawn || s.everything {
		s.decisions = append(s.decisions, f.decision(takes))
	}
	return 0
}

func (f *flight) decision(takes time.Duration) Decision {
	return Decision{
		From: f.address.from, To: f.address.to, What: f.address.what, Nth: f.nth, Takes: takes, Made: f.sent,
	}
}

// flightOf finds a message on its way.
func (s *Schedule) flightOf(m *sim.Message) *flight {
	for _, f := range s.flights {
		if f.message == m {
			return f
		}
	}
	return &flight{message: m, drawn: m.Travelled()} // not one of ours: nothing is decided about it
}

// forget takes a message out. One that got lost on its way is forgotten when its memory is used again.
func (s *Schedule) forget(m *sim.Message) {
	s.flights = slices.DeleteFunc(s.flights, func(f *flight) bool { return f.message == m })
}

// Thread is the schedule's part in one program. Its spans are decided on the program's own goroutine: it reads what the
// engine's goroutine wrote, which rests meanwhile, and writes what is its own.
type Thread struct {
	schedule  *Schedule
	name      string
	stream    *sim.Stream
	counts    map[string]int
	open      *pause // the wait that is under way, or that the end of its machine cut off
	decisions []Decision
}

// Thread finds or makes the part of a program, by the name of its thread. Without a schedule it is nil.
func (s *Schedule) Thread(name string) *Thread {
	if s == nil {
		return nil
	}
	t := s.threads[name]
	if t == nil {
		t = &Thread{schedule: s, name: name, counts: map[string]int{}}
		if drawn, ok := s.policy.(drawing); ok {
			t.stream = sim.NewStream(drawn.seed(), "strategy/"+name)
		}
		s.threads[name] = t
		s.order = append(s.order, t)
	}
	return t
}

// drawing is a policy that draws; each thread of it has a stream of its own.
type drawing interface{ seed() uint64 }

// looks is how often a schedule is asked during a wait whether it ends now: what it steers to may come up only then.
const looks = 16

// Wait lets the program wait, by its own sleep: for drawn, which its stream gave, or as long within the allowed range
// as the schedule decides.
func (t *Thread) Wait(allowed sim.Range, drawn time.Duration, sleep func(time.Duration)) {
	if t == nil {
		sleep(drawn)
		return
	}
	p := t.pause(Wait, allowed, drawn)
	p.planned, t.open = drawn, p
	slice := max((allowed.Max-allowed.Min)/looks, tick)
	p.elapsed = allowed.Min
	if p.elapsed > 0 {
		sleep(p.elapsed)
	}
	for {
		p.planned = t.schedule.policy.span(t.schedule, p)
		rest := p.planned - p.elapsed
		if rest <= 0 {
			break
		}
		sleep(min(rest, slice))
		p.elapsed += min(rest, slice)
	}
	t.open = nil
	t.decide(p, p.elapsed)
}

// Work decides how long the program works: drawn, or as long within the allowed range as the schedule decides.
func (t *Thread) Work(allowed sim.Range, drawn time.Duration) time.Duration {
	if t == nil {
		return drawn
	}
	p := t.pause(Work, allowed, drawn)
	takes := t.schedule.policy.span(t.schedule, p)
	t.decide(p, takes)
	return takes
}

func (t *Thread) pause(what string, allowed sim.Range, drawn time.Duration) *pause {
	t.cutOff()
	t.counts[what]++
	return &pause{
		thread: t, what: what, nth: t.counts[what], began: t.schedule.world.Now(), allowed: allowed, drawn: drawn,
	}
}

// cutOff decides a wait that never came to its end: it would have lasted as long as it was planned last.
func (t *Thread) cutOff() {
	if t.open != nil {
		t.decide(t.open, t.open.planned)
		t.open = nil
	}
}

func (t *Thread) decide(p *pause, takes time.Duration) {
	if takes != p.drawn || t.schedule.everything {
		t.decisions = append(t.decisions, Decision{From: t.name, What: p.what, Nth: p.nth, Takes: takes, Made: p.began})
	}
}

// Everything makes the schedule write down also what is as drawn, so that its decisions tell of a run whose network is
// another one.
func (s *Schedule) Everything() { s.everything = true }

// Decisions lists what was decided otherwise than drawn, in order of time. It is for the end of the run: of what is
// still on its way then, it is decided that it arrives later.
func (s *Schedule) Decisions() []Decision {
	all := append([]Decision{}, s.decisions...) // never nil: a run with a schedule is told from one without
	for _, f := range s.flights {
		if s.GivenUp() {
			all = append(all, f.decision(f.ready-f.sent)) // a replay continues from here
		} else if waited := s.world.Now() - f.sent; f.drawn <= waited {
			all = append(all, f.decision(waited+time.Second))
		}
	}
	for _, t := range s.order {
		t.cutOff()
		all = append(all, t.decisions...)
	}
	slices.SortStableFunc(all, func(a, b Decision) int {
		return cmp.Or(cmp.Compare(a.Made, b.Made), strings.Compare(a.From, b.From))
	})
	return all
}

// Decision is one choice of a schedule that is not what the seed draws: how long a message travels, or how long a
// program waits. It has one line of text:
//
//	c1>redis GETSET #1 takes 1.5ms      the request with which c1 says GETSET for the first time
//	redis>c1 GETSET #1 takes 1.5ms      its reply
//	zookeeper>c2 event #3 takes 20ms    what a server says unasked
//	c1>redis open #1 takes 2ms          what a connection itself says: open, opened, end, reset
//	c3 wait #2 takes 163ms              the second wait of c3's program; "work" likewise
//
// It is addressed by its meaning, so that it stays where it belongs while a run is shrunk. What faults add to the
// latency of a message comes on top.
type Decision struct {
	From string // the sender, or the thread that waits
	To   string // the receiver; empty for a span of a program
	What string // a command in upper case, "event", "open", ..., or for a span "wait" or "work"
	Nth  int    // which of them, from 1
	// Takes is the latency, or the length of the span.
	Takes time.Duration
	// Made is when the decision took effect, for the order in which decisions are listed. It is no part of the text.
	Made time.Duration
}

// The spans of programs that a decision can be about.
const (
	Wait = "wait"
	Work = "work"
)

// String writes the decision as one line that Parse reads back.
func (d Decision) String() string {
	return fmt.Sprintf("%s %s #%d takes %s", d.place(), d.What, d.Nth, d.Takes)
}

func (d Decision) place() string {
	if d.To == "" {
		return d.From
	}
	return d.From + ">" + d.To
}

// example is what errors show.
const example = `"c1>redis GETSET #1 takes 1.5ms" or "c3 wait #2 takes 163ms"`

// Parse reads a decision.
func Parse(text string) (d Decision, err error) {
	wrong := func(format string, args ...any) (Decision, error) {
		return Decision{}, fmt.Errorf("decision %q: %s", visible.Short(text), fmt.Sprintf(format, args...))
	}
	words := strings.Fields(text)
	if len(words) > 5 { // only the duration may have spaces; a name can look like a number or a range
		words = append(words[:4], quantity.Fields(strings.Join(words[4:], " "))...)
	}
	if len(words) != 5 || words[3] != "takes" {
		return wrong("want %s", example)
	}
	from, to, isMessage := strings.Cut(words[0], ">")
	d.From, d.To, d.What = from, to, words[1]
	number, numbered := strings.CutPrefix(words[2], "#")
	nth, err := strconv.Atoi(number)
	d.Nth = nth
	switch {
	case !isName(from) || isMessage && !isName(to):
		return wrong("%q names no machines: want %s", visible.Short(words[0]), example)
	case !isName(d.What):
		return wrong("%q is not a command: want %s", visible.Short(d.What), example)
	case !isMessage && d.What != Wait && d.What != Work:
		return wrong("a program decides how long to %s or to %s, not %q", Wait, Work, visible.Short(d.What))
	case !numbered || err != nil || nth < 1 || strconv.Itoa(nth) != number:
		return wrong("%q is not a number: want one such as #1", visible.Short(words[2]))
	}
	if d.Takes, err = quantity.ParseDuration(words[4]); err != nil || d.Takes < 0 || d.Takes > maxSpan {
		return wrong("%q is not a duration from 0s to %v", visible.Short(words[4]), maxSpan)
	}
	return d, nil
}

// maxSpan bounds what a decision can ask for.
const maxSpan = quantity.LongestSpan

// isName says whether a word can name a machine, a thread of one or a command.
func isName(word string) bool {
	for _, c := range word {
		switch {
		case 'a' <= c && c <= 'z', 'A' <= c && c <= 'Z', '0' <= c && c <= '9', c == '.', c == '_', c == '/', c == '-':
		default:
			return false
		}
	}
	return word != "" && len(word) <= 100
}

// Follow returns the schedule that makes the decisions of another one again. What is not decided is as the seed draws
// it; a decision about something that does not occur has no effect, so the list may be cut anywhere.
func Follow(decisions []Decision) *Schedule {
	f := follow{}
	for _, d := range decisions {
		f[decided{d.From, d.To, d.What, d.Nth}] = d.Takes
	}
	return newSchedule(f)
}

// follow is the policy of a list of decisions.
type follow map[decided]time.Duration

// decided is what a decision is about.
type decided struct {
	from, to, what string
	nth            int
}

func (p follow) depart(_ *Schedule, f *flight) time.Duration {
	if takes, ok := p[decided{f.address.from, f.address.to, f.address.what, f.nth}]; ok {
		return takes
	}
	return f.drawn
}

func (p follow) arrive(*Schedule, *flight) time.Duration { return 0 }

func (p follow) span(_ *Schedule, pause *pause) time.Duration {
	if takes, ok := p[decided{from: pause.thread.name, what: pause.what, nth: pause.nth}]; ok {
		return takes
	}
	return pause.drawn
}
