package faults

import (
	"time"

	"github.com/picklock-dev/picklock/faults/faultkind"
)

// draw chooses some fields of a fault.
func (d *drawing) draw(what faultkind.Draw, f *Fault) {
	switch what {
	case faultkind.AClient:
		f.Node = d.client()
	case faultkind.AServer:
		f.Node = d.server()
	case faultkind.AMachine:
		if f.Node = d.client(); d.oneOf(4) {
			f.Node = d.server()
		}
	case faultkind.AConnection:
		f.Link = Link{From: d.client(), To: d.server()}
	case faultkind.ALink:
		aLink(d, f)
	case faultkind.AnyDirection:
		anyDirection(d, f)
	case faultkind.AFailover:
		aFailover(d, f)
	case faultkind.ForASpan:
		f.For = d.span()
	case faultkind.ByASpan:
		f.By = d.span()
	case faultkind.ByASignedSpan:
		f.By = d.either(d.span())
	case faultkind.AUnit:
		f.By = d.wide(time.Duration(unit.least), time.Duration(unit.most))
	case faultkind.ADrift:
		f.Drift = int64(d.either(d.wide(1, time.Duration(-rate.least))))
	case faultkind.AnEarlyWrite:
		f.Count = d.stream.Between(1, 4)
	case faultkind.AnyManner:
		f.Silent = d.stream.Between(0, 1) == 1
	case faultkind.AnyIdentity:
		f.Anew = d.stream.Between(0, 1) == 1
	case faultkind.AnyEnding:
		f.Timeout = d.oneOf(2)
	case faultkind.AShare:
		f.Count = d.stream.Between(1, 50) * allPackets / 100
	case faultkind.EveryKey:
		f.Path = "*"
	}
}

// aLink is a connection or, in an ensemble, also the link between two servers.
func aLink(d *drawing, f *Fault) {
	if d.draw(faultkind.AConnection, f); d.Ensemble && d.oneOf(2) {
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
