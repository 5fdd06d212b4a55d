package forms

import (
	"context"
	"crypto/rand"
	"errors"
	"strings"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/picklock-dev/picklock"
)

// zkNode is a lock on ZooKeeper that is one node: who creates it has the lock, and everybody else watches it. With it
// comes a node that bears the token of the holder. Both are created and deleted together, so that nobody deletes the
// node of another.
type zkNode struct {
	conn    *zk.Conn
	path    string
	lease   time.Duration
	running context.Context
	lacks   Lacks
	keeper  *keeper
	token   string
}

func newZooKeeperNode(m *picklock.Machine, lacks Lacks) picklock.Mutex {
	l := &zkNode{
		conn: m.ZooKeeper(), path: "/" + strings.Trim(m.Key(), "/"), lease: m.SessionTimeout(),
		running: running(m), lacks: lacks,
	}
	l.keeper = sessionKeeper(l.running, m, lacks)
	return picklock.Mutex{Lock: l.lock, Unlock: l.unlock, Until: l.keeper.promised, Lost: l.keeper.Lost}
}

func (l *zkNode) lock(ctx context.Context) error {
	for woken := false; ctx.Err() == nil; {
		start := time.Now()
		l.token = rand.Text()
		err := l.create(l.token)
		switch {
		case err == nil, woken && l.lacks(secondLook):
			token := l.token
			l.keeper.keep(start, func(ctx context.Context) (bool, error) {
				return nodeExists(ctx, l.conn, l.path+"-"+token)
			})
			return nil
		case !errors.Is(err, zk.ErrNodeExists):
			if !l.lacks(cleanUp) {
				go l.undo(l.token)
			}
			_ = sleep(ctx, shortPause)
			continue
		}
		there, _, event, err := l.conn.ExistsW(l.path)
		if err != nil {
			_ = sleep(ctx, shortPause)
		}
		if err != nil || !there {
			continue
		}
		select {
		case <-ctx.Done():
		case <-time.After(l.lease): // in case the event never comes
		case <-event:
			woken = true
		}
	}
	return ctx.Err()
}

func (l *zkNode) create(token string) error {
	flags := int32(zk.FlagEphemeral)
	if l.lacks(ephemeral) {
		flags = 0
	}
	acl := zk.WorldACL(zk.PermAll)
	_, err := l.conn.Multi(
		&zk.CreateRequest{Path: l.path, Acl: acl, Flags: flags},
		&zk.CreateRequest{Path: l.path + "-" + token, Acl: acl, Flags: flags},
	)
	return err
}

// remove deletes the lock's node if it came with the node of the token.
func (l *zkNode) remove(token string) error {
	if l.lacks(ownerOnRelease) {
		_ = l.conn.Delete(l.path+"-"+token, -1)
		return l.conn.Delete(l.path, -1)
	}
	_, err := l.conn.Multi(
		&zk.DeleteRequest{Path: l.path + "-" + token, Version: -1},
		&zk.DeleteRequest{Path: l.path, Version: -1},
	)
	return err
}

// undo removes what a request may have left, or may leave yet if it is still on its way.
func (l *zkNode) undo(token string) {
	end := time.Now().Add(l.lease)
	for pause := undoPause; ; pause = min(2*pause, time.Minute) {
		err := l.remove(token)
		if err == nil || errors.Is(err, zk.ErrNoNode) && time.Now().After(end) || sleep(l.running, pause) != nil {
			return
		}
	}
}

func (l *zkNode) unlock(context.Context) error {
	l.keeper.stop()
	if l.lacks(tokenUntilReleased) {
		token := l.token
		l.token = ""
		return l.remove(token)
	}
	err := l.remove(l.token)
	if errors.Is(err, zk.ErrNoNode) {
		return nil // the session had ended
	}
	if err != nil {
		go l.undo(l.token)
	}
	return err
}
