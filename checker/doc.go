// Package checker judges histories of distributed locks.
//
// A history may come from the simulator or from anywhere else; this package knows neither locks nor worlds. Package
// history says what one is, and what a recorder must do.
//
// Check puts a list of properties to a history and gives one Verdict for each:
//
//	verdicts := checker.Check(&history, checker.Options{
//		Guarantees:      checker.Guarantees{Reentrant: true},
//		LivenessBound: 15 * time.Second,
//	})
//	for _, v := range verdicts {
//		fmt.Println(v)
//	}
//
// A verdict is Holds, Violated or Unknown. Unknown is never a pass: it is the answer wherever the history does not put
// the property to the test (one client alone cannot break mutual exclusion), lacks what it takes to judge, or is too
// hard to decide. A property that the lock does not guarantee is marked as Skipped and not judged. A Violation names
// the events that show it and says in one sentence what went wrong.
//
// properties.go lists the properties. Each is a function in one of five families under checker/property, and a family
// may import those before it: exclusion (who holds at once), answers (the results of calls), writes (what calls do to
// records and to the resource), liveness (waits, errors and leftovers) and jobs (jobs and leader loops).
//
// # Claims
//
// Most properties rest on the claims of package timeline: the times during which a client may rightly believe that it
// holds the lock.
//
// # Order
//
// A lock that guarantees it (Guarantees.Fair) must let its clients in in the order in which they asked. To ask is not
// to call: requests of two callers may cross on their way. What counts is the doorway, the Request by which an acquire
// made its node in the queue of the lock. Of an acquire that made several, the last counts where it was overtaken and
// the first where it overtook, so that nobody is accused because of what is not known. Whoever lost its place, with its
// session or by a deletion, is not overtaken from then on. Without doorways on record the order is unknown.
//
// # Linearizability
//
// Porcupine decides whether the answers of a lock fit one lock object that handled the calls one at a time, and whether
// claims conflict. picklock's own checks cross-check it and decide beyond its limits; Verdict.By names both.
// Holds also end where the history says that they did. A
// release that repeats one of unknown outcome and is told that all is well may find the lock held or not.
//
// # Limits
//
// The properties of a lock take O(n log n) time. Those of a job compare its calls with each other, which can take
// quadratic time. Linearizability needs a search, which is exact and is as fast while few operations have an unknown
// outcome. Where too many orders are possible it says Unknown. All limits count steps and not time, so that a verdict
// is a function of the history.
//
// A refusal that the server's record explains is not put to the lock object, which knows no records. The server may
// end a hold at any time after its own client took it as over, so an early grant after that is not noticed here.
package checker
