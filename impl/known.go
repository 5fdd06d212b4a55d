package impl

// KnownDefect is a defect or a warning that a lock's test accepts.
type KnownDefect struct {
	Name   string
	Seeds  int // how many of the suite's default seeds show it
	Reason string
	// Signatures limits the entry to these signatures, separated by semicolons; "" = any.
	Signatures string `json:",omitempty"`
	// Needs is the least that a run needs to show it: "no fault", "a fault" or "a severe fault". "" = no limit.
	Needs string `json:",omitempty"`
}
