// Package recorded stores a failing run with its evidence, so that a test can explain it without a simulation.
package recorded

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"regexp"
	"strings"

	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/evidence"
	"github.com/picklock-dev/picklock/checker/history"
)

// Extension ends the name of a run's file.
const Extension = ".json.gz"

// Run is one violation, with all that its cause is derived from.
type Run struct {
	cause.Violated

	// Row names the row of the corpus that has made it.
	Row      string
	History  *history.History `json:"-"`
	Evidence *evidence.Log
}

type stored struct {
	Run

	Events string
}

var sourcePath = regexp.MustCompile(`(/[\w.@!-]+){2,}\.(go|s)\b`)

// Encode returns the content of the run's file. portable rewrites the paths of source files.
func (r Run) Encode(portable func(path string) string) ([]byte, error) {
	var events strings.Builder
	if err := history.Encode(&events, r.History); err != nil {
		return nil, err
	}
	text, err := json.Marshal(stored{r, events.String()})
	if err != nil {
		return nil, err
	}
	var content bytes.Buffer
	packer := gzip.NewWriter(&content)
	_, err = io.WriteString(packer, sourcePath.ReplaceAllStringFunc(string(text), portable))
	err = errors.Join(err, packer.Close())
	return content.Bytes(), err
}

// Decode reads what Encode has returned.
func Decode(content io.Reader) (Run, error) {
	text, err := gzip.NewReader(content)
	if err != nil {
		return Run{}, err
	}
	var s stored
	if err := json.NewDecoder(text).Decode(&s); err != nil {
		return Run{}, err
	}
	h, err := history.Decode(strings.NewReader(s.Events))
	s.History = &h
	return s.Run, err
}
