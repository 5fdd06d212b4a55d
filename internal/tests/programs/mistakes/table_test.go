package mistakes

// program is a correct one. Its files are relative to the repository, and the first gets the mistakes.
type program struct {
	name     string
	files    []string
	mistakes []mistake
}

// mistake replaces text that occurs once.
type mistake struct {
	name, text, with string
	want             result
}

// result is a failure, or else a pass with a warning or with the likely reason, which is model-labelled.
type result struct {
	fails           bool
	warning, reason string
}

var (
	fails = result{fails: true}

	keyExpires      = passes("the key expires after a lease, and the lock does not declare CleansUp")
	timerFires      = passes("the timer of the deadline signals the loss at once")
	deadlineRemains = passes("the deadline still ends the hold, within the lease that the checker allows")
	withinMargin    = passes("the margin of half a session timeout covers the error")
	noWitness       = passes("it needs a follower that lags at that moment, and no case is known that shows it")
)

func warns(name string) result    { return result{warning: name} }
func passes(reason string) result { return result{reason: reason} }

const (
	textbook = "examples/textbook/"
	starters = "cmd/picklock/internal/starter/templates/"

	compare   = "if redis.call('GET', KEYS[1]) == ARGV[1] then"
	sameToken = `"owner" + rand.Text()[:0]`
)

