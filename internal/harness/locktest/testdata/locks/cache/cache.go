// Package cache keeps its clients in exported variables, as many applications do.
package cache

import "github.com/redis/go-redis/v9"

//picklock:per-process
var Client *redis.Client

//picklock:per-process
var Default *redis.Client

func init() { Default = redis.NewClient(&redis.Options{Addr: "localhost:6379"}) }

func Get() *redis.Client { return Client }
