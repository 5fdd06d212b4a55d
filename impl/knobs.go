package impl

import (
	"fmt"
	"strconv"
	"time"

	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// KnobReader reads the knobs of one lock and keeps the first error, so that a constructor asks once, at the end.
type KnobReader struct {
	entry  Entry
	values map[string]string
	err    error
}

// ReadKnobs returns a reader of the knobs that settings gives, with the entry's defaults for the others.
func (e Entry) ReadKnobs(s Settings) *KnobReader { return &KnobReader{entry: e, values: s.Knobs} }

// Err returns the first error: a value that does not parse or is out of range, or a knob that the entry lacks.
func (r *KnobReader) Err() error { return r.err }

// Duration reads a duration such as "250ms" between least and most.
func (r *KnobReader) Duration(name string, least, most time.Duration) time.Duration {
	text := r.Text(name)
	d, err := quantity.ParseDuration(text)
	if err != nil || d < least || d > most {
		r.fail(name, text, fmt.Sprintf("a duration from %v to %v", least, most))
		return least
	}
	return d
}

// Integer reads a whole number between least and most.
func (r *KnobReader) Integer(name string, least, most int64) int64 {
	text := r.Text(name)
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil || n < least || n > most {
		r.fail(name, text, fmt.Sprintf("a whole number from %d to %d", least, most))
		return least
	}
	return n
}

// Choice reads one of two words.
func (r *KnobReader) Choice(name, one, other string) string {
	text := r.Text(name)
	if text != one && text != other {
		r.fail(name, text, fmt.Sprintf("%q or %q", one, other))
	}
	return text
}

// Text reads any text.
func (r *KnobReader) Text(name string) string {
	if value, set := r.values[name]; set {
		return value
	}
	for _, knob := range r.entry.Knobs {
		if knob.Name == name {
			return knob.Default
		}
	}
	return ""
}

func (r *KnobReader) fail(name, text, want string) {
	if r.err == nil {
		r.err = fmt.Errorf("%s: option %s is %q; it must be %s", r.entry.Name, name, text, want)
	}
}
