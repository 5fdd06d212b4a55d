package stats

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// Tally says which runs a figure is about.
type Tally struct {
	Seeds         SeedSet
	Configuration string
	Runs          int
	Shrunk        int // their seeds mean nothing
	Failed        int // could not be finished
	Results       map[checker.Result]int
}

// Fingerprint tells configurations apart: eight hexadecimal digits.
func Fingerprint(parts []string) string {
	slices.Sort(parts)
	sum := sha256.Sum256([]byte(strings.Join(slices.Compact(parts), "\x00")))
	return hex.EncodeToString(sum[:4])
}

// String is a sentence for a page.
func (t Tally) String() string { return t.Counts() + "; configuration " + t.Configuration + "." }

// Counts is the part of it that a reader of a caption can use.
func (t Tally) Counts() string {
	noun := "Seed "
	seeds := t.Seeds.String()
	if strings.ContainsAny(seeds, "-,") {
		noun = "Seeds "
	}
	text := noun + seeds + ", " + quantity.Plural(int64(t.Runs), "run")
	if t.Shrunk > 0 && len(t.Seeds) == 0 {
		text = quantity.Plural(t.Shrunk, "shrunk run")
	} else if t.Shrunk > 0 {
		text += fmt.Sprintf(", %d of them shrunk", t.Shrunk)
	}
	if t.Failed > 0 {
		text += fmt.Sprintf(", %d unfinished and excluded", t.Failed)
	}
	for _, r := range []struct {
		result checker.Result
		words  string
	}{
		{checker.Violated, "with a violation of any property"},
		{checker.Unknown, "unknown"},
		{"", "not checked"},
	} {
		if n := t.Results[r.result]; n > 0 {
			text += fmt.Sprintf(", %d %s", n, r.words)
		}
	}
	return text
}
