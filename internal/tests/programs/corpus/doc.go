// Package corpus pins picklock's rules. Each row runs one lock in one fixed case and states the result; the lock's
// repaired twin must pass the same case.
//
// A design is a lock with one switch for each bug. It belongs in a file that is not a test:
//
//	var simple = &design{name: "simple", lock: func(bug string) picklock.Lock {
//		return picklock.Lock{New: func(m *picklock.Machine) (picklock.Mutex, error) {
//			...
//			if bug == "no-ttl" { ... }
//		}}
//	}}
//
// A design in Python, Node or Java is a file with a lock for each bug; see guestFile.
//
// A row goes into one of the slices that rows_test.go joins. The type row describes its fields:
//
//	{
//		design: simple, bug: "no-ttl", defect: "stuck/leaked/no-ttl", blames: "simpleLock.take",
//		scenario: clients(holds("0s", "100ms"), holds("500ms", "50ms")) + faults("crash c1 at 50ms"),
//	},
//
// A row without a scenario has its case in testdata/DESIGN/BUG.txt. The flag -pin writes that file: it searches the
// default suite for the row's defect or warning, and shrinks the run.
//
//	go test ./corpus -run TestRows/simple/no-ttl               # one row; a failure prints its counterexample
//	go test ./corpus -run TestRows/simple -v -stories /tmp/s   # log the results and write the counterexamples
//	go test ./corpus -run TestRows/simple/no-ttl -pin          # write the case, if its file is missing
//	go test ./corpus -run TestSuiteFinds -find                 # the default suite finds each bug by itself
//	go test ./corpus -run TestEveryRuleHasARow                 # list the rules without a row
package corpus
