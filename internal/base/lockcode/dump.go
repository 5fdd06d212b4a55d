package lockcode

import (
	"regexp"
	"runtime"
	"strconv"
	"strings"
)

// Goroutine is one entry of a dump by runtime.Stack.
type Goroutine struct {
	ID     string
	State  string // such as "runnable" or "sync.Mutex.Lock"
	Bubble string // the number of its synctest bubble; "" outside of one
	Frames []runtime.Frame
	Text   string
}

var (
	header   = regexp.MustCompile(`^goroutine (\d+) \[([^,(\]]+)(?:.*synctest bubble (\d+))?`)
	position = regexp.MustCompile(`^\t(.+):(\d+)(?: |$)`)
)

// Goroutines parses a dump. The runtime has no other interface that says what a goroutine waits for.
func Goroutines(dump string) (all []Goroutine) {
	for text := range strings.SplitSeq(dump, "\n\n") {
		h := header.FindStringSubmatch(text)
		if h == nil {
			continue
		}
		g := Goroutine{ID: h[1], State: strings.TrimSpace(h[2]), Bubble: h[3], Text: text}
		lines := strings.Split(text, "\n")
		for i := 1; i+1 < len(lines) && !strings.HasPrefix(lines[i], "created by "); i++ {
			if at := position.FindStringSubmatch(lines[i+1]); at != nil {
				line, _ := strconv.Atoi(at[2])
				function := lines[i][:max(strings.LastIndex(lines[i], "("), 0)]
				g.Frames = append(g.Frames, runtime.Frame{Function: function, File: at[1], Line: line})
			}
		}
		all = append(all, g)
	}
	return all
}
