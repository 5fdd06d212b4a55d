package redis

import (
	"reflect"
	"testing"
	"time"
)

func TestRealSettings(t *testing.T) {
	for _, p := range programs(t) {
		theirs := startProgram(t, p.path, "--appendonly", "yes")
		ours := newSimulated(config{now: time.Now, version: p.version})
		for _, name := range sortedKeys(settings) {
			got, want := ask(ours, "CONFIG", "GET", name, name), ask(theirs, "CONFIG", "GET", name, name)
			if !reflect.DeepEqual(got, want) {
				t.Errorf("%s: got %q, want %q", p.version, got, want)
			}
		}
	}
}
