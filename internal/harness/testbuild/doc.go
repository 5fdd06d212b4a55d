// Package testbuild compiles a package's tests with picklock's engine, instrumented or plain.
//
// The plain build of every user's test has this package, so it must import no part of the engine.
package testbuild
