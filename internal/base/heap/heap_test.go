package heap

import (
	"runtime"
	"runtime/metrics"
	"testing"
)

func TestPaceFollowsTheLiveHeap(t *testing.T) {
	t.Setenv("GOGC", "")
	Pace()
	await := func(want uint64) {
		t.Helper()
		percent := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		for range 10_000 {
			runtime.GC()
			metrics.Read(percent)
			if percent[0].Value.Uint64() == want {
				return
			}
		}
		t.Fatalf("GOGC is %d, want %d", percent[0].Value.Uint64(), want)
	}
	await(mostPercent)
	large := make([]byte, 3*mostGarbage)
	await(leastPercent)
	runtime.KeepAlive(large)
	await(mostPercent)
}
