// Package story turns a violation into a counterexample: the steps that led to it, the data on the servers, and its
// cause where the run shows one.
//
//	fmt.Print(story.Tell(timeline, verdict.Property, verdict.Violations[0], finding))
//
// [Tell] needs only a history. [Explain] adds the commands, replies and source lines of a simulated run. Equal inputs
// give equal bytes. The package checks nothing: verdicts come from package checker.
package story
