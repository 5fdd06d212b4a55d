// Package guest runs locks, jobs and leader loops written in other languages in the simulator.
//
// A guest is a process of the language's runtime that plays all client machines, run after run. A shim in it replaces
// sockets, clocks, threads and randomness. To the runner the guest is an ordinary picklock.Lock. Reading from a pipe
// is not a durable block, so simulated time stands still while the guest computes.
//
// # Protocol
//
// The host writes one event to the guest's descriptor 3. The guest runs the event's machine until nothing on it can
// proceed, and writes actions to descriptor 4, the last of which is idle. That is a step. Events and actions are lines
// of fields with single spaces between them. Times are microseconds; fields in <angle brackets> are hexadecimal.
// A stack has the form of lockcode.Format.
//
// An event is "MACHINE MONOTONIC WALL" and one of these:
//
//	boot 0 SEED NAME PID TRACED HOSTNAME IP MAC TIMESERVER
//	                              start a machine; TRACED 1 asks for output and source lines
//	end 0                         discard it
//	describe 0                    load the file and list its locks
//	preempt 0                     from now on, ask at each preemption point
//	tick 0                        its earliest timer is due
//	locate 0                      from now on, send from whenever its code starts a timer
//	timers LIMIT [new]            ask for its latest timer that is due by LIMIT. new leaves out its routines: timers
//	                              for no call, with the span of one that was running at its first call
//	census 0                      ask what it keeps running
//	isolate 0                     make all its files private, as newjob and newleader do
//	new CALL <LOCK> LEASE PERMITS SERVER,... <KEY>...
//	                              make a handle, which is then known by the number of this call
//	newjob CALL ...               like new, for a job; its methods are run, run:INDEX of a declared call, and invariant,
//	                              which returns busy if it fails
//	newleader CALL ...            like new, for a leader loop; its one method is lead
//	sources 0                     ask for the action source of each loaded file
//	observe 0                     send called if the job that is about to be made uses its member invariant
//	worked WORK ok|error          the work returns, or throws
//	accessed ACCESS <VALUE>       the store answers with the value that the key had
//	call CALL HANDLE METHOD WAIT LEASE PERMITS <KEY>...
//	                              lock, trylock, rlock, unlock, runlock, extend, islocked or isheld, with the request
//	                              of its hold; WAIT -1 is no limit. A query returns busy for false.
//	                              Through a shared handle, HANDLE ends in /THREAD, and each has a thread of its own
//	cancel CALL now|deadline      the caller gives up; a call that has read its WAIT ignores deadline
//	open CONN
//	data CONN <BYTES>
//	closed CONN eof|reset|refused|timeout
//
// The actions are:
//
//	lock 0 <NAME>                 answers describe, as do the next six
//	job 0 <NAME>
//	leader 0 <NAME>
//	declare 0 <NAME> <VALUE>      an option of the latest lock
//	attribute 0 <NAME> <VALUE>    the same, but it may also be the lock's own business. The value of invariant
//	                              is true if the member can be called as one
//	source 0 <PATH>               a file whose change makes it another lock
//	described 0                   the list is complete
//	unmatched 0 <NAME> <STACK>    answers sources: no import has used this replacement of a module
//	latest TIME                   answers timers
//	alive COUNT KIND              answers census, for each KIND that the language has: threads, tasks or timers
//	from 0 <ADVICE> <STACK>       who makes the next dial, and how to do without it if that is refused
//	dial CONN <HOST> PORT         localhost is the first server, if the port is one of that
//	write CONN CALL <BYTES> <STACK>
//	keepalive CONN SPAN           how long a half-open connection lasts; 0 is for ever
//	close CONN
//	broken CONN                   a write has failed, since the connection had ended; only if TRACED
//	point LINE <FILE>             a thread is at a preemption point; the host answers at once, within the step,
//	                              with a line that has the span for which the thread sleeps
//	parameter UNIT <NAME>         the host answers likewise, with the parameter as a number, or "-" if it is not
//	                              given. A duration is a multiple of the span UNIT
//	backoff SPAN                  the client library sleeps for this long before it retries
//	busy SPAN                     its only thread has polled the clock for this long; the rest of the step comes after
//	                              that, and so do further events
//	blocked SPAN <STACK>          a call has kept its event loop from running for this long
//	starving 0 <STACK>            code begins to block an event loop that has other tasks or timers; only if TRACED
//	resumed 0                     that has ended; the end of busy implies it
//	return CALL ok|busy|cancelled|error <TEXT>
//	                              after new, TEXT lists the handle's methods, "lost" if it reports losses,
//	                              and NAME=true for its properties that are true
//	raised CALL <TEXT> <STACK>    the exception with which a constructor, job or loop is about to return, followed by
//	                              "; caused by ..." for each cause. CALL 0 is a background task that has died of it
//	misused 0 <TEXT> <STACK>      a call is about to return with a programming error that a client library has raised
//	until CALL SPAN               the hold of this call ends SPAN from now
//	token CALL NUMBER
//	lost CALL
//	work WORK CALL <STACK>        the application enters the stand-in for its work
//	effect WORK CALL <STACK>      the same for a single write, which is short and never fails
//	item WORK CALL <STACK>        the same for one item of a draft's work
//	stubbed 0                     a draft replaces parts of the application by stubs
//	looped 0                      the work is in a loop, and is sent as an effect after the first item
//	ignored 0                     the work was given a signal to stop, and the job does not declare stops
//	leave WORK                    it ends that early
//	access ACCESS CALL GET|PUT|SWAP <KEY> <VALUE> <EXPECTED> <STACK>
//	                              it uses the store; the VALUE of a GET is empty, or the span by which it lags
//	value 0 <TYPE>                the invariant has returned something other than a boolean
//	called 0                      answers observe
//	file 0 root <DIRECTORY>       where the machine has its private copies, each under its absolute path
//	file 0 removed|database <PATH>
//	                              it hides that real file from now on, or opens it as a database
//	read 0 KIND <PATH>            the invariant uses a file; KIND is a declared.ReadKind
//	duty 0 <STACK>
//	lockkey 0 <PATTERN>           the constructor declares a lock key
//	drafted 0 <JSON>              the Draft of an adapter is complete
//	log 0 <TEXT>
//	abort 0 KIND <TEXT> <STACK>   the lock's code has failed; KIND is one of package lockcode.
//	                              For a job or a leader loop, exit only ends the process
//	unloaded 0 <TEXT> <STACK>     precedes an abort or a refusal whose error arose while code was being loaded
//	refuse 0 <TEXT> <STACK>       the file cannot be tested as it is
//	idle TIME                     its earliest timer, or -1
//
// When its standard input ends, a guest writes the stack of the code that is running to standard error and exits. That
// explains a hang, and ends the guest if the host is killed.
package guest
