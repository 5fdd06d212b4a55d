// Package clocks is tested in a build with machine clocks: its code calls packages time and rand as any library does.
package clocks

import (
	"context"
	crypto "crypto/rand"
	"fmt"
	"math/rand"
	randv2 "math/rand/v2"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// run runs main on a machine c1 within an hour, in a world with timers of the runtime and in one without. prepare, if
// there is one, is given the machine before.
func run(t *testing.T, prepare func(w *sim.World, c1 *sim.Node), main func(t *testing.T, w *sim.World)) {
	t.Helper()
	for _, timers := range []bool{true, false} {
		t.Run(fmt.Sprintf("RuntimeTimers=%v", timers), func(t *testing.T) {
			ended := false
			result := sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: timers}, func(w *sim.World) {
				c1 := w.NewNode(sim.NodeConfig{Name: "c1"})
				if prepare != nil {
					prepare(w, c1)
				}
				c1.Process().Go("main", func() {
					main(t, w)
					ended = true
				})
				w.RunUntil(time.Hour, nil)
			})
			if result.Err != nil || len(result.Leaks) > 0 || !ended {
				t.Errorf("error %v, leaks %v, main ended: %v", result.Err, result.Leaks, ended)
			}
		})
	}
}

// near fails the test unless a span is the one wanted, to some microseconds: events have instants of their own.
func near(t *testing.T, what string, got, want time.Duration) {
	t.Helper()
	if (got - want).Abs() > 20*time.Microsecond {
		t.Errorf("%s: %v, want %v", what, got, want)
	}
}

func TestSkewedClock(t *testing.T) {
	var right time.Time
	run(t, func(w *sim.World, c1 *sim.Node) {
		right = time.Now() // of no machine
		c1.SetClockOffset(time.Hour)
	}, func(t *testing.T, _ *sim.World) {
		near(t, "Now", time.Now().Sub(right), time.Hour)
		near(t, "Since", time.Since(right), time.Hour)
		near(t, "Until", time.Until(right), -time.Hour)
	})
}

func TestSteppedClock(t *testing.T) {
	run(t, func(w *sim.World, c1 *sim.Node) {
		w.At(time.Second, func() { c1.StepClock(-time.Hour) })
	}, func(t *testing.T, _ *sim.World) {
		before := time.Now()
		time.Sleep(2 * time.Second)
		near(t, "monotonic", time.Since(before), 2*time.Second)
		near(t, "wall", time.Since(before.Round(0)), 2*time.Second-time.Hour)
	})
}

// waits take one second each.
var waits = map[string]func(){
	"Sleep":     func() { time.Sleep(time.Second) },
	"After":     func() { <-time.After(time.Second) },
	"NewTicker": func() { <-time.NewTicker(time.Second).C },
	"Tick":      func() { <-time.Tick(time.Second) },
	"AfterFunc": func() {
		done := make(chan bool)
		time.AfterFunc(time.Second, func() { close(done) })
		<-done
	},
	"WithTimeout": func() {
		ctx, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		<-ctx.Done()
	},
	"WithDeadline": func() {
		ctx, cancel := context.WithDeadline(context.Background(), time.Now().Add(time.Second))
		defer cancel()
		<-ctx.Done()
	},
	"another goroutine": func() {
		var group sync.WaitGroup
		group.Go(func() { time.Sleep(time.Second) })
		group.Wait()
	},
	"a function of AfterFunc": func() {
		done := make(chan bool)
		time.AfterFunc(0, func() {
			time.Sleep(time.Second)
			close(done)
		})
		<-done
	},
}

func TestWaits(t *testing.T) {
	faults := map[string]struct {
		strike    func(w *sim.World, c1 *sim.Node)
		own, took time.Duration // by the machine's clock, in simulated time
	}{
		"right": {func(*sim.World, *sim.Node) {}, time.Second, time.Second},
		"slow":  {func(_ *sim.World, c1 *sim.Node) { c1.SetClockDrift(-500_000) }, time.Second, 2 * time.Second},
		"paused": {func(w *sim.World, c1 *sim.Node) {
			w.At(time.Millisecond, c1.Pause)
			w.At(time.Minute, c1.Resume)
		}, time.Minute, time.Minute},
	}
	for name, wait := range waits {
		for clock, fault := range faults {
			t.Run(name+"/"+clock, func(t *testing.T) {
				run(t, fault.strike, func(t *testing.T, w *sim.World) {
					start, local := w.Now(), time.Now()
					wait()
					near(t, "simulated time", w.Now()-start, fault.took)
					near(t, "own time", time.Since(local), fault.own)
				})
			})
		}
	}
}

