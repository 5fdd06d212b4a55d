package goredis

import (
	"context"
	"crypto/sha1"
	"encoding/hex"
	"errors"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/picklock-dev/picklock/impl"
)

// Script is a Lua program for the server, which executes it in one step.
type Script struct {
	Name   string // for errors
	Source string
	SHA    string
}

// made are the scripts by their names and sources: each lock has the same few.
var made sync.Map

// NewScript returns the script with that source.
func NewScript(name, source string) *Script {
	key := [2]string{name, source}
	if known, ok := made.Load(key); ok {
		return known.(*Script)
	}
	sum := sha1.Sum([]byte(source))
	s := &Script{Name: name, Source: source, SHA: hex.EncodeToString(sum[:])}
	made.Store(key, s)
	return s
}

// Run executes the script by its digest, and by its text when the server does not have it, so that a caller sends
// one command, or two after a restart of the server. Replies are as of impl.Redis.
func (s *Script) Run(ctx context.Context, server impl.Redis, keys []string, args ...string) (any, error) {
	command := make([]any, 0, 3+len(keys)+len(args))
	command = append(command, "EVALSHA", nil, strconv.Itoa(len(keys)))
	for _, key := range keys {
		command = append(command, key)
	}
	for _, arg := range args {
		command = append(command, arg)
	}
	return s.Send(ctx, server, command)
}

// Send is Run for a whole EVALSHA command, into which it writes the digest.
func (s *Script) Send(ctx context.Context, server impl.Redis, command []any) (any, error) {
	command[1] = s.SHA
	reply, err := server.Do(ctx, command...)
	if refusal, is := errors.AsType[impl.RedisError](err); is && strings.HasPrefix(string(refusal), "NOSCRIPT") {
		command[0], command[1] = "EVAL", s.Source
		reply, err = server.Do(ctx, command...)
	}
	return reply, err
}

// Numbers runs a script that answers with n numbers.
func (s *Script) Numbers(
	ctx context.Context, server impl.Redis, n int, keys []string, args ...string,
) ([]int64, error) {
	reply, err := s.Run(ctx, server, keys, args...)
	if err != nil {
		return nil, err
	}
	return Integers(s.Name, reply, n)
}

// ExpiryPrecision is how inexactly a server ends a lease: it counts milliseconds, and one more is for good measure.
const ExpiryPrecision = 2 * time.Millisecond

// Millis formats a duration as an argument of a script.
func Millis(d time.Duration) string { return strconv.FormatInt(d.Milliseconds(), 10) }
