package redis

import (
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// Redis sends nothing for a subscription once it has confirmed its end, and clients rely on that.
func TestRepeatEndsWithTheSubscription(t *testing.T) {
	const resp3, tracking = "HELLO 3\r\n", "HELLO 3\r\nCLIENT TRACKING ON BCAST"
	for _, test := range []struct {
		begin, cause, then string
		want               int
	}{
		{"SUBSCRIBE a b", "PUBLISH a news", "UNSUBSCRIBE b", 2},
		{"SUBSCRIBE a b", "PUBLISH a news", "UNSUBSCRIBE a", 1},
		{resp3 + "SUBSCRIBE a", "PUBLISH a news", "RESET", 1},
		{"PSUBSCRIBE a*", "PUBLISH a news", "UNSUBSCRIBE a", 2},
		{"PSUBSCRIBE a*", "PUBLISH a news", "PUNSUBSCRIBE", 1},
		{"PSUBSCRIBE a*\r\nSUBSCRIBE a", "PUBLISH a news", "PUNSUBSCRIBE", 3},
		{"SSUBSCRIBE a", "SPUBLISH a news", "SUNSUBSCRIBE a", 1},
		{tracking, "SET news 1", "PING", 2},
		{tracking, "SET news 1", "CLIENT TRACKING OFF", 1},
	} {
		repeat := func(point sim.Point, m *sim.Message) {
			if point == sim.PointReply && m.Unasked {
				m.Repeat(2 * time.Second)
			}
		}
		heard := world(t, sim.Config{Taps: []sim.Tap{repeat}}, func(w *sim.World, _, _ *Machine, note func(string)) {
			client(w, "c1", func(p *sim.Process) {
				listener, _ := p.Dial(p.Context(), "tcp", "redis:6379")
				sender, _ := p.Dial(p.Context(), "tcp", "redis:6379")
				say := func(to io.Writer, text string) {
					for line := range strings.Lines(text) {
						words := strings.Fields(line)
						fmt.Fprintf(to, "*%d\r\n", len(words))
						for _, word := range words {
							fmt.Fprintf(to, "$%d\r\n%s\r\n", len(word), word)
						}
					}
					p.Clock().Sleep(time.Second)
				}
				say(listener, test.begin)
				say(sender, test.cause)
				say(listener, test.then)
				say(sender, "PING")
				say(listener, "QUIT")
				all, _ := io.ReadAll(listener)
				note(string(all))
			})
		})
		if got := strings.Count(heard[0], "news"); got != test.want {
			t.Errorf("%q, then %q: %d messages, want %d", test.begin, test.then, got, test.want)
		}
	}
}
