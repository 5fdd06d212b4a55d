// Package picklock tests distributed locks, and the code that uses them. A Go test calls one of three functions:
//
//   - [Test] checks a [Lock].
//   - [TestJob] checks a [Job], an application's function that does some work under a lock.
//   - [TestLeader] checks a [Leader], a loop that elects a leader.
//
// Each runs the code and its real Redis or ZooKeeper client on simulated machines that crash, pause and have skewed
// clocks. It checks every history, and fails the test with a shrunk counterexample:
//
//	func TestLock(t *testing.T) {
//		picklock.Test(t, picklock.Lock{
//			Lease: time.Second,
//			New: func(m *picklock.Machine) (picklock.Mutex, error) {
//				l := mylock.New(m.Redis(), m.Key(), m.Lease())
//				return picklock.Mutex{Lock: l.Lock, Unlock: l.Unlock}, nil
//			},
//		})
//	}
//
// The code gets its clients from the [Machine] on which it runs. In a job or a loop, [Machine.Work] or [Machine.Duty]
// stands in for what the lock protects.
//
// A run is a function of the lock, a scenario and a seed, so a failure ends with the command that repeats it. The
// command cmd/picklock searches, replays and plots the same lock. The manual begins in README.md.
//
// # Which packages you need
//
// To test a lock, or code that uses one, import only this package. Three other uses have their own:
//
//   - To check a history that you recorded elsewhere: checker/history and checker.
//   - To use a built-in lock in a program: impl, with impl/redislock or impl/zklock, and impl/timeserver.
//   - To run scenarios from your own tool: scenarios and scenarios/runner.
//
// The packages that are not named here are parts of these and of the command, and can change in any release.
// ARCHITECTURE.md describes them, and docs/reference/limits.md says what keeps working.
package picklock
