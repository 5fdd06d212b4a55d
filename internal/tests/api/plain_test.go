package api_test

import (
	"context"
	"errors"
	"flag"
	"net"

	_ "github.com/picklock-dev/picklock/internal/harness/driver" // the plain build then needs no second binary
)

// These tests use the plain build unless they ask for the other, which spares a first go test ./... a second build of
// the standard library. internal/harness/locktest tests the instrumented build.
func init() {
	if build := flag.Lookup("picklock.build").Value; build.String() == "" {
		_ = build.Set("plain")
	}
}

// Some tests run a lock in this process and not in a worker. Its client must not resolve names in the real world.
func init() {
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("tests resolve no names")
	}}
	_, _ = net.LookupHost("picklock") // what the resolver makes at first must not belong to a run
}
