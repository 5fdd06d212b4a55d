package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"
)

// receiptTTL is longer than any run.
const receiptTTL = 90 * 24 * time.Hour

// read gets what the work depends on, and reports whether the work is still to be done.
func (c *call) read(ctx context.Context) (wanted bool, err error) {
	done := 0
	switch {
	case c.Has("once", "periodic"):
		done, err = c.get(ctx, "done:"+c.item)
	case c.Has("handler"):
		c.balance, err = c.get(ctx, "balance:"+c.item)
	}
	return done == 0 && err == nil, err
}

// write records the work. A handler then charges the order.
func (c *call) write(ctx context.Context) error {
	key := "balance:" + c.item
	if c.Has("once", "periodic") {
		key = "done:" + c.item
	}
	switch {
	case !c.Has("handler", "periodic"), c.Has("mark"):
	case c.Has("fenced") && !c.Has("bug-unfenced"):
		if !c.m.Store().CompareAndSwap(ctx, key, stored(c.balance), stored(c.balance+1)) {
			return errLost
		}
	default:
		if err := c.put(ctx, key, c.balance+1); err != nil {
			return err
		}
	}
	if !c.Has("handler") {
		return nil
	}
	return c.increment(ctx, "charges:"+c.item)
}

func (a *process) invariant(ctx context.Context) error {
	for _, order := range []string{"order-1", "order-2"} {
		charges, chargesErr := a.get(ctx, "charges:"+order)
		balance, balanceErr := a.get(ctx, "balance:"+order)
		switch err := cmp.Or(chargesErr, balanceErr); {
		case err != nil:
			return err
		case a.Has("once") && charges > 1:
			return fmt.Errorf("%s was charged %d times", order, charges)
		case !a.Has("once") && charges != balance:
			return fmt.Errorf("%s has %d charges and a balance of %d", order, charges, balance)
		}
	}
	return nil
}

// stored is a number as the store has it. A missing key is 0.
func stored(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}

func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func (a *process) isReceipt(key string) bool {
	return a.Has("receipt") && strings.HasPrefix(key, "done:")
}

func (a *process) get(ctx context.Context, key string) (int, error) {
	switch {
	case a.Has("redisdata"), a.isReceipt(key):
		n, err := a.side.Get(ctx, key).Int()
		return n, ignoreNil(err)
	case a.Has("nodedata"):
		n, _, err := a.readNode(key)
		return n, err
	}
	return number(a.m.Store().Get(ctx, key)), nil
}

func (a *process) put(ctx context.Context, key string, n int) error {
	switch {
	case a.isReceipt(key):
		return a.side.Set(ctx, key, n, receiptTTL).Err()
	case a.Has("redisdata"):
		return a.side.Set(ctx, key, n, 0).Err()
	case a.Has("nodedata"):
		return a.writeNode(key, stored(n), 0)
	}
	a.m.Store().Put(ctx, key, stored(n))
	return nil
}

// increment is atomic.
func (a *process) increment(ctx context.Context, key string) error {
	switch {
	case a.Has("redisdata"):
		return a.side.Incr(ctx, key).Err()
	case a.Has("nodedata"):
		return a.incrementNode(key)
	}
	a.m.Store().Update(ctx, key, func(old string) string { return stored(number(old) + 1) })
	return nil
}

// readNode gives no stat for a missing node.
func (a *process) readNode(key string) (int, *zk.Stat, error) {
	if _, err := a.session.Sync("/"); err != nil {
		return 0, nil, err
	}
	value, stat, err := a.session.Get("/" + key)
	if errors.Is(err, zk.ErrNoNode) {
		return 0, nil, nil
	}
	return number(string(value)), stat, err
}

func (a *process) writeNode(key, value string, flags int32) error {
	_, err := a.session.Create("/"+key, []byte(value), flags, anyone())
	if errors.Is(err, zk.ErrNodeExists) {
		_, err = a.session.Set("/"+key, []byte(value), -1)
	}
	return err
}

func (a *process) incrementNode(key string) error {
	for {
		n, stat, err := a.readNode(key)
		switch value := []byte(stored(n + 1)); {
		case err != nil:
		case stat == nil:
			_, err = a.session.Create("/"+key, value, 0, anyone())
		default:
			_, err = a.session.Set("/"+key, value, stat.Version)
		}
		if !errors.Is(err, zk.ErrNodeExists) && !errors.Is(err, zk.ErrBadVersion) {
			return err
		}
	}
}
