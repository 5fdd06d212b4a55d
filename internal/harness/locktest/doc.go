// Package locktest builds the tests of a package and asks them for the locks that they describe with picklock.Test.
// Runs of these locks happen in processes of the test binary.
package locktest
