// Package disk writes files that are there as a whole or not at all, and says in one line what went wrong.
package disk
