package sample

import "fmt"

// At is a call that returns at once. Like the other parts of a script in this file, it ends with "; ", which
// [OfUsersLock] and [WithFacts] read as a line break.
func At(when, who, result, f, fields string) string {
	return fmt.Sprintf("%s %s invoke %s job %s; %[1]s %[2]s %[5]s %[3]s job %[4]s; ", when, who, f, fields, result)
}

// WritesKey is a request that the server executes.
func WritesKey(when, who, fields string) string {
	return when + " server info request job command=SET node=" + who + " " + fields + "; "
}

// Takes is an acquire that creates the lock key.
func Takes(when, who, expiry, fields string) string {
	return when + " " + who + " invoke acquire job; " + WritesKey(when, who, "creates=job@"+expiry) +
		when + " " + who + " ok acquire job " + fields + "; "
}

// Frees is a release that removes the lock key.
func Frees(when, who string) string {
	return when + " " + who + " invoke release job; " + WritesKey(when, who, "removes=job") +
		when + " " + who + " ok release job; "
}
