package redisclient

import (
	"context"
	"errors"
	"fmt"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/sim"
	"github.com/picklock-dev/picklock/sim/redis"
)

// Direct connects a process to a Redis machine without encoding its requests. Nothing is sent before open is called.
func Direct(process *sim.Process, machine string, s Settings) (server impl.Redis, open func(context.Context)) {
	retries := s.Retries
	if retries == 0 && s.Defaults {
		retries = 3 // as go-redis
	}
	direct := process.NewDirectClient(sim.DirectConfig{Address: machine})
	return directRedis{direct, retries}, func(ctx context.Context) { _ = direct.Connect(ctx) }
}

// directRedis makes the direct transport an impl.RedisSubscriber.
type directRedis struct {
	client  *sim.DirectClient
	retries int
}

func (d directRedis) Do(ctx context.Context, args ...any) (any, error) {
	reply, err := resend(ctx, d.retries, func() (any, error) { return d.client.Do(ctx, args...) })
	return reply, asRefusal(err)
}

func (d directRedis) Subscribe(ctx context.Context, channel string) (impl.Subscription, error) {
	_, feed, err := d.client.Feed(ctx, "SUBSCRIBE", channel)
	if err != nil {
		return nil, asRefusal(err)
	}
	return directSubscription{feed}, nil
}

// resend makes a request, and makes it again as long as no answer comes, at most so many times: what go-redis does by
// itself unless MaxRetries is -1. Between two tries it makes no pause, as go-redis with its back-off switched off.
func resend(ctx context.Context, retries int, do func() (any, error)) (reply any, err error) {
	for sent := 0; ; sent++ {
		reply, err = do()
		if sent == retries || ctx.Err() != nil || !unanswered(err) {
			return reply, err
		}
	}
}

// unanswered tells errors that leave open whether a request was executed, or that say that no connection could be made.
func unanswered(err error) bool {
	return errors.Is(err, sim.ErrTimeout) || errors.Is(err, sim.ErrReset) || errors.Is(err, sim.ErrRefused)
}

// asRefusal gives the server's word that it refused a command the type that locks know.
func asRefusal(err error) error {
	if refusal, ok := err.(redis.ReplyError); ok {
		return impl.RedisError(refusal)
	}
	return err
}

// directSubscription is what a feed brings of one channel.
type directSubscription struct{ *sim.Feed }

func (s directSubscription) Receive() (string, error) {
	message, err := s.Next()
	if err != nil {
		return "", err
	}
	words, ok := message.([]any)
	if !ok || len(words) != 3 {
		return "", fmt.Errorf("a message of %v words was due, not %v", 3, message)
	}
	text, _ := words[2].(string)
	return text, nil
}

// DoReportingResend lets package redislock see a resent request on the direct transport, as it does with go-redis.
func (d directRedis) DoReportingResend(ctx context.Context, args ...any) (reply any, resent bool, err error) {
	sends := 0
	reply, err = resend(ctx, d.retries, func() (any, error) {
		sends++
		return d.client.Do(ctx, args...)
	})
	return reply, sends > 1, asRefusal(err)
}
