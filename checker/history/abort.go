package history

// Abort is the F of the last event of a run that the lock's own code ended (ProcessFault). Command is "panic", "exit",
// "assertion", "spin-loop" or "local-deadlock", Node is the machine, Error the message and Value the stack.
const Abort = "abort"

// AbortKind is the Command of an Abort in the words of the code's language.
func (h *Header) AbortKind(abort *Event) string {
	if h.Guest && abort.Command == "panic" {
		return "exception"
	}
	return abort.Command
}
