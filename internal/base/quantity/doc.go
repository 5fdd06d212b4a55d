// Package quantity writes times, counts and lists for people and for tables, the same everywhere.
package quantity
