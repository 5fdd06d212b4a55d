package faults

import "time"

// ranges is how a swarm draws the faults of one kind.
type ranges struct {
	inAll bool   // "all" includes the kind
	draws []draw // they share a random stream, so their order is part of every released seed
}

// draw settles some fields of a fault.
type draw func(d *drawing, f *Fault)

// inAll is for the kinds of the first release. One more would change the faults of released seeds; use byName.
func inAll(draws ...draw) ranges { return ranges{true, draws} }

// byName is for a kind that a swarm draws only if its pool names it.
func byName(draws ...draw) ranges { return ranges{false, draws} }

func aClient(d *drawing, f *Fault) { f.Node = d.client() }

func aServer(d *drawing, f *Fault) { f.Node = d.server() }

func aMachine(d *drawing, f *Fault) {
	if f.Node = d.client(); d.oneOf(4) {
		f.Node = d.server()
	}
}

func aConnection(d *drawing, f *Fault) { f.Link = Link{From: d.client(), To: d.server()} }

// aLink is a connection or, in an ensemble, also the link between two servers.
func aLink(d *drawing, f *Fault) {
	if aConnection(d, f); d.Ensemble && d.oneOf(2) {
		n := int64(len(d.Servers))
		first := d.stream.Between(0, n-1)
		second := (first + d.stream.Between(1, n-1)) % n
		f.Link.From, f.Link.To = NodeRef(d.Servers[first]), NodeRef(d.Servers[second])
	}
}

func anyDirection(d *drawing, f *Fault) {
	switch d.stream.Between(1, 3) {
	case 1:
		f.Link.From, f.Link.To = f.Link.To, f.Link.From
	case 2:
		f.Link.Both = true
	}
}

func aFailover(d *drawing, f *Fault) {
	if d.Ensemble { // it loses nothing, and has one leader at a time
		f.Node = NodeRef(d.Servers[0])
		return
	}
	f.Node = d.server()
	if f.Kept = d.oneOf(4); d.oneOf(4) {
		f.For = d.span()
	}
}

func forASpan(d *drawing, f *Fault) { f.For = d.span() }

func byASpan(d *drawing, f *Fault) { f.By = d.span() }

func byASignedSpan(d *drawing, f *Fault) { f.By = d.either(d.span()) }

func aUnit(d *drawing, f *Fault) { f.By = d.wide(time.Duration(unit.least), time.Duration(unit.most)) }

func aDrift(d *drawing, f *Fault) { f.Drift = int64(d.either(d.wide(1, time.Duration(-rate.least)))) }

func anEarlyWrite(d *drawing, f *Fault) { f.Count = d.stream.Between(1, 4) }

func anyManner(d *drawing, f *Fault) { f.Silent = d.stream.Between(0, 1) == 1 }

func anyIdentity(d *drawing, f *Fault) { f.Anew = d.stream.Between(0, 1) == 1 }

func anyEnding(d *drawing, f *Fault) { f.Timeout = d.oneOf(2) }

func everyKey(_ *drawing, f *Fault) { f.Path = "*" }
