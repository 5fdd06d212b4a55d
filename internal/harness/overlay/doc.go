// Package overlay makes the instrumented build. In it the standard library asks which simulated machine is calling, so
// unmodified code gets that machine's clock, randomness, network and identity, and its goroutines run in a
// deterministic order.
//
// It rewrites declarations of the installed Go tree and passes the result to the go command as an overlay; the tree
// itself is not changed. A missing declaration, or one with an unexpected type, is an error, so that a new Go release
// is never half instrumented.
package overlay