var programs = []program{
	{"Simple", []string{textbook + "lock.go", textbook + "lock_test.go"}, []mistake{
		{"ReleaseWithoutCompare", compare, "if true then", fails},
		{"SameToken", "rand.Text()", sameToken, fails},
		{"TokenOfHandle", "l.token = rand.Text()", `if l.token == "" { l.token = rand.Text() }`, fails},
		{"NoTTL", "l.token, l.Lease)", "l.token, 0)", fails},
		{"ErrorIsSuccess", "return err", "return nil", fails},
		{"CancelledIsSuccess", "return ctx.Err()", "return nil", fails},
	}},
	{"Renewed", []string{textbook + "renewed/lock.go", textbook + "renewed/lock_test.go"}, []mistake{
		{"OwnTokenRefused", "and redis.call('GET', KEYS[1]) ~= ARGV[1] then", "then", warns("self-blocking")},
		{"NoTTL", "'NX', 'PX', ARGV[2])", "'NX')", fails},
		{"Overwrites", "'NX', 'PX'", "'PX'", fails},
		{"FenceWithoutClock", "math.max(last + 1, now[1] * 1000000 + now[2])", "last + 1", fails},
		{"FenceWithoutCounter", "math.max(last + 1,", "math.max(0,", fails},
		{"NoCleanup", "errors.Join(err, l.release(ctx, token))", "err", keyExpires},
		{"LateGrantKept", "case l.timeLeft(sent) <= 0:", "case false:", timerFires},
		{"SameToken", "rand.Text()", sameToken, fails},
		{"NoMargin", "l.Lease - margin -", "l.Lease - 0*margin -", fails},
		{"WallClock", "time.Since(sent)", "time.Since(sent.Round(0))", fails},
		{"GrantFromReply", "l.newHold(token, fence, sent)", "l.newHold(token, fence, time.Now())", fails},
		{"RenewalFromReply", "if renewed {", "if sent = time.Now(); renewed {", fails},
		{"NoDeadline", "(l.timeLeft(sent), h.lose)", "(l.timeLeft(sent), func() {})", fails},
		{"ErrorEndsHold", "pause = h.lock.Lease / 10", "h.lose()", warns("fragile-renewal")},
		{"ErrorEndsRenewer", "pause = h.lock.Lease / 10", "return", fails},
		{
			"RetryNotSooner", "pause = h.lock.Lease / 10", "pause = h.lock.Lease / 3",
			passes("the usual pause leaves time for one more renewal"),
		},
		{
			"RenewalWithoutCompare",
			compare + "\n\treturn redis.call('PEXPIRE'", "if true then\n\treturn redis.call('PEXPIRE'",
			fails,
		},
		{"ErrorMovesDeadline", "if err != nil || ctx.Err()", "if renewed = renewed || err != nil; ctx.Err()", fails},
		{"RefusalMovesDeadline", "if renewed {", "if renewed || err == nil {", fails},
		{"RefusalIgnored", "} else {\n\t\th.lose()", "} else {\n", deadlineRemains},
		{"RenewerOutlivesRelease", "h.stop()\n", "\n", fails},
		{
			"ReleaseWithoutCompare", compare + "\n\treturn redis.call('DEL'", "if true then\n\treturn redis.call('DEL'",
			fails,
		},
		{"ReleaseWithEndedContext", "context.WithoutCancel(ctx)", "ctx", keyExpires},
	}},
	{"Queue", []string{textbook + "queue/lock.go", textbook + "queue/lock_test.go"}, []mistake{
		{"BufferedResult", "make(chan result)", "make(chan result, 1)", fails},
		{"LateGrantNotReleased", "_ = hold.Release()", "_ = hold", fails},
		{"SamePrefix", "rand.Text()", sameToken, fails},
		{"NoCleanup", "go l.remove(prefix)", "_ = prefix", fails},
		{"PersistentNode", "zk.FlagEphemeral|zk.FlagSequence", "zk.FlagSequence", fails},
		{"EventIsGrant", "case <-changed:", "case <-changed: return nil", fails},
		{"GonePredecessorIsGrant", "continue //", "return nil //", fails},
		{"SortsByName", "name[max(len(name)-10, 0):]", "name", fails},
		{
			"MissingNodeIsFirst", `return "", zk.ErrNoNode`, `return "", nil`,
			passes("the write that confirms the grant fails"),
		},
		{"WholeTimeout", "l.Timeout/2 -", "l.Timeout -", warns("stale-session")},
		{"WallClock", "time.Since(sent)", "time.Since(sent.Round(0))", fails},
		{"GrantByRead", "stat, err := l.Conn.Set(node, nil, -1)", "_, stat, err := l.Conn.Get(node)", noWitness},
		{"LateGrantKept", "l.timeLeft(sent) <= 0", "false", timerFires},
		{"GrantFromReply", "} else if l.timeLeft", "} else if sent = time.Now(); l.timeLeft", fails},
		{"HeartbeatFromReply", "h.deadline.Reset(", "sent = time.Now(); h.deadline.Reset(", withinMargin},
		{"NoDeadline", "(l.timeLeft(sent), h.lose)", "(l.timeLeft(sent), func() {})", fails},
		{
			"HeartbeatReads", "_, err := h.lock.Conn.Set(h.node, nil, -1)", "_, _, err := h.lock.Conn.Get(h.node)",
			warns("stale-session"),
		},
		{
			"ErrorMovesDeadline", "case err == nil:", "case err == nil, errors.Is(err, zk.ErrConnectionClosed):",
			withinMargin,
		},
		{"RefusalIgnored", "zk.ErrSessionExpired):\n\t\t\th.lose()", "zk.ErrSessionExpired):\n", deadlineRemains},
		{"ReleaseNotRepeated", "go h.lock.remove(h.prefix)", "", fails},
		{
			"CleanupNotRepeated", "if err == nil || errors.Is(err, zk.ErrNoAuth)", "if true || errors.Is(err, zk.ErrNoAuth)",
			fails,
		},
		{"CleanupWithoutSync", "_, err := l.Conn.Sync(l.Dir); err", "err := error(nil); err", noWitness},
	}},
	{"GoLock", []string{starters + "picklock_test.go.txt"}, []mistake{
		{"FromReply", "if acquired ||", "if sent = time.Now(); acquired ||", fails},
		{"NoMargin", "m.Lease() * 98 / 100", "m.Lease()", fails},
		{"WallClock", "sent = time.Now()", "sent = time.Now().Round(0)", fails},
	}},
	{"GoJob", []string{starters + "job_test.go.txt"}, []mistake{
		{"ShortTTL", "token, time.Minute)", "token, 10*time.Second)", fails},
		{"ReleaseWithoutCompare", compare, "if true then", fails},
		{"ReleaseWithEndedContext", "context.WithoutCancel(ctx)", "ctx", fails},
		{"ErrorIsGrant", "; !acquired {", "; !acquired && err == nil {", fails},
	}},
	{"PythonLock", []string{starters + "lock.py"}, []mistake{
		{"FromReply", "call.until(sent +", "call.until(time.monotonic() +", fails},
		{"SameToken", "uuid.uuid4().hex", `"owner"`, fails},
	}},
	{"PythonJob", []string{starters + "job.py"}, []mistake{
		{"NoTTL", `"nightly", timeout=60,`, `"nightly",`, fails},
	}},
	{"NodeLock", []string{starters + "lock.js"}, []mistake{
		{"FromReply", "until(sent +", "until(performance.now() +", fails},
	}},
	{"NodeJob", []string{starters + "job.js"}, []mistake{
		{"WorkNotAwaited", "await charge();", "charge();", fails},
	}},
}
