// Package gates checks that the tests of picklock's users stay green: broken programs pass with the entries that
// release f047e30a printed for them, and correct ones with the longest leases.
package gates
