package lockcode

// The user's rewritten packages cannot import this one. They pass a pointer to one of these unnamed types to the hook
// for package variables, and so must spell it in the same way.
type (
	// ServedChannelUse precedes an operation on a process's copy of a channel, whose other end is a goroutine that was
	// started before the simulation. Operation is one of the constants below.
	ServedChannelUse = struct {
		Channel         any
		Name, Operation string
	}
	// CommentedVariable points to a variable that has the PerProcessDirective.
	CommentedVariable = struct{ Commented any }
)

// The operations of a ServedChannelUse.
const (
	Send          = "send"
	Await         = "await" // a receive that discards the value
	Receive       = "receive"
	SelectReceive = "select" // a case of a select that uses the value
)
