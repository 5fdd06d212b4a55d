package story

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/checker/mechanism"
	"github.com/picklock-dev/picklock/internal/evidence"
	"github.com/picklock-dev/picklock/internal/quantity"
	"github.com/picklock-dev/picklock/reports/chronicle"
)

// stuckCause explains a wait for a lock that nobody holds: by a key that is in the way, or by a waiter that does not
// try again.
func (d *dataLog) stuckCause() cause {
	at := d.t.stateTime()
	if slices.ContainsFunc(d.t.c.Holds, func(h checker.Claim) bool { return h.Start <= at && at < h.End }) {
		return cause{}
	}
	var obstacles []*version
	for _, v := range d.state(at) {
		if d.obstructs(v) {
			obstacles = append(obstacles, v)
		}
	}
	if len(obstacles) == 0 {
		return d.asleep()
	}
	obstacles = d.lockKeys(obstacles)
	// In a queue of nodes the oldest is in everybody's way. Of several Redis keys nobody knows which one is.
	first := obstacles[0]
	if first.store != "" && slices.ContainsFunc(obstacles, func(v *version) bool { return v.key != first.key }) ||
		2*len(obstacles) < d.Servers {
		return cause{}
	}
	if !d.exclusive && first.writer != first.created.by {
		return cause{} // the last writer of a shared key need not be the one that leaked it
	}
	c := d.leaked(first)
	if first.store != "" && len(obstacles) > 1 {
		c.text += "; the key also stayed on " + quantity.Plural(len(obstacles)-1, "other server")
		for _, v := range obstacles {
			c.entries = append(c.entries, v.writer)
		}
	}
	return c
}

// waits reports whether a request is that of an acquire which did not succeed before the middle of the violation.
func (d *dataLog) waits(e *entry) bool {
	if e.call == none || !slices.Contains(d.t.violation.Processes, e.process) || d.method(e) == background ||
		!chronicle.Acquires(d.invocation(e.call)) {
		return false
	}
	r := d.result(e.call)
	return r == nil || r.Time > d.t.stateTime() || r.Type != history.OK && r.Time >= d.t.violation.From
}

// obstructs reports whether a value outlasted most of the wait, and a waiter ran into it.
func (d *dataLog) obstructs(v *version) bool {
	from, to := d.t.violation.From, d.t.violation.To
	gone := to
	for next := v; next != nil; next = next.next {
		if next.writer != v.writer {
			gone = min(gone, next.by.Time)
			break
		}
	}
	if 2*(gone-max(v.writer.Time, from)) < to-from {
		return false
	}
	r := d.result(v.writer.call)
	inLine := d.waits(v.writer) && (r == nil || r.Time > d.t.stateTime())
	return slices.ContainsFunc(d.entries[v.writer.number+1:], func(e *entry) bool {
		if e.Kind != evidence.Executed || e.Time > gone || !d.waits(e) || !e.mentions(v.key) {
			return false
		}
		// What a waiter has written is its place in line, unless it has forgotten that and tried to write it again.
		return (v.store == "" || v.store == e.Server) && (!inLine || e.call == v.writer.call && d.wroteAgain(v))
	})
}

// wroteAgain reports whether the call that created a node, or the lock's key, repeated that request.
func (d *dataLog) wroteAgain(v *version) bool {
	return (v.store == "" || v.key == d.t.c.Key) && slices.ContainsFunc(d.entries, func(e *entry) bool {
		return e != v.writer && e.call == v.writer.call && e.Server == v.writer.Server && e.Sent > v.writer.Sent &&
			verb(e.Args) == verb(v.writer.Args)
	})
}

func (d *dataLog) leaked(v *version) cause {
	until := "until the end of the run"
	end := v.end()
	if end != nil {
		until = "until " + quantity.Seconds(end.by.Time)
	}
	text := fmt.Sprintf("%s (%s) stayed %s although no client held the lock", d.place(v.slot),
		lifetime(v, d.t.stateTime()), until)
	if !v.writer.isRequest() {
		return d.blame(v.writer, text+"; no client had written it")
	}
	c := d.blame(v.writer, fmt.Sprintf("%s; %s wrote it at %s", text, d.sender(v.writer), quantity.Seconds(v.writer.Time)),
		mechanism.LeftLocked)
	d.addFate(&c, v.writer)
	if v.by != v.writer && v.by.isRequest() && (v.by.call != v.writer.call || d.method(v.by) == background) {
		c.text += fmt.Sprintf("; %s set its TTL again at %s", d.sender(v.by), quantity.Seconds(v.by.Time))
		c.source, c.entries = d.source(v.by), append(c.entries, v.by)
	}
	return c
}

