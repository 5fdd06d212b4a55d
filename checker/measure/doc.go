// Package measure takes from a run what a lock cost and whom it served: how long acquires waited, how long handoffs
// took, who was overtaken, how many waited at a time, what the server was asked.
//
// [Of] reads a timeline.Timeline. A [Run] has its calls with their outcomes, a [Summary] its figures, which can be
// added up over runs.
//
// Nothing here judges: whether a guarantee was kept is for package checker to say.
package measure
