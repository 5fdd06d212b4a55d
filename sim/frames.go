package sim

import (
	"runtime"
	"slices"
	"sync"
)

// resolved keeps the frames of the stacks seen so far, by a hash of their program counters. A lock sends from a few
// places again and again, and resolving a stack costs more than simulating its request.
var resolved = struct {
	sync.Mutex
	stacks map[uint64]resolvedStack
}{stacks: map[uint64]resolvedStack{}}

type resolvedStack struct {
	callers []uintptr
	frames  []runtime.Frame
}

// mostResolved bounds the memory of resolved.
const mostResolved = 4096

// framesAt resolves program counters. The result is shared.
func framesAt(callers []uintptr) []runtime.Frame {
	key := uint64(0)
	for _, pc := range callers {
		key = mix(key ^ uint64(pc))
	}
	resolved.Lock()
	defer resolved.Unlock()
	if known := resolved.stacks[key]; slices.Equal(known.callers, callers) {
		return known.frames
	}
	s := resolvedStack{callers: slices.Clone(callers)}
	for frames, more := runtime.CallersFrames(s.callers), true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		s.frames = append(s.frames, frame)
	}
	if s.frames = slices.Clip(s.frames); len(resolved.stacks) < mostResolved {
		resolved.stacks[key] = s
	}
	return s.frames
}
