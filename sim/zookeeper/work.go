package zookeeper

// Logged reports whether a real server writes the request to its transaction log, as it does for a write that fails.
func (e Executed) Logged() bool {
	switch e.Op {
	case opDelete, opDeleteContainer, opSetData, opSetACL, opMulti, opCloseSession, opConnect, opExpire:
		return true
	default:
		return e.Op.creates()
	}
}

// Listed is the number of children in the reply. It is valid during the call of OnRequest.
func (e Executed) Listed() int {
	if e.reply == nil || e.Err != OK || e.Op != opGetChildren && e.Op != opGetChildren2 {
		return 0
	}
	return len(e.reply.Children)
}
