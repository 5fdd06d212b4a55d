package declared

import "testing"

func TestCounterSticks(t *testing.T) {
	for version, want := range map[string]bool{"zookeeper 3.5": false, " ZooKeeper 3.4.14": false, "3.6": true} {
		if got, err := CounterSticks(version); got != want || err != nil {
			t.Errorf("%q: got %t and %v, want %t", version, got, err, want)
		}
	}
	for _, version := range []string{"", "redis 7.2", "zookeeper", "zookeeper 3.55"} {
		if _, err := CounterSticks(version); err == nil {
			t.Errorf("%q was accepted", version)
		}
	}
}
