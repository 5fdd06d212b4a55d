package corpus

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/impl"
)

// shop has request handlers with one switch for each bug.
type shop struct {
	m      *picklock.Machine
	db     *redis.Client
	store  *picklock.Store
	bug    string
	inside atomic.Bool
}

// handlerDesign declares one method of shop as a concurrent job. Unless declare says otherwise, its invariant is that
// no invoice number was given twice.
func handlerDesign(name string, handle func(*shop, context.Context) error, declare func(*picklock.Job)) *design {
	return &design{name: name, quiet: true, function: func(bug, name string) (impl.Entry, error) {
		job := picklock.Job{Lease: jobLease, Longest: jobLease / 10, Concurrent: true, Invariant: uniqueInvoices}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			// The default timeout at a lease of 1 s. It has to scale, or a request could never outlast the lease.
			db := variant.client(m, func(o *redis.Options) { o.ReadTimeout = 5 * jobLease })
			s := &shop{m: m, db: db, store: m.Store(), bug: bug}
			return func(ctx context.Context) error { return handle(s, ctx) }, nil
		}
		if declare != nil {
			declare(&job)
		}
		return job.Entry(name)
	}}
}

func uniqueInvoices(ctx context.Context, m *picklock.Machine) error {
	issued := strings.Fields(m.Store().Get(ctx, "invoices"))
	if slices.Sort(issued); len(slices.Compact(slices.Clone(issued))) < len(issued) {
		return fmt.Errorf("an invoice was issued twice: %v", issued)
	}
	return nil
}

// drainedInvoices is uniqueInvoices, but takes what it reads.
func drainedInvoices(ctx context.Context, m *picklock.Machine) error {
	defer m.Store().Put(ctx, "invoices", "")
	return uniqueInvoices(ctx, m)
}

// locked runs a section under the lock of a name, or skips it.
func (s *shop) locked(ctx context.Context, name string, section func() error) error {
	owner := rand.Text()
	if s.bug == "token of the process" {
		owner = s.m.Name()
	}
	if mine, err := s.db.SetNX(ctx, jobKey+name, owner, jobLease).Result(); !mine {
		return err
	}
	defer s.db.Eval(context.WithoutCancel(ctx), deleteIfMine, []string{jobKey + name}, owner)
	return section()
}

func (s *shop) next(ctx context.Context) string {
	if s.bug == "reads a replica" {
		return strconv.Itoa(len(strings.Fields(s.store.GetLagging(ctx, "invoices", jobLease/4))))
	}
	return strconv.Itoa(len(strings.Fields(s.store.Get(ctx, "invoices"))))
}

func (s *shop) issue(ctx context.Context, number string) {
	s.store.Update(ctx, "invoices", func(old string) string { return strings.TrimSpace(old + " " + number) })
}

// invoice gives out the next number.
func (s *shop) invoice(ctx context.Context) error {
	number := ""
	if s.bug == "reads before the lock" {
		number = s.next(ctx)
	} else if s.bug == "flag of the process" && s.inside.Load() {
		return s.m.Work(ctx)
	}
	err := s.locked(ctx, "", func() error {
		s.inside.Store(true)
		defer s.inside.Store(false)
		if number == "" {
			number = s.next(ctx)
		}
		err := s.m.Work(ctx)
		if s.bug != "writes after the release" {
			s.issue(ctx, number)
		}
		return err
	})
	if number != "" && s.bug == "writes after the release" {
		s.issue(ctx, number)
	}
	return err
}

// degrading issues an invoice without the lock, and without work, if the server does not answer.
func (s *shop) degrading(ctx context.Context) error {
	entered := false
	err := s.locked(ctx, "", func() error {
		entered = true
		defer s.issue(ctx, s.next(ctx))
		return s.m.Work(ctx)
	})
	if entered || err == nil && s.bug != "writes after a refusal" {
		return err
	}
	s.issue(ctx, s.next(ctx))
	return nil
}

// order issues one invoice for each order, by double-checked locking. Both entry points do that.
func (s *shop) order(ctx context.Context) error {
	call := picklock.CallOf(ctx)
	order, lock := call.Inputs[0], call.Inputs[0]
	if s.bug == "lock of the entry point" {
		lock += call.Entry
	}
	open := func() bool { return !strings.Contains(s.store.Get(ctx, "invoices"), order) }
	if !open() {
		return nil
	}
	return s.locked(ctx, lock, func() error {
		if s.bug == "keeps the key for ever" {
			kept, err := s.db.Persist(ctx, jobKey+lock).Result()
			if !kept {
				return err
			}
		}
		if s.bug != "does not look again" && !open() {
			return nil
		}
		if err := s.m.Work(ctx); err != nil {
			return err
		}
		s.issue(ctx, order)
		return nil
	})
}

// settle leaves the key of a paid order to expire, since no later call asks for it.
func (s *shop) settle(ctx context.Context) error {
	paid := func() bool { return s.store.Get(ctx, "invoices") != "" }
	if paid() {
		return nil
	}
	owner := rand.Text()
	if mine, err := s.db.SetNX(ctx, jobKey, owner, jobLease).Result(); !mine || paid() {
		return err
	}
	err := s.m.Work(ctx)
	if err == nil {
		s.issue(ctx, "order")
	} else if s.bug != "keeps the key of an unpaid order" {
		s.db.Eval(context.WithoutCancel(ctx), deleteIfMine, []string{jobKey}, owner)
	}
	return err
}

