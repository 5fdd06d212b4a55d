package sim

import "time"

// Processor gives a Service a capacity. The machine handles one message at a time, in order of arrival, and what it
// sends meanwhile leaves when that service ends. The Service states the cost through Spend and Flush while it handles
// the message. The zero value is ready for NodeConfig; each machine needs its own.
type Processor struct {
	world   *World
	waiting []event
	serving bool
	waking  bool
	free    time.Duration // when the work begun so far ends
	busy    []Range

	unsent []*Message
	flush  time.Duration // owed for the message that is being handled
	log    Range         // the latest flush, which may not have begun
}

// Spend keeps the machine busy for d more. Before time 0 work takes no time.
func (p *Processor) Spend(d time.Duration) {
	now := p.world.Now()
	if d <= 0 || now < 0 {
		return
	}
	if len(p.busy) == 0 || p.free < now {
		p.free, p.busy = now, append(p.busy, Range{Min: now})
	}
	p.free += d
	p.busy[len(p.busy)-1].Max = p.free
}

// Flush holds back what the machine sends, for this message and the next ones, until it has flushed its log, which
// takes d. The machine works on meanwhile, and the messages that it handles during one flush share the next.
func (p *Processor) Flush(d time.Duration) {
	if p.serving && p.world.Now() >= 0 {
		p.flush = max(p.flush, d)
	}
}

// Busy lists the periods in which the machine worked, in order.
func (p *Processor) Busy() []Range { return p.busy }

// Processor is that of NodeConfig; nil if the machine takes no time.
func (n *Node) Processor() *Processor { return n.processor }

func (p *Processor) enqueue(e event) {
	if p.waiting = append(p.waiting, e); !p.waking {
		p.work()
	}
}

// work handles messages until the machine is busy or has nothing to do.
func (p *Processor) work() {
	w := p.world
	p.waking = false
	for len(p.busy) == 0 || p.free <= w.Now() {
		if len(p.waiting) == 0 {
			return
		}
		e := p.waiting[0]
		p.waiting, p.serving = p.waiting[1:], true
		w.deliver(e)
		p.serving = false
		p.release()
	}
	if p.waking = len(p.waiting) > 0; p.waking {
		w.At(p.free, p.work)
	}
}

// keeps takes a message that must not leave yet.
func (p *Processor) keeps(m *Message) bool {
	if p == nil || !p.serving {
		return false
	}
	p.unsent = append(p.unsent, m)
	return true
}

// release lets the kept messages leave when the work begun so far is done and flushed.
func (p *Processor) release() {
	now := p.world.Now()
	done := max(p.free, now)
	if p.flush > 0 && (p.log.Min < done || p.log.Max == 0) {
		p.log.Min = max(done, p.log.Max)
		p.log.Max = p.log.Min + p.flush
	}
	for _, m := range p.unsent {
		if now >= 0 {
			m.Delay(max(done, p.log.Max) - now)
		}
		p.world.travel(m.from.link, m)
	}
	p.unsent, p.flush = p.unsent[:0], 0
}
