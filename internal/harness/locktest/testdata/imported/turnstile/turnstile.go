// Package turnstile is a lock as a library would ship it. It imports no client.
package turnstile

import (
	_ "embed"
	"runtime"
	"sync/atomic"
	"time"
)

//go:embed acquire.lua
var acquire string

// busy admits one thread of a process. The server tells only processes apart.
var busy int32

// Lock has a race: two threads can both find busy clear.
func Lock(eval func(script string) bool) {
	for atomic.LoadInt32(&busy) == 1 {
		time.Sleep(20 * time.Millisecond)
	}
	atomic.StoreInt32(&busy, 1)
	for !eval(acquire) {
		time.Sleep(20 * time.Millisecond)
	}
}

func Unlock(eval func(script string) bool) {
	eval(`return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1]) or 0`)
	atomic.StoreInt32(&busy, 0)
}

func Position() (file string, line int) {
	_, file, line, _ = runtime.Caller(0)
	return file, line
}
