package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"os"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// collector publishes tasks and hands back one answer for each.
type collector struct {
	nc       *nats.Conn
	js       jetstream.JetStream
	name     string
	build    string
	replicas int

	mu      sync.Mutex
	open    map[spot][]byte // tasks without an answer
	bounds  map[int]int     // by row, the place of its first catch
	workers map[string]crew
	number  int // of workers, as it was told last

	telling sync.Mutex
	out     io.Writer
}

// crew is the workers of one machine.
type crew struct {
	Name string
	Jobs int
	seen time.Time
}

// wants reports whether a task comes before the catch of its row. The places of different rows cannot be compared,
// since some rows take longer turns.
func (c *collector) wants(t spot) bool {
	bound, caught := c.bounds[t.Row]
	return !caught || t.Place <= bound
}

// collect works until in ends.
func collect(a address, build string, in io.Reader, out io.Writer) error {
	c := &collector{
		name: collectorName(), build: build, replicas: a.replicas(), open: map[spot][]byte{}, bounds: map[int]int{},
		workers: map[string]crew{}, number: -1, out: out,
	}
	var options []nats.Option
	if a.servers == "" {
		folder, err := os.MkdirTemp("", "picklock-queue")
		if err != nil {
			return err
		}
		s, err := a.serve(folder)
		if err = errors.Join(err, os.RemoveAll(folder)); err != nil { // what is in memory needs none
			return err
		}
		defer s.Shutdown()
		options = append(options, nats.InProcessServer(s))
		a.ca = "" // it is for the workers
	}
	var err error
	if c.nc, err = a.connect(options...); err != nil {
		return a.explain(err)
	}
	defer c.nc.Close()
	if c.js, err = jetstream.New(c.nc); err != nil {
		return err
	}
	for end := time.Now().Add(2 * patience); ; time.Sleep(beat / 10) { // a cluster takes its time to agree on a leader
		if err = c.prepare(); err == nil {
			err = c.purge()
		}
		if err == nil {
			break
		} else if time.Now().After(end) {
			return err
		}
	}
	for subject, handle := range map[string]nats.MsgHandler{
		askSubject + c.name: c.asked, tellSubject + c.name: c.told, helloSubject: c.greeted,
	} {
		if _, err := c.nc.Subscribe(subject, handle); err != nil {
			return err
		}
	}
	c.count()
	ends := make(chan error, 2)
	go func(limit time.Duration) { ends <- c.care(limit) }(mostLost) // it can outlive this call
	go func() { ends <- c.read(in) }()
	return <-ends
}

// collectorName is the same for all processes that one picklock starts, so that workers can tell the next one what they
// were running for one that has died.
func collectorName() string {
	host, _ := os.Hostname()
	return fmt.Sprintf("%08x-%d", crc32.ChecksumIEEE([]byte(host)), os.Getppid())
}

// prepare makes the stream of tasks, if it is not there or not there any more. It is in memory: what is lost with it is
// published again.
func (c *collector) prepare() error {
	ctx, cancel := context.WithTimeout(context.Background(), beat)
	defer cancel()
	_, err := c.js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{
		Name: streamName, Subjects: []string{taskSubject + ">"}, Retention: jetstream.WorkQueuePolicy,
		Storage: jetstream.MemoryStorage, Replicas: c.replicas,
		MaxAge:            time.Hour,                                                    // clears up after killed collectors; live ones publish again
		MaxMsgsPerSubject: 1, Discard: jetstream.DiscardNew, DiscardNewPerSubject: true, // a task is there once
	})
	if err == nil {
		_, err = c.js.CreateOrUpdateConsumer(ctx, streamName, jetstream.ConsumerConfig{
			Durable: consumerName, AckPolicy: jetstream.AckExplicitPolicy, AckWait: patience, MaxDeliver: -1, MaxAckPending: -1,
		})
	}
	if err != nil {
		return fmt.Errorf("the queue cannot store tasks: %w", err)
	}
	return nil
}

// purge drops the tasks of an earlier collector with the same name, as in a restarted container. They would be taken
// for this one's.
func (c *collector) purge() error {
	ctx, cancel := context.WithTimeout(context.Background(), beat)
	defer cancel()
	stream, err := c.js.Stream(ctx, streamName)
	if err != nil {
		return err
	}
	return stream.Purge(ctx, jetstream.WithPurgeSubject(taskSubject+c.name+".>"))
}

