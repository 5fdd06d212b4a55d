package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/picklock-dev/picklock/sim"
)

// operand is a part of a step's text.
type operand struct {
	read  func(s *Step, words []string) (rest []string, err error)
	write func(Step) string // "" leaves it out
	// draw fills it in for a random program; nil leaves it out there.
	draw func(*Step, *dice)
}

// howLong is "D".
var howLong = operand{
	read: func(s *Step, words []string) (_ []string, err error) {
		if len(words) != 1 {
			return nil, fmt.Errorf("want %q and a duration, such as %q", s.Verb, s.Verb+" 1s..3s")
		}
		s.For, err = parseRange(words[0])
		return nil, err
	},
	write: func(s Step) string { return rangeText(s.For) },
	draw:  func(s *Step, d *dice) { s.For = d.span(false) },
}

// timeout is "[for D]".
var timeout = operand{
	read: func(s *Step, words []string) (_ []string, err error) {
		if len(words) < 2 || words[0] != "for" {
			return words, nil
		}
		s.For, err = parseSpans(words[1], parseWait)
		s.Timed = s.Verb == Lock
		return words[2:], err
	},
	write: func(s Step) string {
		if !s.Timed && s.For == (sim.Range{}) {
			return ""
		}
		return "for " + rangeText(s.For)
	},
	draw: func(s *Step, d *dice) {
		switch {
		case d.Chance(1, 2):
			return
		case d.depth > 0: // a re-entry must succeed, so it needs time for its requests
			s.For = sim.Fixed(d.lease)
		default:
			s.For = d.span(true)
			s.For.Min, s.For.Max = max(s.For.Min, leastTimeout), max(s.For.Max, leastTimeout)
		}
		s.Timed = s.Verb == Lock
	},
}

// levels is "N..M".
var levels = operand{
	read: func(s *Step, words []string) (_ []string, err error) {
		if len(words) == 0 {
			return nil, fmt.Errorf("want the nesting depth, such as %q", "nest 0..4 for 5s")
		}
		s.Levels, err = parseLevels(words[0])
		return words[1:], err
	},
	write: func(s Step) string { return fmt.Sprintf("%d..%d", s.Levels[0], s.Levels[1]) },
	draw:  func(s *Step, d *dice) { s.Levels = [2]int64{1, d.Between(1, 3)} },
}

// onKeys is "[on KEY...]".
var onKeys = operand{
	read: func(s *Step, words []string) ([]string, error) {
		if len(words) == 0 || words[0] != "on" {
			return words, nil
		}
		keys := words[1:]
		bad := len(keys) == 0
		for i, key := range keys {
			bad = bad || !IsName(key) || key == "for" || key == "until" || slices.Contains(keys[:i], key)
		}
		if bad {
			return nil, fmt.Errorf("want different keys at its end, as in %q", "lock for 1s on a b")
		}
		s.Keys = strings.Join(keys, " ")
		return nil, nil
	},
	write: func(s Step) string {
		if s.Keys == "" {
			return ""
		}
		return "on " + s.Keys
	},
	draw: func(s *Step, d *dice) { s.Keys = d.keys },
}

var (
	untilAnswered = phrase("until answered", func(s *Step) *bool { return &s.Retry })
	withRetry     = phrase("with retry", func(s *Step) *bool { return &s.Again })
)

// retries is "[with retry|until answered]".
var retries = operand{
	read: func(s *Step, words []string) ([]string, error) {
		if rest, err := withRetry.read(s, words); s.Again {
			return rest, err
		}
		return untilAnswered.read(s, words)
	},
	write: func(s Step) string { return cmp.Or(untilAnswered.write(s), withRetry.write(s)) },
	// No lock can tell a repeated inner release from the next one.
	draw: func(s *Step, d *dice) { s.Again = d.depth == 0 && d.Chance(1, 4) },
}

// phrase is optional words that set a field.
func phrase(text string, field func(*Step) *bool) operand {
	want := strings.Fields(text)
	return operand{
		read: func(s *Step, words []string) ([]string, error) {
			if len(words) < len(want) || !slices.Equal(words[:len(want)], want) {
				return words, nil
			}
			*field(s) = true
			return words[len(want):], nil
		},
		write: func(s Step) string {
			if *field(&s) {
				return text
			}
			return ""
		},
	}
}
