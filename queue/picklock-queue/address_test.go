package main

import (
	"strings"
	"testing"
)

func TestErrorsHaveNoPassword(t *testing.T) {
	for _, text := range []string{
		"nats://u:secret@127.0.0.1:1,nats://secret@127.0.0.1:1", "nats://u:secret%@127.0.0.1:1",
	} {
		a, err := parseAddress(text)
		if err == nil {
			_, err = join(a, 0, make(chan error, 1))
		}
		if err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s gives %v", text, err)
		}
	}
	for _, text := range []string{"u:secret@127.0.0.1:1", "nats://u:secret?x@127.0.0.1:1"} {
		if err := run([]string{"collect", text, "1"}); err != errCredentials {
			t.Errorf("%s gives %v", text, err)
		}
	}
}
