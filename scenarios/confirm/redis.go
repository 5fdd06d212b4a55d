package confirm

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jonboulle/clockwork"
	goredis "github.com/redis/go-redis/v9"
	"github.com/redis/go-redis/v9/maintnotifications"

	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/visible"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Result is how a real server answered what a run asked.
type Result struct {
	Server      string // its name and version
	Requests    int    // whose replies were compared
	Connections int
	// Difference is the first answer that is another one; "" = there is none.
	Difference string

	skipped string // a line for each thing that was not compared; a slice would keep results from being comparable
}

// skip notes something that is not compared.
func (r *Result) skip(what string) {
	if !slices.Contains(r.Unchecked(), what) {
		r.skipped += what + "\n"
	}
}

// Unchecked names what the run had from its servers and was not compared, in the order of its first occurrence.
func (r *Result) Unchecked() []string {
	return strings.FieldsFunc(r.skipped, func(c rune) bool { return c == '\n' })
}

// Limits says in a line what a confirmation leaves open.
func (r *Result) Limits() string {
	limits := "the lock and its client library did not run, so their timing and thread order are still simulated"
	if r.skipped != "" {
		limits += "; not compared: " + quantity.List(r.Unchecked())
	}
	return limits
}

// Confirmed reports whether all answers were the same.
func (r *Result) Confirmed() bool { return r.Difference == "" }

// String says it in a line.
func (r *Result) String() string {
	if !r.Confirmed() {
		return r.Server + " differs: " + r.Difference
	}
	return fmt.Sprintf("confirmed on %s: it gives the same replies to %s on %s", r.Server,
		quantity.Plural(r.Requests, "request"), quantity.Plural(r.Connections, "connection"))
}

// Redis asks real Redis servers, one for each that the run had. All their databases must be empty, and those that the
// run uses are emptied afterwards. An address is a host and a port, or the path of a socket. An error says that a
// server could not be asked.
func Redis(
	ctx context.Context, clock clockwork.Clock, addresses []string, exchanges []runner.Exchange,
) (*Result, error) {
	late := time.Duration(0)
	for range attempts {
		r := &asking{clock: clock, addresses: addresses, conns: map[connection]*goredis.Conn{}}
		err := r.run(ctx, exchanges)
		if err != nil || r.result.Confirmed() || r.late < slack {
			return &r.result, err
		}
		late = r.late
	}
	return nil, fmt.Errorf("%w: in each of %d attempts a reply differed and a request was late, in the last one by %s",
		ErrBusy, attempts, quantity.Length(late))
}

// ErrBusy says that the machine cannot keep to the times of the run, so that an answer which differs says nothing.
var ErrBusy = errors.New("this machine is too busy")

// attempts is how often a machine may be too busy to keep to the times of the run.
const attempts = 5

// run asks everything once.
func (r *asking) run(ctx context.Context, exchanges []runner.Exchange) error {
	defer r.close()
	if err := r.begin(ctx, exchanges); err != nil {
		return err
	}
	defer r.empty(context.WithoutCancel(ctx), exchanges)
	for i, x := range exchanges {
		difference, err := r.ask(ctx, x)
		if err != nil {
			return err
		}
		sameServer := func(later runner.Exchange) bool { return later.Server == x.Server }
		if next := slices.IndexFunc(exchanges[i+1:], sameServer); next >= 0 {
			r.prolong(ctx, exchanges[i+1+next])
		}
		if difference != "" {
			r.result.Difference = fmt.Sprintf("at %s, to %s of %s, %s", quantity.Seconds(x.At),
				visible.Short(strings.Join(x.Args, " ")), cmp.Or(x.Client, "a third party"), difference)
			return nil
		}
	}
	return nil
}

// asking is the state while a real server is asked.
type asking struct {
	clock     clockwork.Clock
	addresses []string
	watch     map[string]*goredis.Client // by the server's name in the run, for what none of its clients asks
	conns     map[connection]*goredis.Conn
	open      []interface{ Close() error }
	start     time.Time     // when simulated time 0 was, later by what had to be waited for
	late      time.Duration // by how much a request came too late, the most
	result    Result
}

// connection is one of the run.
type connection struct {
	server string
	number uint64
}

// client makes a client that adds nothing to what it is asked to send.
func (r *asking) client(address string) *goredis.Client {
	client := goredis.NewClient(&goredis.Options{
		Addr: address, Protocol: 2, DisableIdentity: true, MaxRetries: -1, ReadTimeout: time.Minute,
		MaintNotificationsConfig: &maintnotifications.Config{Mode: maintnotifications.ModeDisabled},
	})
	r.open = append(r.open, client)
	return client
}

func (r *asking) close() {
	for _, one := range slices.Backward(r.open) {
		_ = one.Close()
	}
}