func TestStopAndReset(t *testing.T) {
	run(t, nil, func(t *testing.T, w *sim.World) {
		timer := time.NewTimer(time.Second)
		time.Sleep(2 * time.Second)
		if !timer.Stop() {
			t.Error("Stop before the value was received is false")
		}
		if timer.Reset(time.Second) {
			t.Error("Reset after Stop is true")
		}
		start := w.Now()
		<-timer.C
		near(t, "after Reset, without a stale value", w.Now()-start, time.Second)
		if timer.Stop() {
			t.Error("Stop after the value was received is true")
		}

		called := false
		call := time.AfterFunc(time.Second, func() { called = true })
		stopped := make(chan bool)
		go func() { stopped <- call.Stop() }()
		if !<-stopped {
			t.Error("Stop by another goroutine is false")
		}
		time.Sleep(2 * time.Second)
		if called {
			t.Error("the function was called after Stop")
		}
	})
}

func TestTicker(t *testing.T) {
	run(t, nil, func(t *testing.T, w *sim.World) {
		start := w.Now()
		ticker := time.NewTicker(time.Second)
		<-ticker.C
		<-ticker.C
		near(t, "two ticks", w.Now()-start, 2*time.Second)
		ticker.Reset(time.Minute)
		<-ticker.C
		<-ticker.C
		near(t, "two more after Reset", w.Now()-start, 2*time.Second+2*time.Minute)
		ticker.Stop()
		select {
		case <-ticker.C:
			t.Error("a tick after Stop")
		case <-time.After(time.Hour / 2):
		}
	})
}

func TestZeroTimers(t *testing.T) {
	run(t, nil, func(t *testing.T, _ *sim.World) {
		for name, use := range map[string]func(){
			"Timer.Stop":   func() { new(time.Timer).Stop() },
			"Timer.Reset":  func() { new(time.Timer).Reset(1) },
			"Ticker.Reset": func() { new(time.Ticker).Reset(1) },
			"NewTicker":    func() { time.NewTicker(0) },
		} {
			func() {
				defer func() {
					if recover() == nil {
						t.Errorf("%s does not panic", name)
					}
				}()
				use()
			}()
		}
		new(time.Ticker).Stop()
	})
}

// TestTimersOfNoMachine: a timer of the harness stays one of the runtime's clock, whoever stops it.
func TestTimersOfNoMachine(t *testing.T) {
	var timer *time.Timer
	run(t, func(*sim.World, *sim.Node) { timer = time.NewTimer(time.Minute) }, func(t *testing.T, _ *sim.World) {
		if !timer.Stop() || timer.Reset(time.Minute) || !timer.Stop() {
			t.Error("Stop is false, or Reset after it is true")
		}
	})
}

// TestCrash: whatever a library waits for, it comes to its end.
func TestCrash(t *testing.T) {
	for name, wait := range waits {
		t.Run(name, func(t *testing.T) {
			run(t, func(w *sim.World, c1 *sim.Node) {
				other := w.NewNode(sim.NodeConfig{Name: "c2"})
				other.Process().Go("victim", func() {
					for other.Process().Context().Err() == nil {
						wait()
					}
					wait()
				})
				w.At(1500*time.Millisecond, func() { other.Crash(false) })
			}, func(*testing.T, *sim.World) {})
		})
	}
}

// TestCrashEndsTheContextFirst: who waits for a time-out and for the end of the machine hears of the end.
func TestCrashEndsTheContextFirst(t *testing.T) {
	for range 20 {
		run(t, func(w *sim.World, _ *sim.Node) {
			p := w.NewNode(sim.NodeConfig{Name: "c2"}).Process()
			p.Go("victim", func() {
				select {
				case <-p.Context().Done():
				case <-time.After(time.Minute):
					t.Error("the time-out came first")
				}
			})
			w.At(time.Second, func() { p.Node().Crash(false) })
		}, func(*testing.T, *sim.World) {})
	}
}

