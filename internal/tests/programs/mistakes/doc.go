// Package mistakes measures what the default suite misses. Each mistake takes back one precaution of a textbook lock or
// a starter, in one line. The table has the result of each, and for one that passes, the reason.
//
//	PICKLOCK_GUEST_EXAMPLES=$PWD/../../../examples/guests go test ./mistakes -run TestMistakes -v -timeout 1h
//
// It needs the picklock command on the PATH. With -artifacts, go test keeps the changed programs.
package mistakes
