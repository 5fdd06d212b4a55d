// Package trial measures how many bugs of public reports the default suite finds. Each port is a small lock with the
// mechanism of one report; with broken set to false it is the repaired twin. README.md has the method.
package trial
