// Package faults says what goes wrong in a run, as text and as values.
//
// A [Fault] is one thing that goes wrong once: a process dies, a clock jumps, a reply is lost. It has one line of
// text, which [Parse] reads and [Fault.String] writes, so a fault looks the same in a scenario, in a history, in a
// replay file and on the screen. A [Plan] is the faults of one run, one per line.
//
// A [Template] is a fault with open numbers. Every duration, rate and ordinal may be a range, and odds may stand in
// front. [Template.Draw] settles all that, with randomness from a stream of its own for each template:
//
//	maybe 1/2 pause holder for 8s..15s on holder before DEL #1..3
//
// docs/reference/faults.md has every kind with its syntax and an example. A [Swarm] makes plans by itself: each seed
// switches a random subset of the kinds off and draws how often the others strike from a wide range.
//
// A fault's text passes through parse.go and plan.go to the [Injector], whose strike.go has the effect of each kind.
// Package faultkind has a row for each kind, and package servers the effects on a server's data.
package faults
