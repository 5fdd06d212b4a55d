package redis

import (
	"slices"
	"strings"
)

// redacted replaces a user name or a password in all that is recorded of a request.
const redacted = "(redacted)"

// secretSettings are the parameters of CONFIG SET, SENTINEL SET and SENTINEL CONFIG SET whose values are credentials.
var secretSettings = []string{
	"requirepass", "masterauth", "masteruser", "primaryauth", "primaryuser", "tls-key-file-pass",
	"tls-client-key-file-pass", "auth-pass", "auth-user", "sentinel-pass", "sentinel-user",
}

// withoutCredentials returns a request with its credentials redacted. It does not change args.
func withoutCredentials(args []string) []string {
	is := func(i int, word string) bool { return i < len(args) && strings.EqualFold(args[i], word) }
	// following counts the credentials that come after a word.
	var following func(i int) int
	switch {
	case is(0, "AUTH"):
		return redact(args, 1, len(args))
	case is(0, "ACL") && is(1, "SETUSER"):
		return redact(args, 2, len(args))
	case is(0, "HELLO"):
		following = func(i int) int { return either(is(i, "AUTH"), 2, 0) }
	case is(0, "MIGRATE"):
		following = func(i int) int { return either(is(i, "AUTH2"), 2, either(is(i, "AUTH"), 1, 0)) }
	case is(0, "CONFIG") && is(1, "SET"), is(0, "SENTINEL") && (is(1, "SET") || is(1, "CONFIG")):
		following = func(i int) int { return either(slices.Contains(secretSettings, strings.ToLower(args[i])), 1, 0) }
	default:
		return args
	}
	shown := args
	for i := range args {
		shown = redact(shown, i+1, following(i))
	}
	return shown
}

// redact returns args with up to n words replaced, from a position on.
func redact(args []string, from, n int) []string {
	shown := slices.Clone(args)
	for i := from; i < min(from+n, len(shown)); i++ {
		shown[i] = redacted
	}
	return shown
}
