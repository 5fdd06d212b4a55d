package campaign

import (
	"slices"
	"sync"
	"time"
)

// slowSeedTime is how long a seed runs before it is named. A run that hangs ends sooner, with a report of its own.
const slowSeedTime = 30 * time.Second

// SlowSeed is a seed that a worker has been running for long, and has not finished.
type SlowSeed struct {
	Row     *Row
	Seed    uint64
	Elapsed time.Duration
}

// runningSeeds follows the seeds that workers announce. A nil one follows none.
type runningSeeds struct {
	ticks  ticks
	mutex  sync.Mutex
	blocks []*runningBlock
}

type runningBlock struct {
	row     int
	worker  *workerProcess
	seed    *uint64 // as last seen; nil before the first
	elapsed func() time.Duration
	named   bool
}

// follow watches a worker until done is called.
func (s *runningSeeds) follow(worker *workerProcess, row int) (done func()) {
	if s == nil {
		return func() {}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	worker.announced.Store(nil)
	block := &runningBlock{row: row, worker: worker}
	s.blocks = append(s.blocks, block)
	return func() {
		s.mutex.Lock()
		defer s.mutex.Unlock()
		s.blocks = slices.DeleteFunc(s.blocks, func(other *runningBlock) bool { return other == block })
	}
}

// newlySlow returns each slow seed once. It is to be called at every tick.
func (s *runningSeeds) newlySlow(rows []*rowRun) (slow []SlowSeed) {
	s.mutex.Lock()
	defer s.mutex.Unlock()
	for _, b := range s.blocks {
		switch seed := b.worker.announced.Load(); {
		case seed == nil:
		case b.seed == nil || *b.seed != *seed:
			b.seed, b.elapsed, b.named = seed, s.ticks.stopwatch(), false
		case !b.named && b.elapsed() >= slowSeedTime:
			b.named = true
			slow = append(slow, SlowSeed{rows[b.row].Row, *seed, b.elapsed()})
		}
	}
	return slow
}

// tick tells the progress while the workers are busy.
func (r *underway) tick(running *runningSeeds) {
	if r.Progress == nil {
		return
	}
	for _, seed := range running.newlySlow(r.rows) {
		now := r.progress()
		now.Slow = &seed
		r.Progress(now)
	}
	r.tell(nil)
}
