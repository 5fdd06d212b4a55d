package overlay

// skipping lets the simulator move the clock of its bubble without sleeping. A sleep takes three goroutine switches,
// and the simulator would sleep before every event.
var skipping = patch{
	added: map[string]string{"runtime/machine_skipping.go": `package runtime

import _ "unsafe"

//go:linkname machineSkip
var machineSkip = skipAhead

// skipAhead does what a sleep would, if nothing else can happen until its end. It reports whether that was so.
func skipAhead(span int64) bool {
	b := getg().bubble
	if b == nil {
		return false
	}
	lock(&b.mu)
	end, timer := b.now+span, b.timers.wakeTime()
	quiet := b.running == 1 && end > b.now && (timer == 0 || timer > end)
	if quiet {
		b.now = end
	}
	unlock(&b.mu)
	return quiet
}
`},
}
