// Package polling decides how long a waiter pauses between two attempts to acquire a lock.
package polling

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"io"
	"math/big"
	"math/bits"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/impl/internal/locker"
	"github.com/picklock-dev/picklock/internal/base/quantity"
)

// The names of the options. The first pause can have another name, see Options.
const (
	retry    = "retry"
	retryMax = "retry-max"
	jitter   = "jitter"
)

// million is a jitter of 100 %. Whole numbers give the same pauses on every processor.
const million = 1_000_000

// Options has the defaults of one lock's policy.
type Options struct {
	Retry, RetryMax, Jitter string
	// RetryName is what the lock calls the option "retry"; "" = that.
	RetryName string
	// Shortest and Longest bound the first pause.
	Shortest, Longest time.Duration
}

func (o Options) retryName() string { return cmp.Or(o.RetryName, retry) }

// Knobs describes the options for the lock's entry in the catalogue.
func (o Options) Knobs() []impl.Knob {
	return []impl.Knob{
		{Name: o.retryName(), Default: o.Retry, About: "the pause after the first failed attempt"},
		{Name: retryMax, Default: o.RetryMax, About: "each further pause doubles, up to this; 0s: all pauses are equal"},
		{Name: jitter, Default: o.Jitter, About: "each pause is shortened by a random share of itself, up to this one"},
	}
}

// Read returns the policy that the settings choose.
func (o Options) Read(entry impl.Entry, env impl.Environment, settings impl.Settings) (Policy, error) {
	knobs := entry.ReadKnobs(settings)
	p := Policy{
		First:  knobs.Duration(o.retryName(), o.Shortest, o.Longest),
		most:   knobs.Duration(retryMax, 0, o.Longest),
		random: env.Random,
	}
	if err := knobs.Err(); err != nil {
		return Policy{}, err
	}
	var valid bool
	p.jitter, valid = parseShare(knobs.Text(jitter))
	_, retryGiven := settings.Knobs[o.retryName()]
	switch {
	case !valid:
		return Policy{}, fmt.Errorf("%s: option %s is %q; it must be a share of the pause, from 0%% to 100%%",
			entry.Name, jitter, knobs.Text(jitter))
	case p.First == 0 && !retryGiven && (p.most > 0 || p.jitter > 0): // a sweep of them would be a flat line
		return Policy{}, fmt.Errorf("%s: it has no pause that %s or %s could change; also set %s, such as %[4]s=20ms",
			entry.Name, retryMax, jitter, o.retryName())
	case p.jitter > 0:
		return p, locker.CheckEnvironment(entry.Name, env, locker.NeedRandom)
	}
	return p, nil
}

// parseShare reads a percentage as millionths. Zero needs no unit.
func parseShare(text string) (millionths uint64, valid bool) {
	amount, numeric := quantity.ParseAmount(text)
	if !numeric || amount.Low.Cmp(amount.High) != 0 || amount.Unit != quantity.Percent && !amount.IsZero() {
		return 0, false
	}
	if amount.Low.Sign() < 0 || amount.Low.Cmp(big.NewRat(100, 1)) > 0 {
		return 0, false
	}
	n, _ := amount.Times(million / 100)
	return uint64(n), true
}

// Policy gives the pauses of a waiting call. With retry=10ms, retry-max=30ms and jitter=50%, they are drawn from 5 to
// 10 ms, then from 10 to 20 ms, and from then on from 15 to 30 ms.
type Policy struct {
	// First is the first pause before jitter. With 0, the waiter never pauses.
	First time.Duration

	most   time.Duration // 0 = the pause does not double
	jitter uint64        // in millionths
	random io.Reader
}

// After returns the pause that follows one, before jitter.
func (p Policy) After(pause time.Duration) time.Duration {
	if p.most == 0 {
		return pause
	}
	return min(2*pause, p.most)
}

// Draw shortens a pause by the jitter, so that contenders do not stay in step. Without jitter it reads no randomness.
func (p Policy) Draw(pause time.Duration) (time.Duration, error) {
	if p.jitter == 0 {
		return pause, nil
	}
	var draw [8]byte
	if _, err := io.ReadFull(p.random, draw[:]); err != nil {
		return 0, fmt.Errorf("drawing a pause: %w", err)
	}
	high, low := bits.Mul64(uint64(pause), p.jitter)
	spread, _ := bits.Div64(high, low, million)
	part, _ := bits.Mul64(spread, binary.BigEndian.Uint64(draw[:]))
	return pause - time.Duration(part), nil
}
