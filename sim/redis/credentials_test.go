package redis

import (
	"strings"
	"testing"
)

func TestWithoutCredentials(t *testing.T) {
	for request, want := range map[string]string{
		"auth secret":     "auth X",
		"AUTH app secret": "AUTH X X",
		"hello 3 auth app secret setname billing": "hello 3 auth X X setname billing",
		"HELLO 3 AUTH secret":                     "HELLO 3 AUTH X",
		"MIGRATE h 1 k 0 5 AUTH secret KEYS a":    "MIGRATE h 1 k 0 5 AUTH X KEYS a",
		"MIGRATE h 1 k 0 5 AUTH2 app secret":      "MIGRATE h 1 k 0 5 AUTH2 X X",
		"ACL SETUSER app on >secret":              "ACL SETUSER X X X",
		"CONFIG SET hz 5 RequirePass secret":      "CONFIG SET hz 5 RequirePass X",
		"SENTINEL SET main auth-pass secret":      "SENTINEL SET main auth-pass X",
		"SENTINEL CONFIG SET sentinel-pass s":     "SENTINEL CONFIG SET sentinel-pass X",
		"SET auth owner":                          "SET auth owner",
	} {
		args := strings.Fields(request)
		got := strings.Join(withoutCredentials(args), " ")
		if got != strings.ReplaceAll(want, "X", redacted) || strings.Join(args, " ") != request {
			t.Errorf("%s gives %s, and becomes %s", request, got, args)
		}
	}
}
