// Package history has what was observed of one run, in order: calls and returns of clients, facts seen at the servers,
// faults.
//
//	h, err := history.Decode(file)
//	for _, e := range h.Events {
//		fmt.Println(e.Time, e.Node, e.Type, e.F, e.Key)
//	}
//
// Package checker judges it.
//
// # What a recorder must do
//
//   - Give each incarnation of a client a process of its own, and let a process make one call at a time.
//   - Number the events in the order in which they happened. Index decides order, Time measures.
//   - Record a call whose outcome nobody knows as Info, or not at all: it stays open.
//   - State in Event.Count of the call of a nested release how many levels will be left. Without a count a release of
//     unknown outcome is taken to have given its level back, although the client may be about to repeat it.
//   - State the Wait of a try that waits: its refusal says nothing about the lock at one instant.
//   - Record facts of the server where there are any. They tell when a record had lapsed, without which a lock
//     that takes over dead records cannot be told from one that breaks in. Event.Node is the client whose request
//     caused the fact, Event.Owner the identity that it gave.
//   - Record as Served, where it can be told, what the server decided about a call, right after the fact that the
//     request caused. Of several decisions about one call the last counts: a try may have had its record undone.
//   - Record as the record of a lock on several servers what a majority of them agrees on. What one of them has may be
//     recorded as a fact about LOCK@SERVER: no property judges it.
//   - Record as a Request what is done to the queue of a fair lock, the ends of sessions included.
//   - Name in the Header which Lock protects the Resource if the two have different names and there are several locks.
//
// # Formats
//
// A file is JSONL: a header with the version of the format, then one event a line. An error names the line and the
// cause. Unknown keys and operations are listed in History.Ignored.
package history
