package faultkind

// Swarm is how a swarm draws the faults of one kind.
type Swarm struct {
	InAll bool   // "all" includes the kind
	Draws []Draw // in the order in which they take from their random stream
}

// inAll is for a kind that "all" includes. One more would change what users' scenarios mean; use byName.
func inAll(draws ...Draw) Swarm { return Swarm{true, draws} }

// byName is for a kind that a swarm draws only if its pool names it.
func byName(draws ...Draw) Swarm { return Swarm{false, draws} }

// Draw chooses some fields of a fault at random.
type Draw int

// The draws. faults/ranges.go has their ranges.
const (
	AClient Draw = iota
	AServer
	AMachine
	AConnection
	ALink
	AnyDirection
	AFailover
	ForASpan
	ByASpan
	ByASignedSpan
	AUnit
	ADrift
	AnEarlyWrite
	AnyManner
	AnyIdentity
	AnyEnding
	EveryKey
	AShare
)
