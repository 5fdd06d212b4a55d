// Package artifact builds the files of one run, so that the command and a test write the same directory:
//
//	run := artifact.Of(setup, outcome, choice)
//	err := reports.WriteFolder("picklock-out/swarm/TestMyLock/seed-3", run)
package artifact