// addFate says what became of the call that wrote a leaked key, and of its hold.
func (d *dataLog) addFate(c *cause, writer *entry) {
	if writer.call == none || d.method(writer) == background || !chronicle.Acquires(d.invocation(writer.call)) {
		return
	}
	r := d.result(writer.call)
	if r != nil && r.Type != history.OK {
		c.text += ", and that call failed"
		return
	}
	release := none // the last one before the middle of the wait
	for id := writer.call + 1; id < len(d.t.calls) && d.invocation(id).Time < d.t.stateTime(); id++ {
		if e := d.invocation(id); e.Process == writer.process && e.F == history.Release {
			release = id
		}
	}
	switch {
	case d.result(release) != nil:
		c.text += fmt.Sprintf(", and the %s at %s did not delete it", d.t.method(d.invocation(release)),
			quantity.Seconds(d.invocation(release).Time))
		for _, e := range slices.Backward(d.entries) {
			if e.call == release && d.method(e) != background {
				c.source, c.entries = d.source(e), append(c.entries, e)
				break
			}
		}
	case d.t.crashed(writer.process):
		c.text += ", and " + d.who(writer) + " crashed"
	}
}

// asleep finds a waiter that stayed silent after the key that had kept it out was gone.
func (d *dataLog) asleep() cause {
	v, at := d.t.violation, d.t.stateTime()
	for _, process := range v.Processes {
		var last *entry
		var freed *version
		woke := v.To
		for _, e := range d.entries {
			if !d.from(e, process) {
				continue
			}
			if e.Sent > at {
				woke = min(woke, e.Sent)
				continue
			}
			if last = e; d.waits(e) {
				freed = cmp.Or(d.freed(e), freed)
			}
		}
		if freed == nil || !d.waits(last) || 2*(woke-max(last.Sent, freed.by.Time, v.From)) < v.To-v.From {
			continue
		}
		if r := d.result(last.call); r != nil && r.Time <= freed.by.Time {
			continue // it had left by then
		}
		if len(d.silentLosses(last.Client, last.Sent, last.Time)) > 0 {
			return d.blame(last, fmt.Sprintf("%s got no reply to its request, and sent no other %s", d.sender(last),
				quantity.Span(last.Sent, woke)))
		}
		if lost, found := d.lostHandshake(last, at); found {
			return d.blame(last, fmt.Sprintf("%s got no reply while it reconnected at %s, and sent no request until %s",
				d.sender(last), quantity.Seconds(lost), quantity.Seconds(woke)))
		}
		c := d.blame(last, fmt.Sprintf("%s was gone at %s, but %s sent no further request %s", d.place(freed.slot),
			quantity.Seconds(freed.by.Time), d.sender(last), quantity.Span(last.Sent, woke)), mechanism.NotWoken)
		c.entries = append(c.entries, freed.by, freed.previous.writer)
		return c
	}
	return cause{}
}

// silentLosses are the times at which a machine's request or its reply was lost without a reset, so that only a timeout
// ends the wait.
func (d *dataLog) silentLosses(client string, from, to time.Duration) (times []time.Duration) {
	for _, event := range d.t.c.Events {
		if f := event.Fault; f != nil && f.Silent && f.From == client && from <= event.Time && event.Time <= to &&
			(f.Kind == history.FaultLoseRequest || f.Kind == history.FaultLoseReply) {
			times = append(times, event.Time)
		}
	}
	return times
}

// lostHandshake finds a silent loss after a waiter's last request that hit no entry. Handshakes are no entries.
func (d *dataLog) lostHandshake(last *entry, until time.Duration) (time.Duration, bool) {
	for _, lost := range d.silentLosses(last.Client, last.Time, until) {
		hit := func(e *entry) bool {
			return e.isRequest() && e.Client == last.Client && e.Sent <= lost && lost <= e.Time
		}
		if !slices.ContainsFunc(d.entries, hit) {
			return lost, true
		}
	}
	return 0, false
}

// freed is the removal of another client's key that a request refers to, if that is absent during the violation.
func (d *dataLog) freed(e *entry) *version {
	for _, c := range e.commands() {
		for _, key := range c.Args {
			for _, store := range []string{e.Server, ""} {
				v := d.at(slot{store, key}, d.t.stateTime())
				if v != nil && !v.exists() && v.previous.exists() && v.previous.writer.call != e.call &&
					(store == "" || d.at(v.slot, e.Time).exists()) {
					return v
				}
			}
		}
	}
	return nil
}
