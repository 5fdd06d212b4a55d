package redis

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/sim"
)

// TestKeysOf holds the keys that are taken from requests to those that a real server finds.
func TestKeysOf(t *testing.T) {
	theirs := startReal(t)
	requests := []string{
		"BLMPOP 0 2 a b LEFT", "BZMPOP 0 1 a MIN", "ZUNIONSTORE a 2 b c", "ZINTERSTORE a 1 b", "LMPOP 2 a b LEFT",
		"ZMPOP 1 a MIN", "MSET a 1 b 2", "MSETNX a 1",
	}
	for _, name := range slices.Sorted(maps.Keys(commands)) {
		cmd := commands[name]
		if !cmd.is(flagWrite | flagReadOnly) {
			continue
		}
		words := []string{name, "a", "b", "c", "d", "e", "f", "g"}
		if cmd.arity > 0 {
			words = words[:cmd.arity]
		} else if strings.HasSuffix(cmd.name, "rank") { // WITHSCORE came with 7.2
			words = words[:3]
		}
		requests = append(requests, strings.Join(words, " "))
	}
	for _, request := range requests {
		words := strings.Fields(request)
		theirs.send(1, append([]string{"COMMAND", "GETKEYS"}, words...))
		answer, _, _ := decodeReply([]byte(theirs.receive(1)))
		want, ok := answer.([]any)
		if refusal := fmt.Sprint(answer); !ok && (strings.HasSuffix(refusal, "Invalid arguments specified for command") ||
			strings.HasSuffix(refusal, "Invalid command specified")) {
			continue // the words above say nothing to a command that counts its keys, or it is of a later Redis
		}
		cmd, refusal := lookup(words)
		if cmd == nil {
			t.Errorf("%s: %s", request, refusal)
			continue
		}
		if got := keysOf(cmd, words); fmt.Sprint(got) != fmt.Sprint(want) {
			t.Errorf("%s: keys %v, want %v (%v)", request, got, want, answer)
		}
	}
}

// TestUnasked tells messages from replies, and a message that a reply follows.
func TestUnasked(t *testing.T) {
	const message = ">2\r\n$10\r\ninvalidate\r\n*1\r\n$1\r\na\r\n"
	for segment, want := range map[string]bool{
		message: true, message + message: true, message + "+OK\r\n": false, "+OK\r\n" + message: false, "": false,
		"*3\r\n$7\r\nmessage\r\n$1\r\nc\r\n$1\r\nm\r\n": true, ">3\r\n$9\r\nsubscribe\r\n$1\r\nc\r\n:1\r\n": false,
	} {
		if got := (Protocol{}).Unasked([]byte(segment)); got != want {
			t.Errorf("%q: %v", segment, got)
		}
	}
}

// TestInvalidationsInAWorld has a client wait for the end of a lock: it is released, it expires, and it expires because
// the server's clock steps forward. Each time the message is one that a fault can take away.
func TestInvalidationsInAWorld(t *testing.T) {
	messages := 0
	tap := func(point sim.Point, m *sim.Message) {
		if m.Unasked && point == sim.PointReply {
			messages++
		}
	}
	got := world(t, sim.Config{Seed: 1, Taps: []sim.Tap{tap}}, func(w *sim.World, redis, _ *Machine, note func(string)) {
		client(w, "c1", func(p *sim.Process) {
			send, read := dialWire(p)
			for _, greeting := range []string{"HELLO 3", "CLIENT TRACKING ON"} {
				send(strings.Fields(greeting)...)
				read()
			}
			for range 3 {
				p.Clock().Sleep(500 * time.Millisecond)
				send("GET", "lock")
				read()
				message := read()
				note(fmt.Sprintf("%v: %s", w.Now().Round(100*time.Millisecond), message))
			}
		})
		client(w, "c2", func(p *sim.Process) {
			r := p.NewDirectClient(sim.DirectConfig{Address: "redis"})
			set := func() { _, _ = r.Do(p.Context(), "SET", "lock", "token", "PX", 10_000) }
			set()
			p.Clock().Sleep(time.Second)
			_, _ = r.Do(p.Context(), "DEL", "lock")
			set()
			p.Clock().Sleep(10200 * time.Millisecond)
			set()
		})
		w.At(15*time.Second, func() { redis.Node().StepClock(time.Hour) })
	})
	const message = `">2\r\n$10\r\ninvalidate\r\n*1\r\n$4\r\nlock\r\n"`
	wantNotes(t, got, []string{"1s: " + message, "11.1s: " + message, "15s: " + message})
	if messages != 3 {
		t.Errorf("%d messages that nobody asked for", messages)
	}
}

// dialWire opens a connection to the machine redis. read returns the next segment.
func dialWire(p *sim.Process) (send func(words ...string), read func() string) {
	conn, err := p.Dial(p.Context(), "tcp", "redis:6379")
	if err != nil {
		panic(err)
	}
	buffer := make([]byte, 1000)
	send = func(words ...string) { _, _ = conn.Write(encode(words)) }
	return send, func() string {
		n, err := conn.Read(buffer)
		if err != nil {
			return err.Error()
		}
		return fmt.Sprintf("%q", buffer[:n])
	}
}
