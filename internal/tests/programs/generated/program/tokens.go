package program

import (
	"crypto/rand"
	"strconv"
)

// feedTokens makes tokens in advance, for as long as the process lives.
func (a *process) feedTokens() {
	a.tokens = make(chan string, 8)
	suffix := rand.Text()
	go func() {
		defer close(a.tokens)
		for n := 0; ; n++ {
			select {
			case a.tokens <- strconv.Itoa(n) + suffix:
			case <-a.life.Done():
				return
			}
		}
	}()
}

func (a *process) newToken() string {
	if a.Has("tokenfeed") {
		return <-a.tokens
	}
	return rand.Text()
}
