package zookeeper

import (
	"slices"
	"strconv"
)

// The methods of Executed in this file are valid during the call of OnRequest.

// Words names the request as a trace does.
func (e Executed) Words() []string {
	if e.request == nil {
		return []string{e.Op.String(), e.Path}
	}
	return e.request.words()
}

// Failure is Err, or the error of the operation at which a multi has failed.
func (e Executed) Failure() Code {
	if i := e.failedAt(); i >= 0 {
		return e.reply.Results[i].Err
	}
	return e.Err
}

func (e Executed) failedAt() int {
	if e.Op != opMulti || e.Err != OK || e.reply == nil {
		return -1
	}
	return slices.IndexFunc(e.reply.Results, func(result reply) bool { return result.Err != OK })
}

// Nested lists the operations of a multi. Of one that has failed it lists only the failed operation, since the others
// have no effect.
func (e Executed) Nested() (nested []Executed) {
	if e.Op != opMulti && e.Op != opMultiRead || e.Err != OK || e.reply == nil {
		return nil
	}
	failed := e.failedAt()
	for i := range min(len(e.reply.Results), len(e.request.Ops)) {
		if failed >= 0 && i != failed {
			continue
		}
		r, p := &e.request.Ops[i], &e.reply.Results[i]
		op := Executed{Conn: e.Conn, Session: e.Session, Op: r.Op, Path: r.Path, Err: p.Err, request: r, reply: p}
		if r.Op.creates() && p.Err == OK {
			op.Created = p.Path
		}
		nested = append(nested, op)
	}
	return nested
}

// Items are the path that was created, the nodes that were listed or counted, or the data that was read.
func (e Executed) Items() (items []string) {
	switch p := e.reply; {
	case p == nil || e.Failure() != OK:
	case e.Created != "":
		return []string{e.Created}
	case e.Op == opGetChildren, e.Op == opGetChildren2, e.Op == opGetEphemerals:
		return p.Children
	case e.Op == opGetData:
		return []string{string(p.Data)}
	case e.Op == opGetAllChildrenNumber:
		return []string{strconv.Itoa(int(p.Number))}
	}
	for _, op := range e.Nested() {
		items = append(items, op.Items()...)
	}
	return items
}

// Watches reports whether the request has set a watch on its Path.
func (e Executed) Watches() bool {
	return e.request != nil && (e.request.Watch || e.Op == opAddWatch) &&
		(e.Err == OK || e.Err == noNode && e.Op == opExists)
}

// DecodeEvent reads a segment to a client if it is a watch event. Conn is not set.
func DecodeEvent(segment []byte) (e Event, ok bool) {
	d := decoder{rest: segment}
	_, xid, _, _ := d.int32(), d.int32(), d.int64(), d.int32()
	if xid != eventXid {
		return e, false
	}
	e.Type, _, e.Path = EventType(d.int32()), d.int32(), d.string()
	return e, !d.failed
}
