// Package cputime tells code that hangs from a computer that is busy.
package cputime

import "time"

// wallFactor is how many times its limit a stretch may last in wall time. A program that gets a fifteenth of a core
// still reaches the limit, and the default of 20 s ends within the 10 minutes of go test.
const wallFactor = 15

// parallelism is how many threads can work beside each other at no cost against the limit. A JVM compiles and collects
// garbage on other threads. On an idle computer that takes no time, so it must take none on a busy one.
const parallelism = 4

// Meter measures a stretch in which a program makes no progress. Time in which it waits for a processor does not count.
type Meter struct {
	first, latest      Usage
	used, wall, waited time.Duration
}

// Start begins a stretch.
func Start(now Usage) Meter { return Meter{first: now, latest: now} }

// Add extends the stretch by a period, at whose end the usage was read.
func (m *Meter) Add(period time.Duration, now Usage) {
	m.wall += period
	m.used = max(m.used, (now.CPU-m.first.CPU)/parallelism)
	for id, cpu := range now.Threads { // order-free: a maximum
		m.used = max(m.used, cpu-m.first.Threads[id])
	}
	if !now.Runnable {
		m.waited += max(period-max(now.CPU-m.latest.CPU, 0)-max(now.Delay-m.latest.Delay, 0), 0)
	}
	m.latest = now
}

// Spent is how long the busiest thread has computed, and the whole program has been blocked.
func (m *Meter) Spent() time.Duration { return min(m.wall, m.used+m.waited) }

// Starved reports whether wall time has run out before the process could spend limit.
func (m *Meter) Starved(limit time.Duration) bool {
	return m.Spent() < limit && m.wall/wallFactor >= limit
}

// String says how much of the stretch the process has run.
func (m *Meter) String() string {
	return m.used.Round(time.Second/10).String() + " of CPU time in " + m.wall.Round(time.Second).String()
}
