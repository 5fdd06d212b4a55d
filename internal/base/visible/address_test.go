package visible

import (
	"fmt"
	"testing"
)

func TestWithoutCredentials(t *testing.T) {
	for argument, want := range map[string]string{
		"user:secret@host:1":                   "***@host:1",
		":secret@host:1":                       "***@host:1",
		"--redis=user:se=cret@host:1":          "--redis=***@host:1",
		"--redis=rediss://user:secret@host":    "--redis=rediss://***@host",
		`redis://user:a@b/c?d#e,f "g\@host`:    "redis://***@host",
		"nats://token@a:1,nats://u:secret@b:2": "nats://***@a:1,nats://***@b:2",
		"redis://host:1":                       "redis://host:1",
		"example.com/lock@v1.0.0":              "example.com/lock@v1.0.0",
	} {
		for _, format := range []string{"%s: no", "%q: no"} {
			if got := WithoutCredentials(fmt.Sprintf(format, argument), "run", argument); got != fmt.Sprintf(format, want) {
				t.Errorf("%s is shown as %s, want %s", argument, got, want)
			}
		}
	}
}
