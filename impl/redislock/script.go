package redislock

import (
	"context"
	"crypto/sha1"
	"encoding/hex"
	"errors"
	"strconv"
	"strings"
	"sync"

	"github.com/picklock-dev/picklock/impl"
)

// script is a Lua program for the server, which executes it in one step.
type script struct {
	name   string // for errors
	source string
	sha    string
}

// made are the scripts by their names and sources: each lock has the same few.
var made sync.Map

func newScript(name, source string) *script {
	key := [2]string{name, source}
	if known, ok := made.Load(key); ok {
		return known.(*script)
	}
	sum := sha1.Sum([]byte(source))
	s := &script{name: name, source: source, sha: hex.EncodeToString(sum[:])}
	made.Store(key, s)
	return s
}

// run executes the script by its digest, and by its text when the server does not have it, so that a caller sends
// one command, or two after a restart of the server. Replies are as of impl.Redis.
func (s *script) run(ctx context.Context, server impl.Redis, keys []string, args ...string) (any, error) {
	command := make([]any, 0, 3+len(keys)+len(args))
	command = append(command, "EVALSHA", nil, strconv.Itoa(len(keys)))
	for _, key := range keys {
		command = append(command, key)
	}
	for _, arg := range args {
		command = append(command, arg)
	}
	return s.send(ctx, server, command)
}

// send is run for a whole EVALSHA command, into which it writes the digest.
func (s *script) send(ctx context.Context, server impl.Redis, command []any) (any, error) {
	command[1] = s.sha
	reply, err := server.Do(ctx, command...)
	if refusal, is := errors.AsType[impl.RedisError](err); is && strings.HasPrefix(string(refusal), "NOSCRIPT") {
		command[0], command[1] = "EVAL", s.source
		reply, err = server.Do(ctx, command...)
	}
	return reply, err
}

// numbers runs a script that answers with n numbers.
func (s *script) numbers(
	ctx context.Context, server impl.Redis, n int, keys []string, args ...string,
) ([]int64, error) {
	reply, err := s.run(ctx, server, keys, args...)
	if err != nil {
		return nil, err
	}
	return integers(s.name, reply, n)
}
