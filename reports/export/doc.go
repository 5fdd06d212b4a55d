// Package export writes a run for other tools' viewers. Equal runs give equal bytes.
//
// # Perfetto
//
// [WritePerfetto] writes the Trace Event Format, one event per line in time order. A process (pid) is a machine;
// process 1 holds what belongs to no machine. A thread (tid) is a client or a category of events. Times are simulated
// microseconds with nanosecond precision.
//
//	cat        ph    meaning
//	call       X     a client's call; args.outcome is as in the history, or "open" without a return
//	client     i     a hold was lost or extended, or the client crashed
//	hold       b, e  a client held the lock
//	overlap    b, e  it did so while another one did
//	lease      b, e  the lock key named an owner and had not expired
//	lease-over b, e  the key had expired and still existed
//	message    X     a message was sent, received or lost; widened to be visible
//	message    s, f  the flow from its sender to its receiver
//	record     i     the lock key was set or removed
//	decision   i     the server's decision about a call
//	request    i     a request that the server executed
//	write      i     a write to the protected resource
//	timer      i     a timer fired
//	machine    i     a pause, resumption, crash, restart or clock change
//	note       i     a note in the trace
//	fault      i     a fault was injected
//	fault      b, e  the duration of a fault, on each affected machine
//	lease      i     a server expires leases early
//	phase      i     the end of faults or of the workload
//	check      i     an allowance to the liveness bound, or a result of the recovery check
//	violation  b, e  a violation
//	count      C     the numbers of holders and waiters
//	clock      C     a wall clock's offset from simulated time, in nanoseconds
//
// # ShiViz
//
// [WriteShiViz] writes the expression that ShiViz parses lines with, then one line per event with its vector clock.
package export
