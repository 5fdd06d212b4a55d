// Package timeline derives the facts of a history once: its clients, their calls and claims, the records of each lock,
// and the faults that reached each machine. It knows no property, and its readers must not change it.
//
// Facts refer to each other by index. A position is an index into Events, a client one into Clients, and an operation
// one into Operations. A missing index is None.
//
// # Claims
//
// Most properties rest on claims: the times during which a client may rightly believe that it holds the lock. A claim
// lasts from the return of the outermost successful acquire to the first of: the call of the outermost release, the
// deadline that the lock stated (Event.Deadline, moved by nested acquires and by Renew), the report of its loss, a
// crash. Mutual exclusion asks whether claims overlap in simulated time. Linearizability asks something else, whether
// the answers fit one lock object; a lease lock that hands the lock on in time can pass the one and fail the other.
//
// The times that the Excuses name are cut out of a claim: Lock.Holds has the whole holds, and Lock.Claims what remains.
// Readers, permits and keys decide which claims conflict.
package timeline
