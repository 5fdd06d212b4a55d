package scenarios

import (
	"strings"
	"testing"
	"time"
)

func TestProfileKey(t *testing.T) {
	const file = "name: x\nclients: 1\nprogram: {c1: [lock, unlock]}\nprofile: "
	for value, want := range map[string]Profile{
		"": {}, "none": {Name: NoProfile}, "loopback": loopback, "{redis-command: 0s}": {Name: NoProfile},
		"{zookeeper-sync: 2ms}":                 {Name: "custom", ZooKeeper: ZooKeeperTimes{Sync: 2 * time.Millisecond}},
		"{redis-call: 1ns, busy-machine: true}": {Name: "custom", Redis: RedisTimes{Call: 1}, BusyMachine: true},
	} {
		s := mustParse(t, file+value)
		if again := mustParse(t, string(s.YAML())); s.Profile != want || again.Profile != want {
			t.Errorf("%s is read as %v, then as %v", value, s.Profile, again.Profile)
		}
	}
	for _, bad := range []string{
		"fast", "{}", "{redis: 1us}", "{redis-call: 1}", "{redis-call: 2s}", "[1]", "{name: A}",
		"{redis-call: 1ns, busy-machine: maybe}",
	} {
		if _, err := Parse("x.yaml", []byte(file+bad)); err == nil || !strings.HasPrefix(err.Error(), "x.yaml:4:") {
			t.Errorf("%s: the error is %v", bad, err)
		}
	}
}

func FuzzParseProfile(f *testing.F) {
	f.Add(loopback.YAML())
	f.Add([]byte("{name: 1, redis-call: 1.5us}"))
	f.Add([]byte("- a"))
	f.Fuzz(func(t *testing.T, text []byte) {
		p, err := parseProfile("p.yaml", text)
		if err != nil || p.Name == NoProfile {
			return
		}
		if again, err := parseProfile("p.yaml", p.YAML()); err != nil || again != p {
			t.Errorf("%v is read back as %v, %v", p, again, err)
		}
	})
}
