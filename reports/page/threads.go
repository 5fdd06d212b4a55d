package page

import (
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/ledger"
	"github.com/picklock-dev/picklock/reports/spacetime"
)

// thread names the lane of a process, such as c1/2. A trace knows only machines, so without evidence of who sent a
// request the threads of a machine share its lane.
func (m *pageMaker) thread(process int) string {
	if m.ledger == nil {
		return m.c.Machine(process)
	}
	name, _, _ := strings.Cut(m.c.Name(process), " (") // a restarted process keeps the lane
	return name
}

// splitThreads moves calls, their requests and the replies from the lane of their machine to that of their thread, and
// extends the faults of a machine over its threads.
func (m *pageMaker) splitThreads() {
	if m.ledger == nil {
		return
	}
	moves := m.threadMessages()
	for i := range m.events {
		if e := &m.events[i]; e.ByClient() && m.page.Events[m.row[i]].Entry == 0 {
			moves[m.row[i]] = m.processLane(e.Process)
		}
	}
	for row := range m.page.Events {
		e := &m.page.Events[row]
		thread, moved := moves[row]
		if e.Kind == spacetime.Deliver || e.Kind == spacetime.Drop {
			thread, moved = moves[e.Cause]
		}
		if !moved || !m.isFurtherThread(thread) {
			continue
		}
		switch m.lane(m.page.Lanes[thread].Machine) {
		case e.Lane:
			e.Lane = thread
		case e.Peer:
			e.Peer = thread
		}
	}
	for i := range m.page.Bands {
		band := &m.page.Bands[i]
		for thread, lane := range m.page.Lanes {
			if m.isFurtherThread(thread) && slices.Contains(band.Lanes, m.lane(lane.Machine)) {
				band.Lanes = append(band.Lanes, thread)
			}
		}
	}
}

func (m *pageMaker) isFurtherThread(lane int) bool {
	return lane != spacetime.None && m.page.Lanes[lane].Machine != ""
}

// threadMessages maps the Send events of further threads' requests and replies to the lanes of those threads.
func (m *pageMaker) threadMessages() map[int]int {
	lanes := map[int]int{}
	for _, e := range m.ledger.Entries {
		thread := m.senderLane(e)
		if !e.IsRequest() || len(e.Args) == 0 || !m.isFurtherThread(thread) {
			continue
		}
		if send := m.sendOf(e.Client, e.Server, e.Args[0], e.Sent, e.Time); send != spacetime.None {
			lanes[send], lanes[m.replyTo(m.arrivalOf(send), e.Time)] = thread, thread
		}
	}
	delete(lanes, spacetime.None)
	return lanes
}

// senderLane is the lane of the thread that sent a request, or that of its machine if the thread is not known.
func (m *pageMaker) senderLane(e *ledger.Entry) int {
	if e.Process == ledger.None {
		return m.lane(e.Client)
	}
	return m.processLane(e.Process)
}
