package anomaly

import "github.com/picklock-dev/picklock/checker/history"

// withDecodedEffect gives an event of a built-in lock the effect that it would have in the history of a black box. A
// sweep decodes such a lock's data, and so records its renewals and nodes in another form.
func withDecodedEffect(h *history.History, e *history.Event) *history.Event {
	if h.Header.Opaque || h.Header.Checks == nil {
		return e
	}
	var key history.KeyState
	switch {
	case e.F == history.Request && e.Command == "create": // each built-in lock on ZooKeeper has ephemeral nodes
		key = history.KeyState{Created: true, Ephemeral: true}
	case e.F == history.RecordSet && e.Record.Judged() && e.Previous != nil && e.Previous.Owner == e.Record.Owner:
		key = history.KeyState{Leased: true, Expires: e.Time + e.Record.Left()}
	default:
		return e
	}
	request := *e
	request.F, request.Effect = history.Request, &history.Effect{Keys: []history.KeyState{key}}
	return &request
}