// readDevice returns zeros on a system without the device.
func readDevice(t *testing.T, name string) (bytes [8]byte) {
	device, err := os.Open(name)
	if err != nil {
		return bytes
	}
	defer device.Close()
	if n, err := device.Read(bytes[:]); n != len(bytes) || bytes == [8]byte{} {
		t.Errorf("%s gave %x: %v", name, bytes[:n], err)
	}
	return bytes
}

func TestRandomNumbersRepeat(t *testing.T) {
	draw := func() string {
		var bytes, secret [5]byte
		rand.Read(bytes[:])
		_, _ = crypto.Read(secret[:])
		return fmt.Sprint(rand.Int(), rand.Perm(5), bytes, randv2.Uint64(), randv2.N(time.Hour), secret, crypto.Text(),
			readDevice(t, "/dev/urandom"), readDevice(t, "/dev/random"))
	}
	seen := map[string]string{}
	for range 3 {
		numbers := map[string]string{}
		sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
			for _, name := range []string{"c1", "c2"} {
				w.NewNode(sim.NodeConfig{Name: name}).Process().Go("main", func() { numbers[name] = draw() })
				w.RunUntil(w.Now()+time.Second, nil)
			}
			numbers["none"] = draw()
		})
		if numbers["c1"] == numbers["c2"] || numbers["none"] == seen["none"] {
			t.Errorf("two machines, or two draws on none, are equal: %v", numbers)
		}
		if seen["c1"] != "" && (seen["c1"] != numbers["c1"] || seen["c2"] != numbers["c2"]) {
			t.Errorf("%v\nthen\n%v", seen, numbers)
		}
		seen = numbers
	}
}

// TestSeedSharesNoNumbers checks that what a machine draws does not depend on what others have drawn, although the
// program asks for one generator for all.
func TestSeedSharesNoNumbers(t *testing.T) {
	t.Setenv("GODEBUG", "randseednop=0")
	var drawn []int
	for others := range 2 {
		//lint:ignore SA1019 it is what is tested
		rand.Seed(1)
		sim.Run(t, sim.Config{Seed: 1}, func(w *sim.World) {
			for range others {
				rand.Int()
			}
			w.NewNode(sim.NodeConfig{Name: "c1"}).Process().Go("main", func() { drawn = append(drawn, rand.Int()) })
			w.RunUntil(time.Second, nil)
		})
	}
	if len(drawn) != 2 || drawn[0] != drawn[1] {
		t.Errorf("it drew %v", drawn)
	}
}

// TestPoolsAreNotShared: a channel of one run that comes back from a pool in another would end the process.
func TestPoolsAreNotShared(t *testing.T) {
	pool := sync.Pool{New: func() any { return make(chan bool, 1) }}
	for range 3 {
		run(t, nil, func(*testing.T, *sim.World) {
			c := pool.Get().(chan bool)
			c <- true
			<-c
			pool.Put(c)
		})
	}
}

// TestMutexOverTime has one goroutine wait for a mutex whose holder sleeps.
func TestMutexOverTime(t *testing.T) {
	run(t, nil, func(t *testing.T, _ *sim.World) {
		var mutex sync.Mutex
		mutex.Lock()
		go func() {
			time.Sleep(time.Second)
			mutex.Unlock()
		}()
		start := time.Now()
		mutex.Lock()
		near(t, "waited", time.Since(start), time.Second)
	})
}

// TestSelectRepeats has selects take one of two ready cases, over some time, and again in another run.
func TestSelectRepeats(t *testing.T) {
	var taken [2]string
	for i := range taken {
		sim.Run(t, sim.Config{Seed: 1, RuntimeTimers: true}, func(w *sim.World) {
			w.NewNode(sim.NodeConfig{Name: "c1"}).Process().Go("main", func() {
				for range 64 {
					a, b := make(chan bool, 1), make(chan bool, 1)
					a <- true
					b <- true
					select {
					case <-a:
						taken[i] += "a"
					case <-b:
						taken[i] += "b"
					}
					time.Sleep(time.Millisecond)
				}
			})
			w.RunUntil(time.Hour, nil)
		})
	}
	if taken[0] != taken[1] || !strings.Contains(taken[0], "a") || !strings.Contains(taken[0], "b") {
		t.Errorf("the selects took %s, and then %s", taken[0], taken[1])
	}
}