// ServersOf lists the servers that the exchanges are with.
func ServersOf(exchanges []runner.Exchange) []string {
	var servers []string
	for _, x := range exchanges {
		if !slices.Contains(servers, x.Server) {
			servers = append(servers, x.Server)
		}
	}
	slices.Sort(servers)
	return servers
}

// begin makes sure that the servers are there and empty.
func (r *asking) begin(ctx context.Context, exchanges []runner.Exchange) error {
	servers := ServersOf(exchanges)
	if len(servers) != len(r.addresses) || len(servers) == 0 {
		return fmt.Errorf("the run has %s, not %d: give the address of each", quantity.Plural(len(servers), "server"),
			len(r.addresses))
	}
	r.watch = map[string]*goredis.Client{}
	for i, server := range servers {
		client := r.client(r.addresses[i])
		information, err := client.InfoMap(ctx, "keyspace").Result()
		if err != nil {
			return fmt.Errorf("%s: no Redis responds there: %w", r.addresses[i], err)
		}
		used, listed := information["Keyspace"]
		if !listed {
			return fmt.Errorf("%s: INFO keyspace does not show that it is empty: name another server", r.addresses[i])
		} else if len(used) > 0 {
			return fmt.Errorf("%s: it has keys in %s, and must be empty", r.addresses[i],
				quantity.List(slices.Sorted(maps.Keys(used))))
		}
		r.watch[server] = client
	}
	for _, server := range servers {
		r.watch[server].ScriptFlush(ctx)
	}
	information, err := r.watch[servers[0]].Info(ctx, "server").Result()
	_, version, _ := strings.Cut(information, "redis_version:")
	version, _, _ = strings.Cut(version, "\r")
	r.result.Server = "Redis " + version
	r.start = r.clock.Now().Add(-exchanges[0].At)
	return err
}

// empty takes away what the run has left. Other applications may have begun to use the databases that it has not.
func (r *asking) empty(ctx context.Context, exchanges []runner.Exchange) {
	for server, client := range r.watch { // order-free: each is emptied by itself
		conn := client.Conn()
		for _, database := range databasesOf(exchanges, server) {
			err := conn.Do(ctx, "SELECT", database).Err()
			if err == nil || database == "0" { // a node of a Cluster can refuse SELECT
				conn.FlushDB(ctx)
			}
		}
		conn.ScriptFlush(ctx)
		_ = conn.Close()
	}
}

// databasesOf lists database 0 first, and then those that the run selects on a server.
func databasesOf(exchanges []runner.Exchange, server string) []string {
	databases := []string{"0"}
	for _, x := range exchanges {
		for _, args := range append([][]string{x.Args}, x.Queued...) {
			selects := x.Server == server && len(args) == 2 && strings.EqualFold(args[0], "SELECT")
			if selects && !slices.Contains(databases, args[1]) {
				databases = append(databases, args[1])
			}
		}
	}
	return databases
}

// untold are commands that are not asked again: they are about the connection, or their answer says nothing of a lock.
var untold = []string{"HELLO", "CLIENT", "INFO", "PING", "TIME", "COMMAND", "AUTH", "READONLY", "QUIT"}

// ask waits until it is time, asks the server what it was asked in the run, and says how the answer differs.
func (r *asking) ask(ctx context.Context, x runner.Exchange) (difference string, err error) {
	if err := r.sleep(ctx, r.start.Add(x.At).Sub(r.clock.Now())); err != nil {
		return "", err
	}
	r.late = max(r.late, r.clock.Since(r.start.Add(x.At)))
	for _, key := range slices.Sorted(maps.Keys(x.Left)) {
		if x.Left[key] < 0 {
			if difference, err := r.outlive(ctx, r.watch[x.Server], key); difference != "" || err != nil {
				return difference, err
			}
		}
	}
	command := strings.ToUpper(x.Args[0])
	if slices.Contains(untold, command) {
		r.result.skip(command)
		return "", nil
	}
	if strings.HasSuffix(command, "SUBSCRIBE") {
		r.result.skip("the messages of subscriptions")
		return "", r.subscribe(ctx, x)
	}
	for _, args := range x.Queued {
		if _, err := r.do(ctx, x, args); err != nil {
			return "", err
		}
	}
	answer, err := r.do(ctx, x, x.Args)
	if command == "PUBLISH" { // how many listen depends on who is gone
		r.result.skip(command)
		return "", err
	}
	if r.result.Requests++; err != nil || same(x.Reply, answer) {
		return "", err
	}
	return fmt.Sprintf("it replies %s, and the simulated one %s", visible.Short(answer), visible.Short(x.Reply)), nil
}

func (r *asking) sleep(ctx context.Context, d time.Duration) error {
	select { // ranked: a real server is asked in real time
	case <-ctx.Done():
		return errors.New("interrupted")
	case <-r.clock.After(d):
		return nil
	}
}

