// Package starter has the command init, which writes a first test.
package starter
