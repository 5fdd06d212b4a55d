package goredis

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/picklock-dev/picklock/impl"
)

const subscribeTimeout = 5 * time.Second

// ErrSubscriptionOver is what go-redis gets when it tries to mend a subscription.
var ErrSubscriptionOver = errors.New("redislock: the subscription is over")

// Subscriber subscribes through the client itself, which finds the server behind Sentinel or in a Cluster.
// go-redis then holds a mutex while it reconnects, so only the instrumented build can simulate it.
type Subscriber struct {
	Adapter
	Universal redis.UniversalClient
}

// Subscribe implements impl.RedisSubscriber.
func (u Subscriber) Subscribe(ctx context.Context, channel string) (impl.Subscription, error) {
	messages := u.Universal.Subscribe(ctx, channel)
	if _, err := messages.ReceiveTimeout(ctx, subscribeTimeout); err != nil {
		_ = messages.Close()
		return nil, fmt.Errorf("redislock: subscribe to %q: %w", channel, err)
	}
	return universalSubscription{messages}, nil
}

type universalSubscription struct{ messages *redis.PubSub }

func (s universalSubscription) Receive() (string, error) {
	received, err := s.messages.Receive(context.Background())
	if message, is := received.(*redis.Message); is {
		return message.Payload, nil
	}
	if _ = s.messages.Close(); err == nil {
		err = ErrSubscriptionOver // go-redis has subscribed again, and messages may have been missed
	}
	return "", err
}

func (s universalSubscription) Close() {
	go func() { _ = s.messages.Close() }() // production: it waits for a reconnection that is under way
}
