// Package foreign reads and writes histories in the formats of Jepsen and other tools. See docs/guides/histories.md.
//
// An error is one line that names the line of the file. Whatever a file leaves open, and the reader had to decide, is
// listed in Recording.Assumed.
package foreign

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// Format is a file format for histories.
type Format string

// The formats that Read accepts.
const (
	Auto      Format = "auto"
	Picklock  Format = "picklock"
	EDN       Format = "edn"        // Jepsen and Knossos operations
	JSON      Format = "json"       // the same as JSON
	AtlasDB   Format = "atlasdb"    // AtlasDB's lock test, which encodes outcomes in values
	JepsenLog Format = "jepsen-log" // jepsen.log and history.txt
)

// ParseFormat looks a format up by name.
func ParseFormat(name string) (Format, error) {
	format := Format(strings.ToLower(name))
	if !slices.Contains([]Format{Auto, Picklock, EDN, JSON, AtlasDB, JepsenLog}, format) {
		return "", fmt.Errorf("unknown format %q: want auto, picklock, edn, json, atlasdb or jepsen-log", name)
	}
	return format, nil
}

// Recording is a history with what was assumed in reading it.
type Recording struct {
	history.History
	Format  Format
	Object  Object
	Assumed Assumptions

	origins  []origin      // by position; nil in picklock's format
	givenUp  map[int]bool  // by position: the renewals of unknown outcome that --refusal has made refusals
	timeUnit time.Duration // 0 = not given
}

// sniffed is how many bytes decide the format.
const sniffed = 1 << 16

// Read reads and validates a history.
func Read(r io.Reader, format Format) (*Recording, error) { return ReadInUnit(r, format, 0) }

// ReadInUnit is Read for another tool's file with a certain unit of time. Zero stands for nanoseconds.
func ReadInUnit(r io.Reader, format Format, unit time.Duration) (recording *Recording, err error) {
	in := bufio.NewReaderSize(textfile.NewReader(r), sniffed)
	if format == Auto || format == "" {
		format, err = sniff(in)
	} else {
		format, err = ParseFormat(string(format))
	}
	if err != nil {
		return nil, err
	}
	imported := newImporter(format)
	imported.unit = unit
	switch format {
	case Picklock:
		h, err := history.Decode(in)
		if err != nil {
			return nil, err
		}
		recording, err = readPicklock(h)
		if err == nil {
			recording.timeUnit = unit
		}
		return recording, err
	case JepsenLog:
		err = readLog(in, imported.add)
	default:
		err = readRecords(in, format != EDN, imported.add)
	}
	if err == nil {
		recording, err = imported.recording()
	}
	if err != nil {
		return nil, fmt.Errorf("%s history: %w", format, err)
	}
	return recording, nil
}

// readPicklock interprets what other tools write in picklock's format, and picklock itself does not.
func readPicklock(h history.History) (*Recording, error) {
	m, renewing := newImporter(Picklock), map[int]bool{}
	for i := range h.Events {
		e := &h.Events[i]
		if e.ByClient() && e.F == history.Renew && (e.Type == history.Invoke || renewing[e.Process]) {
			e.F, renewing[e.Process] = history.Extend, e.Type == history.Invoke
			m.assume(fmt.Sprintf(renewal, history.Renew))
		} else if e.F == cas && e.Type == history.Fail {
			e.Inconclusive = true
			m.assumed.add(InconclusiveCAS, failedCAS)
		}
	}
	if len(renewing) > 0 {
		if err := h.Validate(); err != nil {
			return nil, fmt.Errorf("history: %w", err)
		}
	}
	return newRecording(h, Picklock, m.assumed), nil
}

// sniff detects the format without consuming input.
func sniff(r *bufio.Reader) (Format, error) {
	b, err := r.Peek(sniffed)
	if err != nil && !errors.Is(err, io.EOF) {
		return "", fmt.Errorf("history: line 1: %w", err)
	}
	start := bytes.TrimLeft(b, " \t\n,")
	first, _, _ := bytes.Cut(start, []byte{'\n'})
	inner := bytes.TrimLeft(start, " \t\n[{")
	switch {
	case len(start) == 0:
		return "", errors.New("history: line 1: the file is empty")
	case start[0] == '{' && bytes.Contains(first, []byte(`"schema"`)) && bytes.Contains(first, []byte("-history")):
		return Picklock, nil
	case bytes.ContainsAny(start[:1], "{[") && bytes.HasPrefix(inner, []byte{'"'}):
		if bytes.Contains(b, []byte(`"query-params"`)) {
			return AtlasDB, nil
		}
		return JSON, nil
	case bytes.ContainsAny(start[:1], "{[(#;"):
		return EDN, nil
	case bytes.HasPrefix(start, []byte("INFO")), bytes.ContainsAny(start[:1], ":0123456789"):
		return JepsenLog, nil
	}
	return "", fmt.Errorf("history: line 1: not a history in a known format: it begins with %.12q", first)
}
