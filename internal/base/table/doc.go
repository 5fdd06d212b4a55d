// Package table writes tables as CSV so that no spreadsheet runs, and no terminal obeys, what somebody has put into the
// name of a lock.
package table