// slack is by how much the real server may be behind the run, as a busy machine is now and then.
const slack = 100 * time.Millisecond

// prolong gives the keys that are about to end when a server is asked next some time more.
func (r *asking) prolong(ctx context.Context, next runner.Exchange) {
	for key, left := range next.Left { // order-free: each key has a lease of its own
		if left >= 0 && left < slack {
			r.watch[next.Server].PExpire(ctx, key, r.start.Add(next.At).Sub(r.clock.Now())+left+slack)
		}
	}
}

// outlive waits until a key has ended, and puts off all that follows by as much.
func (r *asking) outlive(ctx context.Context, client *goredis.Client, key string) (difference string, err error) {
	for from := r.clock.Now(); ; {
		left, err := client.PTTL(ctx, key).Result()
		switch {
		case err != nil:
			return "", err
		case left == -1:
			return fmt.Sprintf("the key %s has no TTL, but expired in the run", visible.Line(key)), nil
		case left < 0:
			r.start = r.start.Add(r.clock.Since(from))
			return "", nil
		}
		if err := r.sleep(ctx, left+time.Millisecond); err != nil {
			return "", err
		}
	}
}

// conn is the counterpart of a connection of the run.
func (r *asking) conn(x runner.Exchange) *goredis.Conn {
	c := connection{x.Server, x.Conn}
	if r.conns[c] == nil {
		r.conns[c] = r.client(r.watch[x.Server].Options().Addr).Conn()
		r.open = append(r.open, r.conns[c])
		if x.Conn != 0 {
			r.result.Connections++
		}
	}
	return r.conns[c]
}

// subscribe has somebody listen, as somebody did in the run. Nobody reads the messages.
func (r *asking) subscribe(ctx context.Context, x runner.Exchange) error {
	if !strings.EqualFold(x.Args[0], "SUBSCRIBE") {
		return nil
	}
	listener := r.watch[x.Server].Subscribe(ctx, x.Args[1:]...)
	r.open = append(r.open, listener)
	_, err := listener.Receive(ctx)
	return err
}

// blocking are the commands that wait for something, and whose last word says how long.
var blocking = []string{"BLPOP", "BRPOP", "BRPOPLPUSH", "BLMOVE", "BZPOPMIN", "BZPOPMAX"}

// do sends one request and returns the answer, an error that the server gave included.
func (r *asking) do(ctx context.Context, x runner.Exchange, args []string) (string, error) {
	words := make([]any, len(args))
	for i, arg := range args {
		words[i] = shifted(arg, x.Clock, r.clock.Now())
	}
	if slices.Contains(blocking, strings.ToUpper(args[0])) && x.Reply == runner.ReplyText(nil) {
		words[len(words)-1] = "0.001" // it found nothing, for which it has waited in the run
	}
	reply, err := r.conn(x).Do(ctx, words...).Result()
	var refusal goredis.Error
	switch {
	case errors.Is(err, goredis.Nil):
		return runner.ReplyText(nil), nil
	case errors.As(err, &refusal):
		return runner.ReplyText(refusal), nil
	case err != nil:
		return "", err
	}
	return runner.ReplyText(reply), nil
}

var number = regexp.MustCompile(`\d+`)

// shifted puts points in time, in seconds or milliseconds since 1970, as far from now as they were from the clock of
// the simulated server. Every number that is within a day of that clock is one.
func shifted(text string, then, now time.Time) string {
	return number.ReplaceAllStringFunc(text, func(digits string) string {
		n, err := strconv.ParseInt(digits, 10, 64)
		const day = 24 * 60 * 60
		switch {
		case err != nil:
		case n/1000 > then.Unix()-day && n/1000 < then.Unix()+day:
			return strconv.FormatInt(n+now.UnixMilli()-then.UnixMilli(), 10)
		case n > then.Unix()-day && n < then.Unix()+day:
			return strconv.FormatInt(n+now.Unix()-then.Unix(), 10)
		}
		return digits
	})
}

// same compares two answers. Points in time differ in any case; what is left of a lease differs by what the machine and
// the network take.
func same(ours, theirs string) bool {
	if number.ReplaceAllString(ours, "0") != number.ReplaceAllString(theirs, "0") {
		return false
	}
	const (
		instant   = 9                                   // so many digits and more are a point in time, if they differ
		tolerance = int64(2 * slack / time.Millisecond) // of what is left of a lease
	)
	other := number.FindAllString(theirs, -1)
	for i, digits := range number.FindAllString(ours, -1) {
		a, errA := strconv.ParseInt(digits, 10, 64)
		b, errB := strconv.ParseInt(other[i], 10, 64)
		switch {
		case digits == other[i], errA == nil && errB == nil && min(len(digits), len(other[i])) >= instant:
		case errA != nil || errB != nil || min(a, b) < 50 || max(a, b)-min(a, b) > tolerance:
			return false
		}
	}
	return true
}
