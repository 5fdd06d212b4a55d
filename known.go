package picklock

// Defect is a defect or a warning that a test accepts; see [Lock.Known]. A failing test prints the values to paste.
type Defect struct {
	// Name is that of a defect, such as "overlap/deleted/release", or of a warning, such as "busy-waiting".
	Name string
	// Seeds is how many of the suite's default seeds show it. The test fails if more than 2*Seeds+5 do, or if
	// Seeds is at least 10 and none does any more. The enumerated cases and some scenarios, such as extremes, are
	// not counted. Zero is for a defect that only other seeds show.
	Seeds int
	// Reason says why it is accepted, and must not be empty.
	Reason string
	// Signatures limits the entry to the bugs that were seen, so that another bug with the same name fails the test.
	// They are separated by semicolons, as in "Lock: SET; TryLock: SET". If it is empty, the name alone decides.
	Signatures string
	// Needs is the least that a run needs to show the defect: "no fault", "a fault" or "a severe fault". The test fails
	// if an enumerated case shows it with less. If it is empty, any run may show the defect. A warning has none.
	Needs string
}
