// Package cputime tells code that hangs from a computer that is busy.
package cputime

import "time"

// wallFactor is how many times its limit a stretch may last in wall time. A program that gets a fifteenth of a core
// still reaches the limit, and the default of 20 s ends within the 10 minutes of go test.
const wallFactor = 15

// Meter measures a stretch in which a process makes no progress. Time in which it waits for a processor does not count.
type Meter struct {
	first, used  time.Duration // CPU time
	wall, waited time.Duration
}

// Start begins a stretch of a process that has used so much CPU time.
func Start(cpu time.Duration) Meter { return Meter{first: cpu} }

// Add extends the stretch by a period, at whose end the process has used so much CPU time in all. It is runnable if it
// wants more.
func (m *Meter) Add(period, cpu time.Duration, runnable bool) {
	m.wall, m.used = m.wall+period, max(m.used, cpu-m.first)
	if !runnable {
		m.waited += period
	}
}

// Spent is how long the process has computed or been blocked. Threads that run in parallel count once.
func (m *Meter) Spent() time.Duration { return min(m.wall, m.used+m.waited) }

// Starved reports whether wall time has run out before the process could spend limit.
func (m *Meter) Starved(limit time.Duration) bool {
	return m.Spent() < limit && m.wall/wallFactor >= limit
}

// String says how much of the stretch the process has run.
func (m *Meter) String() string {
	return m.used.Round(time.Second/10).String() + " of CPU time in " + m.wall.Round(time.Second).String()
}
