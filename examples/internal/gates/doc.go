// Package gates checks that the tests of picklock's users stay green. Each gate is a broken lock that accepts its
// defects with the entries that a release printed for it.
package gates
