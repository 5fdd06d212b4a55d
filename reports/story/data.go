package story

import (
	"cmp"
	"slices"
	"sort"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/explain/ledger"
)

// dataLog is the evidence of a run as a counterexample shows it.
type dataLog struct {
	*cause.Data

	t         *teller
	sent      map[string][]*ledger.Entry // the requests of each machine, by when they were sent
	decisive  map[int]bool               // the entries that the cause or the final state refers to, by their number
	exclusive bool                       // the lock is a plain mutex
	words     abbreviations
}

func newDataLog(t *teller, log *evidence.Log) *dataLog {
	d := &dataLog{
		Data: cause.Join(t.c.Timeline, t.c.Key, log), t: t, sent: map[string][]*ledger.Entry{}, decisive: map[int]bool{},
		words: abbreviations{}, exclusive: t.c.IsMutex(),
	}
	for _, e := range d.Entries {
		if e.IsRequest() {
			d.sent[e.Client] = append(d.sent[e.Client], e)
		}
	}
	for _, sent := range d.sent { // order-free: each is sorted by itself
		slices.SortFunc(sent, func(a, b *ledger.Entry) int { return cmp.Compare(a.Sent, b.Sent) })
	}
	return d
}

// log is nil without evidence.
func (t *teller) log() *evidence.Log {
	if t.data == nil {
		return nil
	}
	return t.data.Log
}

func (d *dataLog) who(e *ledger.Entry) string {
	if e.Process != none {
		return d.t.c.Name(e.Process)
	}
	return cmp.Or(e.Client, e.Server)
}

// lockMethod names the call that sent a request; "background" if that had returned by then, "" if it is unknown.
func (d *dataLog) lockMethod(e *ledger.Entry) string {
	if e.Op == none {
		return ""
	} else if d.Late(e) {
		return background
	}
	return d.t.method(d.Invocation(e.Op))
}

const background = "background"

// sentDuring reports whether the machine of a call that has returned sent a request meanwhile, but for later calls.
func (d *dataLog) sentDuring(id int) bool {
	sent := d.sent[d.Invocation(id).Node]
	first := sort.Search(len(sent), func(i int) bool { return sent[i].Sent >= d.Invocation(id).Time })
	for _, e := range sent[first:] {
		if e.Sent > d.Result(id).Time {
			break
		}
		if e.Call < d.Result(id).Index {
			return true
		}
	}
	return false
}

// focus makes sure that the steps show what the cause and the final state refer to.
func (d *dataLog) focus(c cause.Cause) {
	t, entries := d.t, c.Entries()
	if state := d.State(cause.StateTime(t.violation)); len(entries) == 0 {
		for _, v := range state[:min(len(state), 3)] {
			entries = append(entries, v.By)
			if t.waiting {
				entries = append(entries, v.Created.By)
			}
		}
	}
	for _, e := range entries {
		d.decisive[e.Number], t.since = true, min(t.since, e.Time)
		if e.Op != none {
			t.anchor(t.calls[e.Op].begin)
		}
	}
	for _, e := range c.Events() {
		at, _ := t.c.Position(e.Index)
		if t.named = append(t.named, at); !e.ByClient() {
			continue
		}
		if t.c.CallAt[at] != none {
			at = t.calls[t.c.CallAt[at]].begin
		}
		t.anchor(at)
	}
}

// anchor makes the call that begins at a position part of the story.
func (t *teller) anchor(begin int) {
	process := t.c.Events[begin].Process
	t.anchors = append(t.anchors, begin)
	for _, s := range t.spans[process] { // a release is explained by its hold
		if s.from <= begin && begin <= s.to && t.inRelease(begin) {
			t.follow(process, s.from)
		}
	}
	t.follow(process, begin)
}
