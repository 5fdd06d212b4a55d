package zookeeper

// reply answers a request. Which fields matter depends on Op; only Err does when it is not OK.
type reply struct {
	Op   Op
	Xid  int32
	Zxid int64 // the last transaction that the server knows, which is the request's own if it took one
	Err  Code

	Path     string
	Data     []byte
	Stat     Stat
	Children []string
	ACL      []grant
	Number   int32
	Results  []reply // of a multi
	// Silent means that there is no reply, and Close that the server closes the connection after it.
	Silent, Close bool

	ids       []identity
	emptyList bool // a failed multiRead still carries an empty result list
}

// pingXid is the number of the reply to every ping, and eventXid that of events, whatever a client numbers.
const (
	eventXid int32 = -1
	pingXid  int32 = -2
)

// appendReply writes the frame of a reply.
func appendReply(b []byte, p *reply) []byte {
	b, start := beginFrame(b)
	xid := p.Xid
	if p.Op == opPing {
		xid = pingXid
	}
	b = appendInt32(b, xid)
	b = appendInt64(b, p.Zxid)
	b = appendInt32(b, int32(p.Err))
	switch {
	case p.emptyList:
		b = p.appendResults(b)
	case p.Err == OK:
		b = p.appendBody(b)
	}
	return endFrame(b, start)
}

func (p *reply) appendBody(b []byte) []byte {
	switch p.Op {
	case opCreate, opSync:
		return appendString(b, p.Path)
	case opCreate2, opCreateContainer, opCreateTTL:
		return appendStat(appendString(b, p.Path), &p.Stat)
	case opExists, opSetData, opSetACL:
		return appendStat(b, &p.Stat)
	case opGetData:
		return appendStat(appendBuffer(b, p.Data), &p.Stat)
	case opGetChildren, opGetEphemerals:
		return appendStrings(b, p.Children)
	case opGetChildren2:
		return appendStat(appendStrings(b, p.Children), &p.Stat)
	case opGetACL:
		return appendStat(appendACL(b, p.ACL), &p.Stat)
	case opGetAllChildrenNumber:
		return appendInt32(b, p.Number)
	case opAddWatch:
		return appendInt32(b, 0)
	case opMulti, opMultiRead:
		return p.appendResults(b)
	case opWhoAmI:
		return p.appendIDs(b)
	}
	return b
}

// appendResults writes the list of a multi's results, each with a header of its own.
func (p *reply) appendResults(b []byte) []byte {
	for i := range p.Results {
		result := &p.Results[i]
		b = appendMultiHeader(b, result.Op, false, result.Err)
		if result.Op == opError {
			b = appendInt32(b, int32(result.Err))
		} else {
			b = result.appendBody(b)
		}
	}
	return appendMultiHeader(b, opError, true, -1)
}

func appendMultiHeader(b []byte, op Op, done bool, err Code) []byte {
	return appendInt32(appendBool(appendInt32(b, int32(op)), done), int32(err))
}

// appendIDs encodes the reply to whoAmI.
func (p *reply) appendIDs(b []byte) []byte {
	b = appendInt32(b, int32(len(p.ids)))
	for _, id := range p.ids {
		b = appendString(appendString(b, id.Scheme), userOf(id))
	}
	return b
}

// appendEvent writes the frame of an event.
func appendEvent(b []byte, e Event) []byte {
	const connected = 3 // the state of the client's session
	b, start := beginFrame(b)
	b = appendInt32(b, eventXid)
	b = appendInt64(b, -1)
	b = appendInt32(b, int32(OK))
	b = appendInt32(b, int32(e.Type))
	b = appendInt32(b, connected)
	b = appendString(b, e.Path)
	return endFrame(b, start)
}

// appendConnectReply writes the frame that answers a connectRequest.
func appendConnectReply(b []byte, p *connectReply, modern bool) []byte {
	b, start := beginFrame(b)
	b = appendInt32(b, 0) // the version of the protocol
	b = appendInt32(b, int32(p.Timeout))
	b = appendInt64(b, p.Session)
	b = appendBuffer(b, p.Password[:])
	if modern {
		b = appendBool(b, false) // this server is not read-only
	}
	return endFrame(b, start)
}