// numbered draws from one counter for all orders.
func (s *shop) numbered(ctx context.Context) error {
	lock := ""
	if s.bug == "locks only its order" {
		lock = picklock.CallOf(ctx).Inputs[0]
	}
	return s.locked(ctx, lock, func() error {
		defer s.issue(ctx, s.next(ctx))
		return s.m.Work(ctx)
	})
}

// fenced draws a token from the record that it protects. The record refuses the write of an older token.
func (s *shop) fenced(ctx context.Context) error {
	return s.locked(ctx, "", func() error {
		if s.bug == "has no token" {
			defer s.issue(ctx, s.next(ctx))
			return s.m.Work(ctx)
		}
		record := s.store.Update(ctx, "invoices", func(old string) string {
			token, issued, _ := strings.Cut(old, " ")
			n, _ := strconv.Atoi(strings.TrimPrefix(token, "token"))
			return fmt.Sprint("token", n+1, " ", issued)
		})
		err := s.m.Work(ctx)
		s.store.CompareAndSwap(ctx, "invoices", record, fmt.Sprint(record, " ", len(strings.Fields(record))))
		return err
	})
}

// probing is fenced with requests that fail, seem to fail, or wait on a healthy server. It reports a lost lease.
func (s *shop) probing(ctx context.Context) error {
	began := time.Now()
	s.db.Do(ctx, "CLIENT", "MAINT_NOTIFICATIONS", "ON")
	s.db.Eval(ctx, "return redis.error_reply('BUSY try later')", nil)
	s.db.Echo(ctx, "-1")
	go s.db.BLPop(ctx, 10*jobLease, "queue")
	if err := s.fenced(ctx); err != nil || time.Since(began) < jobLease {
		return err
	}
	return errNotHeld
}

// transfer waits for the locks of two accounts, and books on both.
func (s *shop) transfer(ctx context.Context) error {
	accounts := picklock.CallOf(ctx).Inputs
	order, began := slices.Sorted(slices.Values(accounts)), time.Now()
	if s.bug == "locks in the order of its inputs" {
		order = accounts
	}
	waiting := func(name string, section func() error) (err error) {
		for done := false; !done && time.Since(began) < jobLease*7/10; {
			if err = s.locked(ctx, name, func() error { done = true; return section() }); !done {
				time.Sleep(jobLease / 10)
			}
		}
		return err
	}
	return waiting(order[0], func() error {
		return waiting(order[1], func() error {
			for i, amount := range []int{-1, 1} {
				s.store.Put(ctx, accounts[i], strconv.Itoa(balance(ctx, s.m, accounts[i])+amount))
			}
			return s.m.Work(ctx)
		})
	})
}

func balance(ctx context.Context, m *picklock.Machine, account string) int {
	n, _ := strconv.Atoi(m.Store().Get(ctx, account))
	return n
}

func balanced(ctx context.Context, m *picklock.Machine) error {
	if sum := balance(ctx, m, "alice") + balance(ctx, m, "bob"); sum != 0 {
		return fmt.Errorf("the accounts add up to %d", sum)
	}
	return nil
}

// fill computes a cache entry on Redis once.
func (s *shop) fill(ctx context.Context) error {
	missing := func() bool { return errors.Is(s.db.Get(ctx, "page").Err(), redis.Nil) }
	if !missing() {
		return nil
	}
	return s.locked(ctx, "", func() error {
		granted := time.Now()
		if s.bug != "does not look again" && !missing() {
			return nil
		}
		if s.bug != "starts late" && time.Since(granted) > jobLease*2/5 {
			return nil
		}
		if err := s.m.Work(ctx); err != nil {
			return err
		}
		s.db.Set(ctx, "page", "html", 24*time.Hour)
		s.issue(ctx, "page")
		return nil
	})
}

// timerJob also runs from a timer of its own, whose ticks overlap.
var timerJob = &design{name: "job-timer", quiet: true, function: func(bug, name string) (impl.Entry, error) {
	job := picklock.Job{Lease: jobLease, Longest: jobLease * 6 / 10, Concurrent: true}
	job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
		s := &shop{m: m, db: m.Redis(), bug: bug}
		tick := func(ctx context.Context) error {
			if bug == "token of the process" && s.db.Get(ctx, jobKey).Val() == m.Name() {
				return m.Work(ctx)
			}
			return s.locked(ctx, "", func() error { return m.Work(ctx) })
		}
		var again func()
		again = func() {
			time.AfterFunc(jobLease*45/100, again)
			_ = tick(context.Background())
		}
		time.AfterFunc(time.Second+jobLease/4, again)
		return tick, nil
	}
	return job.Entry(name)
}}

// stockedHandler needs the articles that its constructor puts into database 1, where its lock is too.
func stockedHandler(articles int, key string) *design {
	build := func(bug, name string) (impl.Entry, error) {
		job := picklock.Job{Lease: jobLease, Longest: jobLease / 10, Invariant: uniqueInvoices}
		job.New = func(m *picklock.Machine) (func(context.Context) error, error) {
			b := &billing{m: m, bug: bug, key: key, db: m.Redis(func(o *redis.Options) { o.DB = 1 })}
			for i := range articles {
				b.db.SetNX(context.Background(), fmt.Sprint("article:", i), 1, 0)
			}
			return func(ctx context.Context) error {
				if err := b.db.Get(ctx, "article:0").Err(); err != nil {
					return err
				} else if bug == "refusal means go" {
					return b.open(ctx)
				}
				return b.skip(ctx)
			}, nil
		}
		return job.Entry(name)
	}
	return &design{name: fmt.Sprint("job-stocked-", articles), quiet: true, function: build}
}
