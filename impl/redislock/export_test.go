package redislock

var OnEachServer = onEachServer
