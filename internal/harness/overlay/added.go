package overlay

// added are files that packages of the standard library get, by their paths below src. They declare anew the functions
// that made way. Their variables are set by package sim, which the linker finds by name (see sim/library.go); they are
// nil in a program without it. All of them answer for the calling goroutine, and not at all when it is on no machine.
var added = map[string]string{
	"crypto/internal/sysrand/machine.go": "package sysrand\n" + random + `
func Read(b []byte) {
	for i := range b {
		number, ok := machineRandom64()
		if !ok {
			trueRead(b[i:])
			return
		}
		b[i] = byte(number)
	}
}
`,
	"os/machine_random.go": "package os\n" + random + `
// Read gives a machine its seeded bytes in place of those of a random device. The real read decides the error.
func (f *File) Read(b []byte) (n int, err error) {
	n, err = f.trueRead(b)
	if n == 0 || f.name != "/dev/urandom" && f.name != "/dev/random" {
		return n, err
	}
	for i := range n {
		number, ok := machineRandom64()
		if !ok {
			break
		}
		b[i] = byte(number)
	}
	return n, err
}
`,
	"math/rand/v2/machine.go": "package rand\n" + random + generator,
	// Bytes that one Read leaves over are for the next one, which may be that of another run.
	"math/rand/machine.go": "package rand\n" + random + generator + `
// Seed does nothing in a simulation: a generator that all machines share would also serve what is left of a machine
// that has crashed, and when that draws is left to chance.
func Seed(seed int64) {
	if machineRandom == nil {
		trueSeed(seed)
	}
}

func (fs *runtimeSource) read(p []byte, readVal *int64, readPos *int8) (n int, err error) {
	if _, ok := machineRandom64(); ok {
		readVal, readPos = new(int64), new(int8)
	}
	return fs.trueRead(p, readVal, readPos)
}
`,
	"math/rand/machine_shared.go": `package rand

import "unsafe"

//go:linkname seededOutside
var seededOutside func() bool

//go:linkname sharedRandom
var sharedRandom func() (number uint64, ok bool)

func (rng *rngSource) noteSeeded() {
	if rng.sharedAt = 0; seededOutside != nil && seededOutside() {
		rng.sharedAt = uintptr(unsafe.Pointer(rng))
	}
}

// isShared is false for the copy that a process has got of a package variable.
func (rng *rngSource) isShared() bool { return rng.sharedAt == uintptr(unsafe.Pointer(rng)) }
`,
	"net/machine.go": `package net

import (
	"context"
	_ "unsafe"
)

//go:linkname machineDial
var machineDial func(ctx context.Context, network, address string) (Conn, error)

//go:linkname onMachine
var onMachine func() bool

// DialContext connects a machine to another one, by its name.
func (d *Dialer) DialContext(ctx context.Context, network, address string) (Conn, error) {
	if onMachine == nil || !onMachine() {
		return d.trueDialContext(ctx, network, address)
	}
	if d.Timeout > 0 {
		limited, cancel := context.WithTimeout(ctx, d.Timeout)
		defer cancel()
		ctx = limited
	}
	return machineDial(ctx, network, address)
}

// LookupHost leaves names as they are: the simulated network has no other addresses.
func (r *Resolver) LookupHost(ctx context.Context, host string) (addrs []string, err error) {
	if onMachine == nil || !onMachine() {
		return r.trueLookupHost(ctx, host)
	}
	return []string{host}, nil
}

func (r *Resolver) lookupIPAddr(ctx context.Context, network, host string) ([]IPAddr, error) {
	if onMachine == nil || !onMachine() {
		return r.trueLookupIPAddr(ctx, network, host)
	}
	return nil, &DNSError{Err: errNoSuchHost.Error(), Name: host, IsNotFound: true}
}
`,
	"runtime/machine.go": `package runtime

// isIdleInSynctest also counts those that wait for a mutex. Its holder may wait for the network, and without them no
// simulated time would pass.
func (w waitReason) isIdleInSynctest() bool { return w.trueIsIdleInSynctest() || w.isMutexWait() }

// cheaprandn decides which of several ready cases a select takes. In a simulation that follows from the time, so that a
// run can be repeated. Large numbers are for other things, such as what a profile samples.
//
//go:nosplit
func cheaprandn(n uint32) uint32 {
	if bubble := getg().bubble; bubble != nil && 0 < n && n < 1<<10 {
		return uint32((uint64(bubble.now)*0x9e3779b97f4a7c15 + uint64(n)*0xbf58476d1ce4e5b9) >> 33 % uint64(n))
	}
	return trueCheaprandn(n)
}
`,
	"sync/machine.go": `package sync

import _ "unsafe"

//go:linkname onMachine
var onMachine func() bool

// Get makes a new value on a machine: one that was used in another run may hold a channel of that run, which is fatal
// to touch, and which value comes back from a pool is left to chance.
func (p *Pool) Get() any {
	if onMachine == nil || !onMachine() {
		return p.trueGet()
	}
	if p.New == nil {
		return nil
	}
	return p.New()
}

func (p *Pool) Put(x any) {
	if onMachine == nil || !onMachine() {
		p.truePut(x)
	}
}
`,
	"time/machine.go": `package time

import "unsafe"

//go:linkname machineNow
var machineNow func() (now Time, ok bool)

// machineTimer starts a timer that sends on c or calls f.
//
//go:linkname machineTimer
var machineTimer func(c chan Time, f func(), d, period Duration) (stop func() bool, reset func(d, period Duration) bool)

// runtimeNowForMachines is for the simulator, whose own code runs on goroutines of machines too.
//
//go:linkname runtimeNowForMachines
var runtimeNowForMachines = trueNow

func Now() Time {
	if machineNow != nil {
		if now, ok := machineNow(); ok {
			return now
		}
	}
	return trueNow()
}

func Sleep(d Duration) {
	if machineTimer != nil && d > 0 {
		c := make(chan Time, 1)
		if stop, _ := machineTimer(c, nil, d, 0); stop != nil {
			<-c
			return
		}
	}
	trueSleep(d)
}

// timerOfMachine is what a Timer or Ticker lies in whose field machine is set.
type timerOfMachine struct {
	Timer
	stop  func() bool
	reset func(d, period Duration) bool
}

func (t *Timer) ofMachine() *timerOfMachine { return (*timerOfMachine)(unsafe.Pointer(t)) }

func newTimer(when, period int64, f func(any, uintptr, int64), arg any, cp unsafe.Pointer) *Timer {
	if machineTimer != nil {
		c, _ := arg.(chan Time)
		call, _ := arg.(func())
		if stop, reset := machineTimer(c, call, Duration(when-runtimeNano()), Duration(period)); stop != nil {
			return &(&timerOfMachine{Timer{initTimer: true, machine: true}, stop, reset}).Timer
		}
	}
	return trueNewTimer(when, period, f, arg, cp)
}

func stopTimer(t *Timer) bool {
	if t.machine {
		return t.ofMachine().stop()
	}
	return trueStopTimer(t)
}

func resetTimer(t *Timer, when, period int64) bool {
	if t.machine {
		return t.ofMachine().reset(Duration(when-runtimeNano()), Duration(period))
	}
	return trueResetTimer(t, when, period)
}
`,
}

const random = `
import _ "unsafe"

//go:linkname machineRandom
var machineRandom func() (number uint64, ok bool)

func machineRandom64() (number uint64, ok bool) {
	if machineRandom == nil {
		return 0, false
	}
	return machineRandom()
}
`

const generator = `
func runtime_rand() uint64 {
	if number, ok := machineRandom64(); ok {
		return number
	}
	return trueRuntime_rand()
}
`
