// ranked: answers are counted in the order of seeds, whenever they come

package campaign

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"slices"
)

// spot tells the blocks of a campaign apart.
type spot struct{ row, place int }

// relay is work for a queue: a program that reads tasks as JSON lines from its standard input and writes one answer
// line for each, whoever ran it, and whenever their number changes how many workers there are. What has no answer yet
// is kept here, so that the program may be killed: the next one gets it again.
func (w Workers) relay(ctx context.Context, tasks <-chan task, answers chan<- answer) error {
	open := map[spot]task{}
	why := ""
	for inVain := 0; inVain < queueTries; inVain++ {
		q, err := openQueue(w.Queue())
		if errors.Is(err, errQueueKilled) {
			why = err.Error()
			continue
		} else if err != nil {
			return err
		}
		if q.pass(ctx, open, tasks, answers) {
			inVain = -1
		}
		if ctx.Err() != nil {
			q.close(errors.Is(context.Cause(ctx), errOver))
			return nil
		}
		why = q.close(false)
	}
	return fmt.Errorf("the queue cannot be used: %d times in a row it has ended without a result: %s", queueTries, why)
}

// queueTries is how many programs in a row may end without an answer. Then the next one would as well.
const queueTries = 5

// errQueueKilled is no refusal, so the next program may well start.
var errQueueKilled = errors.New("it was killed while it started")

// queue is the program under way.
type queue struct {
	*process
	results chan answer // closed when the program has ended
	ended   chan struct{}
}

// startQueue reads the standard output, since a queue runs no code under test.
func startQueue(command *exec.Cmd) (io.ReadCloser, error) {
	out, err := command.StdoutPipe()
	if err != nil {
		return nil, err
	}
	return out, command.Start()
}

// openQueue starts the program. It is ready when it has told for the first time how many workers there are.
func openQueue(command *exec.Cmd) (*queue, error) {
	started, err := startProcess(command, startQueue, nil)
	if err != nil {
		return nil, fmt.Errorf("the queue cannot be started: %w", err)
	}
	q := &queue{started, make(chan answer), make(chan struct{})}
	if err := q.answers.Decode(new(answer)); err != nil {
		ended := errors.Is(err, io.EOF)
		if !ended {
			_ = command.Process.Kill()
		}
		why := q.close(false)
		if ended && !command.ProcessState.Exited() {
			return nil, errQueueKilled
		}
		return nil, fmt.Errorf("the queue cannot be used: %s", why)
	}
	go func() {
		defer close(q.results)
		for {
			var a answer
			if q.answers.Decode(&a) != nil {
				return
			}
			select {
			case q.results <- a:
			case <-q.ended:
				return
			}
		}
	}()
	return q, nil
}

// pass hands tasks and answers on until ctx or the program ends. A few more tasks are under way than there are workers,
// so that none has to wait for its next one. It reports whether the program gave any answer.
func (q *queue) pass(
	ctx context.Context, open map[spot]task, tasks <-chan task, answers chan<- answer,
) (answered bool) {
	for _, t := range slices.SortedFunc(maps.Values(open), func(a, b task) int { return a.Place - b.Place }) {
		_ = q.tasks.Encode(t) // when that fails, the program is dying, which its answers tell
	}
	workers := 0
	for {
		ready := tasks
		if len(open) > workers+workers/4 {
			ready = nil
		}
		select {
		case t := <-ready:
			open[spot{t.Row, t.Place}] = t
			_ = q.tasks.Encode(t)
		case a, more := <-q.results:
			if !more {
				return answered
			}
			answered = answered || a.Workers == nil
			if a.Workers != nil {
				workers = *a.Workers
			} else if t, missing := open[spot{a.Row, a.Place}]; !missing {
				continue // it came before
			} else if a.Catch == nil && !a.Halt && a.Ran != t.Seeds.Len() {
				_ = q.tasks.Encode(t) // that is no answer
				continue
			}
			select {
			case answers <- a:
				if a.Workers == nil {
					delete(open, spot{a.Row, a.Place})
				}
			case <-ctx.Done():
				return answered
			}
		case <-ctx.Done():
			return answered
		}
	}
}

// close ends the program with its input. If all is over it sends the workers home first; else they wait for the next
// program. It returns why the program ended.
func (q *queue) close(over bool) (why string) {
	close(q.ended)
	if over {
		_, _ = io.WriteString(q.in, `{"over":true}`+"\n")
	}
	q.in.Close()
	_ = q.command.Wait() // how it ended is told by its state
	return cmp.Or(q.errors.text(), q.command.ProcessState.String())
}

// Serve runs the tasks that a queue hands to this machine, as many at a time as there are workers, until in ends.
func (w Workers) Serve(ctx context.Context, in io.Reader, out io.Writer) error {
	ctx, cancel := context.WithCancel(ctx)
	tasks, answers, failed, wait := w.begin(ctx)
	defer wait()
	defer cancel()
	read := make(chan error, 1)
	go func() { read <- readTasks(ctx, in, tasks) }()
	results := json.NewEncoder(out)
	for {
		select {
		case a := <-answers:
			if err := results.Encode(a); err != nil {
				return fmt.Errorf("a result cannot be sent to the queue: %w", err)
			}
		case err := <-read:
			return err
		case err := <-failed:
			return err
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func readTasks(ctx context.Context, in io.Reader, tasks chan<- task) error {
	for lines := json.NewDecoder(in); ; {
		var t task
		if err := lines.Decode(&t); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return fmt.Errorf("the queue's task cannot be read: %w", err)
		}
		select {
		case tasks <- t:
		case <-ctx.Done():
			return nil
		}
	}
}
