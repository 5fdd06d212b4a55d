package impl

// KnownDefect is a defect or a warning that a lock's test accepts.
type KnownDefect struct {
	Name   string
	Seeds  int // how many of the suite's default seeds show it
	Reason string
}
