module github.com/picklock-dev/picklock/internal/tests/programs

go 1.26.0

require (
	github.com/bsm/redislock v0.9.4
	github.com/go-redsync/redsync/v4 v4.18.1
	github.com/go-zookeeper/zk v1.0.4
	github.com/picklock-dev/picklock v0.0.0
	github.com/redis/rueidis v1.0.80
)

require (
	github.com/jonboulle/clockwork v0.5.0
	github.com/picklock-dev/picklock/examples v0.0.0-00010101000000-000000000000
	github.com/redis/go-redis/v9 v9.23.0
)

require (
	github.com/alicebob/miniredis/v2 v2.40.0 // indirect
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/cespare/xxhash/v2 v2.3.0 // indirect
	github.com/go-json-experiment/json v1.27.2 // indirect
	github.com/goccy/go-yaml v1.19.2 // indirect
	github.com/klauspost/cpuid/v2 v2.4.0 // indirect
	github.com/yuin/gopher-lua v1.1.2 // indirect
	github.com/zeebo/xxh3 v1.1.0 // indirect
	go.uber.org/atomic v1.12.0 // indirect
	golang.org/x/sys v0.50.0 // indirect
	golang.org/x/text v0.44.0 // indirect
)

replace (
	github.com/picklock-dev/picklock => ../../..
	github.com/picklock-dev/picklock/examples => ../../../examples
)

// redsync and rueidis ask for later versions. With those of the main module, both modules share one build of picklock.
replace (
	github.com/klauspost/cpuid/v2 => github.com/klauspost/cpuid/v2 v2.2.10
	github.com/redis/go-redis/v9 => github.com/redis/go-redis/v9 v9.22.0
	golang.org/x/sys => golang.org/x/sys v0.48.0
	golang.org/x/text => golang.org/x/text v0.28.0
)
