package repairs

// excerpt is a part of a model lock.
type excerpt struct {
	name, lock string
	// declarations are the functions, variables and constants that it shows.
	declarations []string
	variants     []variant
}

// variant is a model lock with a mistake in the code of one excerpt.
type variant struct {
	name string
	// changes has pairs of a text and its replacement.
	changes []string
	// scenarios are those of the default suite that the test runs, with their default seeds.
	scenarios string
}

const renewed, queue = "renewed", "queue"

// exceptions are the settings in which a variant passes. docs/guides/defects.md names them.
var exceptions = map[string]bool{
	// The margin is longer than the client's timeout, so no reply can be late enough.
	"FromGrant/5m": true, "FromReply/5m": true,
}

var excerpts = []excerpt{
	{"acquire", renewed, []string{"acquireScript"}, []variant{
		{"NoTTL", []string{"'NX', 'PX', ARGV[2])", "'NX')"}, "crash"},
		{"Overwrites", []string{"'NX', 'PX', ARGV[2])", "'PX', ARGV[2])"}, "crash"},
	}},
	{"token", renewed, []string{"newToken"}, []variant{
		{"SameToken", []string{
			"return rand.Text()", "return rand.Text()[:0] + `locked`",
			"\tand redis.call('GET', KEYS[1]) ~= ARGV[1] then", "then",
		}, "paused late-release"},
	}},
	{"fence", renewed, []string{"nextFence"}, []variant{
		{"CountedFence", []string{"math.max(last + 1, now[1] * 1000000 + now[2])", "last + 1"}, "server-failover"},
	}},
	{"deadline", renewed, []string{"timeLeft", "TryAcquire", "newHold"}, []variant{
		{"NoMargin", []string{"l.Lease/100 + 2*time.Millisecond", "time.Duration(0)"}, "slow-clock"},
		{"NoDeadline", []string{"l.timeLeft(sent), h.lose)", "l.timeLeft(sent), func() {})"}, "slow-renewal"},
		{"FromGrant", []string{"AfterFunc(l.timeLeft(sent)", "AfterFunc(l.timeLeft(time.Now())"}, "slow-grant late-reply"},
	}},
	{"renewal", renewed, []string{"renewScript", "renew"}, []variant{
		{"FromReply", []string{
			"Reset(l.timeLeft(sent))", "Reset(l.timeLeft(sent.Add(time.Since(sent))))",
		}, "slow-renewal late-reply"},
		{"RenewsAnyKey", []string{
			"if redis.call('GET', KEYS[1]) == ARGV[1] then\n\treturn redis.call('PEXPIRE'",
			"if true then\n\treturn redis.call('PEXPIRE'",
		}, "steps"},
	}},
	{"renewal-loop", renewed, []string{"keepRenewing"}, []variant{
		{"GivesUp", []string{"pause = h.lock.Lease / 10", "return"}, "renewal-faults"},
	}},
	{"release", renewed, []string{"releaseScript", "release"}, []variant{
		{"DeletesAnyKey", []string{
			"if redis.call('GET', KEYS[1]) == ARGV[1] then\n\treturn redis.call('DEL'", "if true then\n\treturn redis.call('DEL'",
		}, "paused late-release"},
	}},
	{"stop-renewal", renewed, []string{"Release"}, []variant{
		{"StopsAfterSuccess", []string{
			"h.stop()\n\th.deadline.Stop()\n\treturn h.lock.release(ctx, h.token)",
			"err := h.lock.release(ctx, h.token)\n\tif err == nil {\n\t\th.stop()\n\t}\n\treturn err",
		}, "release-faults"},
	}},

	{"ephemeral-node", queue, []string{"enqueue"}, []variant{
		{"Persistent", []string{"zk.FlagEphemeral|zk.FlagSequence", "zk.FlagSequence"}, "crash"},
	}},
	{"failed-create", queue, []string{"acquire", "enqueue", "remove", "tryRemove"}, []variant{
		{"NoCleanup", []string{
			"if err != nil {\n\t\tgo l.remove(prefix)", "if err != nil && node != `` {\n\t\tgo l.remove(prefix)",
		}, "steps"},
		{"CleansUpOnce", []string{"go l.remove(prefix)", "_ = l.tryRemove(prefix)"}, "steps"},
	}},
	{"wait", queue, []string{"awaitTurn", "predecessor"}, []variant{
		{"EntersOnEvent", []string{"case <-changed:", "case <-changed:\n\t\t\treturn nil"}, "waiter-leaves"},
		{"MissesRelease", []string{"continue // it has gone", "<-ctx.Done()\n\t\t\treturn ctx.Err() //"}, "steps"},
	}},
	{"session-deadline", queue, []string{"timeLeft", "newHold", "heartbeat"}, []variant{
		{"NoSessionDeadline", []string{"l.timeLeft(sent), h.lose)", "l.timeLeft(sent), func() {})"}, "cut-renewing"},
	}},
	{"repeated-release", queue, []string{"Release", "remove"}, []variant{
		{"ReleasesOnce", []string{"\tgo h.lock.remove(h.prefix)\n", ""}, "release-faults"},
	}},
}