// read publishes the tasks that come in. If the last line says that all is over, it sends the workers home.
func (c *collector) read(in io.Reader) error {
	for lines := json.NewDecoder(in); ; {
		var text json.RawMessage
		if err := lines.Decode(&text); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("a task cannot be read: %w", err)
		}
		var t struct {
			spot
			Over bool `json:"over"`
		}
		if err := json.Unmarshal(text, &t); err != nil {
			return fmt.Errorf("a task cannot be read: %w", err)
		}
		if t.Over {
			return c.sendHome()
		}
		c.mu.Lock()
		c.open[t.spot] = text
		c.mu.Unlock()
		if err := c.publish(t.spot, text); err != nil {
			return err
		}
	}
}

// publish adds a task to the queue. It is refused if it is there, and that it got lost shows later, see care. An
// error says that it can never be added.
func (c *collector) publish(t spot, text []byte) error {
	m := nats.NewMsg(fmt.Sprintf("%s%s.%d.%d", taskSubject, c.name, t.Row, t.Place))
	m.Data = text
	m.Header.Set(buildHeader, c.build)
	m.Header.Set(fromHeader, c.name)
	if _, err := c.js.PublishMsgAsync(m); errors.Is(err, nats.ErrMaxPayload) {
		return fmt.Errorf("a task with its scenario has %d bytes, and the NATS server takes %d: shorten the scenario, or "+
			"use a server with a higher max_payload", len(text), c.nc.MaxPayload())
	}
	return nil
}

// mostLost is how long the servers may be gone, or without a leader.
var mostLost = time.Minute

// care publishes again what has no answer, and notices workers that are gone. It ends with an error only, when the queue
// has kept no tasks for too long.
func (c *collector) care(limit time.Duration) error {
	for kept := time.Now(); ; time.Sleep(beat) {
		if err := c.prepare(); err == nil {
			kept = time.Now()
		} else if time.Since(kept) > limit {
			return err
		}
		c.mu.Lock()
		open := make(map[spot][]byte, len(c.open))
		for t, text := range c.open {
			if c.wants(t) {
				open[t] = text
			}
		}
		for name, w := range c.workers {
			if time.Since(w.seen) > patience {
				delete(c.workers, name)
			}
		}
		c.mu.Unlock()
		for t, text := range open {
			if err := c.publish(t, text); err != nil {
				return err
			}
		}
		c.count()
	}
}

// asked says whether a task is still to be run.
func (c *collector) asked(m *nats.Msg) {
	var t spot
	answer := "no"
	c.mu.Lock()
	if json.Unmarshal(m.Data, &t) == nil && c.open[t] != nil && c.wants(t) {
		answer = "yes"
	}
	c.mu.Unlock()
	_ = m.Respond([]byte(answer))
}

// told hands back an answer, unless there was one.
func (c *collector) told(m *nats.Msg) {
	var a struct {
		spot
		Catch *struct {
			Place int `json:"place"` // counted from 1
		} `json:"catch"`
	}
	if json.Unmarshal(m.Data, &a) == nil {
		c.mu.Lock()
		missing := c.open[a.spot] != nil
		delete(c.open, a.spot)
		if a.Catch != nil && c.wants(a.spot) {
			c.bounds[a.Row] = a.Catch.Place - 1
		}
		c.mu.Unlock()
		if missing {
			c.write(bytes.TrimSpace(m.Data))
		}
	}
	_ = m.Respond(nil)
}

func (c *collector) write(line []byte) {
	c.telling.Lock()
	defer c.telling.Unlock()
	_, _ = c.out.Write(append(line, '\n'))
}

// greeted takes note of a worker.
func (c *collector) greeted(m *nats.Msg) {
	w := crew{seen: time.Now()}
	if json.Unmarshal(m.Data, &w) != nil {
		return
	}
	c.mu.Lock()
	c.workers[w.Name] = w
	c.mu.Unlock()
	c.count()
}

// count tells how many workers there are, if that has changed.
func (c *collector) count() {
	c.mu.Lock()
	number := 0
	for _, w := range c.workers {
		number += w.Jobs
	}
	changed := number != c.number
	c.number = number
	c.mu.Unlock()
	if changed {
		c.write(fmt.Appendf(nil, `{"workers":%d}`, number))
	}
}

// sendHome ends the workers, and waits for a moment until they know.
func (c *collector) sendHome() error {
	replies, err := c.nc.SubscribeSync(nats.NewInbox())
	if err == nil {
		err = c.nc.PublishRequest(overSubject, replies.Subject, []byte(c.name))
	}
	if err != nil {
		return err
	}
	c.mu.Lock()
	machines := len(c.workers)
	c.mu.Unlock()
	for end := time.Now().Add(beat); machines > 0; machines-- {
		if _, err := replies.NextMsg(time.Until(end)); err != nil {
			return nil // it is gone, or works for somebody else
		}
	}
	return nil
}
