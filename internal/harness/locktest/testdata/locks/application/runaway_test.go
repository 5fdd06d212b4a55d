package application

import (
	"context"
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock"
)

// renewing starts a renewer for each hold, or wrongly for each attempt.
func renewing(m *picklock.Machine, eachAttempt bool) picklock.Mutex {
	db, keys, token, stop := m.Redis(), []string{m.Key()}, "", func() {}
	return picklock.Mutex{
		Lock: func(ctx context.Context) error {
			for token = rand.Text(); ; time.Sleep(250 * time.Millisecond) {
				won, err := db.SetNX(ctx, keys[0], token, time.Second).Result()
				if won || eachAttempt {
					held, cancel := context.WithCancel(context.Background())
					stop = cancel
					go func(token string) {
						for ; held.Err() == nil; time.Sleep(250 * time.Millisecond) {
							db.Eval(held, renew, keys, token)
						}
					}(token)
				}
				if won || err != nil {
					return err
				}
			}
		},
		Unlock: func(ctx context.Context) error { stop(); return db.Eval(ctx, release, keys, token).Err() },
	}
}

func renewIn(t *testing.T, scenario string, eachAttempt bool) {
	in(t, scenario)
	picklock.Test(t, picklock.Lock{Lease: time.Second, Renews: true, New: func(m *picklock.Machine) (picklock.Mutex, error) {
		return renewing(m, eachAttempt), nil
	}})
}

func TestRenewerPerHold(t *testing.T) { renewIn(t, "long-wait.yaml", false) }
func TestRenewersGrow(t *testing.T)   { renewIn(t, "long-wait.yaml", true) }
func TestRenewersStay(t *testing.T)   { renewIn(t, "heedless", true) }

func endless(t *testing.T, step func()) {
	contend(t, func(*picklock.Machine) call {
		return func(context.Context) error {
			for {
				step()
			}
		}
	})
}

func TestEndlessSleeps(t *testing.T) { endless(t, func() { time.Sleep(time.Microsecond) }) }

func TestEndlessGrowth(t *testing.T) {
	var kept []string
	endless(t, func() {
		kept = append(kept, strings.Repeat("x", 9000))
		fmt.Println(kept[0])
	})
}
