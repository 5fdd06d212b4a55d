package scenarios

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/base/quantity"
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
		case d.crossesKeys: // two threads may name their keys in opposite orders
			s.For = sim.Fixed(max(d.lease/4, leastTimeout))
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

// GatheredKeys is how many keys the threads of a run gather from.
const GatheredKeys = 48

// keyCount is "N..M keys".
var keyCount = operand{
	read: func(s *Step, words []string) (_ []string, err error) {
		if len(words) < 2 || words[1] != "keys" {
			return nil, fmt.Errorf("want how many keys and for how long, such as %q", "gather 4..16 keys for 1s")
		}
		if s.Levels, err = parseLevels(words[0]); err != nil || s.Levels[1] > GatheredKeys {
			return nil, fmt.Errorf("%s keys: want a range of 0 to %d such as 4..16", words[0], GatheredKeys)
		}
		return words[2:], nil
	},
	write: func(s Step) string { return levels.write(s) + " keys" },
	draw:  func(s *Step, d *dice) { s.Levels = [2]int64{1, d.Between(2, 12)} },
}

// heldFor is "for D".
var heldFor = operand{
	read: func(s *Step, words []string) (_ []string, err error) {
		if len(words) < 2 || words[0] != "for" {
			return nil, fmt.Errorf("want how long to hold them, such as %q", "for 1s")
		}
		s.For, err = parseRange(words[1])
		return words[2:], err
	},
	write: func(s Step) string { return "for " + rangeText(s.For) },
	draw:  howLong.draw,
}

// withLease is "[with lease D]".
var withLease = operand{
	read: func(s *Step, words []string) (_ []string, err error) {
		if len(words) < 3 || words[0] != "with" || words[1] != "lease" {
			return words, nil
		}
		if s.Lease, err = parseSpan(words[2]); err == nil && s.Lease < time.Millisecond {
			err = fmt.Errorf("lease %q: want 1ms or more", words[2])
		}
		return words[3:], err
	},
	write: func(s Step) string {
		if s.Lease == 0 {
			return ""
		}
		return "with lease " + s.Lease.String()
	},
	draw: func(s *Step, d *dice) {
		if d.lock.LeasePerCall && d.Chance(1, 2) {
			s.Lease = max(d.lease*time.Duration(d.Between(2, 3))/4, time.Millisecond)
		}
	},
}

// withPermits is "[with N permits]".
var withPermits = operand{
	read: func(s *Step, words []string) (_ []string, err error) {
		if len(words) < 3 || words[0] != "with" || words[2] != "permits" && words[2] != "permit" {
			return words, nil
		}
		if s.Permits, err = strconv.Atoi(words[1]); err != nil || s.Permits < 1 || s.Permits > impl.MaxPermits {
			return nil, fmt.Errorf("%s permits: want 1 to %d", words[1], impl.MaxPermits)
		}
		return words[3:], nil
	},
	write: func(s Step) string {
		if s.Permits == 0 {
			return ""
		}
		return "with " + quantity.Plural(s.Permits, "permit")
	},
	draw: func(s *Step, d *dice) {
		if d.lock.PermitsPerCall && d.Chance(1, 2) {
			s.Permits = int(d.Between(2, int64(d.lock.Permits)))
		}
	},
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

var (
	andCancel  = phrase("and cancel", func(s *Step) *bool { return &s.Cancels })
	andTimeOut = phrase("and time out", func(s *Step) *bool { return &s.TimesOut })
)

// contextEnd is "[and cancel|and time out]".
var contextEnd = operand{
	read: func(s *Step, words []string) ([]string, error) {
		rest, err := andCancel.read(s, words)
		if s.Cancels {
			return rest, err
		}
		return andTimeOut.read(s, words)
	},
	write: func(s Step) string { return cmp.Or(andCancel.write(s), andTimeOut.write(s)) },
}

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
