package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// worker takes tasks from the queue for the processes of one machine.
type worker struct {
	nc    *nats.Conn
	js    jetstream.JetStream
	build string
	crew  crew

	mu      sync.Mutex
	running map[spot]chan []byte // gets the answer
	sender  string               // of the last task
	idle    time.Time            // since when there was none

	out     io.Writer
	telling sync.Mutex
}

// work hands tasks to out and takes their answers from in, so many at a time, until in ends or a collector says that
// all is over.
func work(a address, build string, jobs int, in io.Reader, out io.Writer) error {
	ends := make(chan error, jobs+4)
	w := &worker{build: build, crew: crew{Name: nats.NewInbox(), Jobs: jobs}, running: map[spot]chan []byte{}, out: out}
	go func() { ends <- w.read(in) }()
	nc, err := join(a, mostIdle, ends)
	if nc == nil {
		return err
	}
	defer nc.Close()
	w.nc, w.idle = nc, time.Now()
	if w.js, err = jetstream.New(nc); err != nil {
		return err
	}
	if _, err := nc.Subscribe(overSubject, func(m *nats.Msg) {
		if w.isFor(string(m.Data)) {
			_ = m.Respond(nil)
			_ = nc.Flush()
			ends <- nil
		}
	}); err != nil {
		return err
	}
	go func() { ends <- w.greet() }()
	for range jobs {
		go func() { ends <- w.take() }()
	}
	return <-ends
}

// isFor reports whether the worker has worked for this collector last, or for none yet.
func (w *worker) isFor(collector string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sender == "" || w.sender == collector
}

// mostIdle is how long a worker waits for a task. One that was started as the collector ended would wait for ever.
const mostIdle = 10 * time.Minute

// greet gives signs of life until there was no task for long.
func (w *worker) greet() error {
	hello, _ := json.Marshal(w.crew) // texts and numbers
	for ; ; time.Sleep(beat) {
		_ = w.nc.Publish(helloSubject, hello)
		w.mu.Lock()
		over := len(w.running) == 0 && time.Since(w.idle) > mostIdle
		w.mu.Unlock()
		if over && !w.nc.IsConnected() {
			return fmt.Errorf("lost the connection to the queue, and got no seeds for %v", mostIdle)
		} else if over {
			fmt.Fprintf(os.Stderr, "no seeds for %v: this worker ends\n", mostIdle)
			return nil
		}
	}
}

// read takes the answers of the processes.
func (w *worker) read(in io.Reader) error {
	for lines := json.NewDecoder(in); ; {
		var text json.RawMessage
		var t spot
		if err := lines.Decode(&text); errors.Is(err, io.EOF) {
			return nil
		} else if err = errors.Join(err, json.Unmarshal(text, &t)); err != nil {
			return fmt.Errorf("a result cannot be read: %w", err)
		}
		w.mu.Lock()
		if answer := w.running[t]; answer != nil {
			answer <- text
		}
		w.mu.Unlock()
	}
}

// take takes one task after the other. It ends with an error only.
func (w *worker) take() error {
	for {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		c, err := w.js.Consumer(ctx, streamName, consumerName)
		cancel()
		for err == nil {
			var batch jetstream.MessageBatch
			if batch, err = c.Fetch(1, jetstream.FetchMaxWait(beat)); err != nil {
				break
			}
			for m := range batch.Messages() {
				if err := w.perform(m); err != nil {
					return err
				}
			}
			err = batch.Error()
		}
		time.Sleep(beat / 10) // there is no collector, or its server is on its way
	}
}

// perform has one task run and its answer told. Only then it is taken from the queue: if this worker dies, another one
// gets it.
func (w *worker) perform(m jetstream.Msg) error {
	from, build := m.Headers().Get(fromHeader), m.Headers().Get(buildHeader)
	var t spot
	if err := json.Unmarshal(m.Data(), &t); err != nil {
		return fmt.Errorf("a task cannot be read: %w", err)
	}
	id, _ := json.Marshal(t) // numbers
	wanted, err := w.nc.Request(askSubject+from, id, patience)
	if err != nil || string(wanted.Data) != "yes" {
		_ = m.Ack() // if it is wanted, it comes again
		return nil
	}
	// Checked only now, because an interrupted run of an earlier build leaves tasks behind.
	if build != w.build {
		_ = m.Nak()
		_ = w.nc.Flush()
		return fmt.Errorf("the seeds are for picklock %s, and this is picklock %s: install the same build", build, w.build)
	}
	answer := make(chan []byte, 1)
	w.mu.Lock()
	busy := w.running[t] != nil // with the same task, or with one of another collector
	if !busy {
		w.running[t], w.sender = answer, from
	}
	w.mu.Unlock()
	if busy {
		return m.NakWithDelay(beat)
	}
	text := w.run(m, answer)
	w.mu.Lock()
	delete(w.running, t)
	w.idle = time.Now()
	w.mu.Unlock()
	if limit := w.nc.MaxPayload(); limit > 0 && int64(len(text)) > limit {
		return fmt.Errorf("a result has %d bytes, and the NATS server takes %d: use a server with a higher max_payload",
			len(text), limit)
	}
	w.tell(from, text)
	_ = m.Ack()
	return nil
}

// run has a process run the task.
func (w *worker) run(m jetstream.Msg, answer <-chan []byte) []byte {
	w.telling.Lock()
	_, _ = w.out.Write(append(m.Data(), '\n')) // if that fails, in ends as well
	w.telling.Unlock()
	for {
		select {
		case text := <-answer:
			return text
		case <-time.After(beat):
			_ = m.InProgress()
		}
	}
}

// tell brings the answer to the collector. One that has died may be followed at once by another that waits for the
// same; otherwise the answer is dropped, and whoever wants it has the task run again.
func (w *worker) tell(collector string, text []byte) {
	for end := time.Now().Add(2 * beat); time.Now().Before(end); time.Sleep(beat / 10) {
		if _, err := w.nc.Request(tellSubject+collector, text, patience); err == nil {
			return
		}
	}
}
