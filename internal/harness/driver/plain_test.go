package driver_test

import "flag"

// These tests use the plain build unless they ask for the other, which spares a first go test ./... a second build of
// the standard library. internal/harness/locktest tests the instrumented build.
func init() {
	if build := flag.Lookup("picklock.build").Value; build.String() == "" {
		_ = build.Set("plain")
	}
}
