package spacetime

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"time"
)

// Entry is one entry of an engine's trace.
type Entry struct {
	Index uint64        `json:"index"`
	Time  time.Duration `json:"time"`
	Kind  Kind          `json:"kind"`
	From  string        `json:"from"`
	To    string        `json:"to"`
	Cause uint64        `json:"cause"`
	Skew  time.Duration `json:"skew"`
	Text  string        `json:"text"`
}

// entryKinds are the kinds of entries, as they stand in a trace.
var entryKinds = []string{Send: "send", Deliver: "deliver", Drop: "drop", Timer: "timer", Node: "node", Note: "note"}

// UnmarshalText reads the kind of an entry.
func (k *Kind) UnmarshalText(text []byte) error {
	place := slices.Index(entryKinds, string(text))
	if *k = Kind(place); place < 0 {
		return fmt.Errorf("%q is not a kind of trace entry", text)
	}
	return nil
}

// ReadTrace reads a trace as the engine writes it: one JSON object a line.
func ReadTrace(r io.Reader) ([]Entry, error) {
	var entries []Entry
	for lines := json.NewDecoder(r); ; {
		var e Entry
		if err := lines.Decode(&e); errors.Is(err, io.EOF) {
			return entries, nil
		} else if err != nil {
			return nil, fmt.Errorf("trace: entry %d: %w", len(entries)+1, err)
		}
		entries = append(entries, e)
	}
}
