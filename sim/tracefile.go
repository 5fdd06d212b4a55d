package sim

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
)

// ReadJSONL reads what WriteJSONL wrote. An error names the line. The trace has entries only: it can be compared and
// written again, but it has no hash.
func ReadJSONL(r io.Reader) (*Trace, error) {
	t := &Trace{mode: Full}
	lines := bufio.NewReader(r)
	for number := 1; ; number++ {
		line, err := lines.ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if line = bytes.TrimSpace(line); len(line) > 0 {
			entry, failure := parseEntry(line)
			if failure != nil {
				return nil, fmt.Errorf("line %d: %w", number, failure)
			}
			if entry.Index != uint64(len(t.Entries)+1) {
				return nil, fmt.Errorf("line %d: the index is %d; a trace counts its entries from 1", number, entry.Index)
			}
			if entry.Cause >= entry.Index {
				return nil, fmt.Errorf("line %d: its cause, %d, does not come before it", number, entry.Cause)
			}
			t.Entries = append(t.Entries, entry)
		}
		if err != nil {
			t.count = uint64(len(t.Entries))
			return t, nil
		}
	}
}

// parseEntry reads one line.
func parseEntry(line []byte) (e Entry, err error) {
	err = json.Unmarshal(line, &e)
	if err == nil && e.Kind == 0 {
		err = unknownKind("")
	}
	if _, isKind := err.(unknownKind); err != nil && !isKind {
		err = errors.New("not a trace entry: want one JSON object per line")
	}
	return e, err
}
