// Package runner puts a lock to work on simulated machines, lets things go wrong, and judges what was recorded.
//
//	s, err := scenarios.Load("dead-record")
//	outcome, err := runner.Run(t, runner.Setup{Scenario: s, Implementation: "redis/getset", Seed: 2})
//	for _, verdict := range outcome.Verdicts {
//		fmt.Println(verdict)
//	}
//
// A run is a pure function of its Setup: the Outcome has a hash over everything that happened, and equal setups give
// equal hashes, over both transports as long as no connection has to be opened anew.
//
// [Run] is one of four operations. [Record] gives the history without checking it, [Survey] lists the steps of a
// program, and [Explore] makes one run of an exhaustive search. An operation may execute its case several times:
// driver.go says when and why.
//
// A run has two phases. Until Scenario.Heal its faults strike; then everything heals, and liveness is judged. The world
// is built of the servers that keep the lock, a time server, a store (the resource that the lock protects) and the
// clients.
package runner
