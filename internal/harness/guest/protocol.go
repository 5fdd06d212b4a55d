package guest

import (
	"encoding/hex"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// event is what the host tells a machine.
type event struct {
	verb   string
	id     int64
	fields []string
}

func newEvent(verb string, id int64, fields ...string) event { return event{verb, id, fields} }

// stamp says which machine an event is for, and what its clocks show.
type stamp struct{ machine, monotonic, wall int64 }

func (e event) appendTo(line []byte, at stamp) []byte {
	for _, n := range [...]int64{at.machine, at.monotonic, at.wall} {
		line = append(strconv.AppendInt(line, n, 10), ' ')
	}
	line = strconv.AppendInt(append(append(line, e.verb...), ' '), e.id, 10)
	for _, field := range e.fields {
		line = append(append(line, ' '), field...)
	}
	return append(line, '\n')
}

func encode(text string) string { return hex.EncodeToString([]byte(text)) }
func decimal(n int64) string    { return strconv.FormatInt(n, 10) }

// micros converts a span of the protocol. Spans beyond a year are a year, so that sums do not overflow.
func micros(n int64) time.Duration {
	const year = int64(365 * 24 * time.Hour / time.Microsecond)
	return time.Duration(min(max(n, -year), year)) * time.Microsecond
}

// action is what a machine asks of the host.
type action struct {
	verb         string
	id, number   int64
	word         string
	text, detail string

	value, expected string // of an access
}

// shapes lists the fields of each action: id, number, word, text, detail, value, expected.
var shapes = map[string]string{
	"lock": "it", "declare": "itd", "attribute": "itd", "source": "it", "described": "i", "latest": "i",
	"from": "itd", "dial": "itn", "write": "intd", "keepalive": "in", "close": "i", "unmatched": "itd",
	"parameter": "it", "file": "iwt", "read": "iwt", "called": "i", "value": "it",
	"backoff": "i", "point": "it", "return": "iwt", "until": "in", "token": "in", "lost": "i",
	"job": "it", "leader": "it", "work": "ind", "leave": "i", "duty": "id", "access": "inwtved",
	"effect": "ind", "item": "ind", "looped": "i", "lockkey": "it", "drafted": "it", "alive": "iw", "ignored": "i",
	"misused": "itd", "stubbed": "i",
	"log": "it", "raised": "itd", "abort": "iwtd", "refuse": "itd", "unloaded": "itd", "idle": "i",
	"busy": "i", "broken": "i", "blocked": "id", "starving": "id", "resumed": "i",
}

func parseAction(line string) (a action, err error) {
	verb, rest, _ := strings.Cut(strings.TrimSuffix(line, "\n"), " ")
	shape := shapes[verb]
	if len(shape) != strings.Count(rest, " ")+1 {
		return a, fmt.Errorf("malformed action %.80q", line)
	}
	a.verb = verb
	for _, kind := range shape {
		var field string
		switch field, rest, _ = strings.Cut(rest, " "); kind {
		case 'i':
			a.id, err = strconv.ParseInt(field, 10, 64)
		case 'n':
			a.number, err = strconv.ParseInt(field, 10, 64)
		case 'w':
			a.word = field
		case 't':
			a.text, err = decode(field)
		case 'v':
			a.value, err = decode(field)
		case 'e':
			a.expected, err = decode(field)
		case 'd':
			a.detail, err = decode(field)
		}
		if err != nil {
			return a, fmt.Errorf("malformed action %.80q: %w", line, err)
		}
	}
	return a, nil
}

func decode(field string) (string, error) {
	text, err := hex.DecodeString(field)
	return string(text), err
}
