package guest

import (
	"slices"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/history"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Keep-alive takes 12 s here, which is longer than the liveness bound.
const keepAliveCases = `import contextlib, socket, time, redis
PROBES = {socket.TCP_KEEPIDLE: 10, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 2}
def connect(m, timeout=None):
  return redis.Redis(
    m.host, m.port, retry=None, socket_timeout=timeout, socket_keepalive=True, socket_keepalive_options=PROBES)
def relies(m): connect(m).blpop("empty", 0.5)
def pipelines(m): connect(m).pipeline(transaction=False).get("empty").blpop("empty", 0).execute()
def blocks_behind(m):
  connection = connect(m).connection_pool.get_connection()
  connection.send_command("GET", "empty")
  connection.send_command("BLPOP", "empty", 0)
  connection.read_response()
  connection.read_response()
def blocks(m): connect(m).blpop("empty", 0)
def subscribes(m):
  channel = connect(m).pubsub()
  channel.subscribe("news")
  list(channel.listen())
def sleeps(m):
  with contextlib.suppress(redis.RedisError): connect(m, 2).blpop("empty", 0.5)
  time.sleep(8)
def idles(m):
  client = connect(m)
  client.get("empty")
  time.sleep(10)
class Lock:
  def __init__(self, m): self.m = m
  def lock(self, call):
    if self.m.name == "c1":
      with contextlib.suppress(redis.RedisError): globals()[self.m.key](self.m)
    self.client = redis.Redis(self.m.host, self.m.port)
    return self.client.set(self.m.key, 1)
  def unlock(self): self.client.delete(self.m.key)
`

func TestKeepAliveExtendsTheBoundOnlyIfItEndsTheWait(t *testing.T) {
	needLibraries(t)
	s := start(t, prepare(t, File{Path: writeFile(t, "lock.py", keepAliveCases)}))
	const losesReply = "lose reply of c1>redis silent on c1 before BLPOP"
	const losesPower = "crash redis silent at 300ms\nrestart redis at 400ms"
	for _, c := range []struct {
		key, fault string
		want       checker.Property
	}{
		{"relies", losesReply, ""},
		{"blocks", losesPower, ""},
		{"blocks_behind", losesPower, ""},
		{"pipelines", losesPower, ""},
		{"subscribes", losesPower, ""},
		{"sleeps", losesReply, checker.LostWakeUp},
		{"idles", losesPower, checker.LostWakeUp},
	} {
		outcome := s.run(t, c.key, "lock", c.fault, 1)
		if found, _ := outcome.Find(runner.Wanted{}); found.Property != c.want {
			t.Errorf("%s: want the violation %q, got %q:\n%s", c.key, c.want, found.Property, transcript(outcome))
		}
		isAllowed := slices.ContainsFunc(outcome.Timeline.Events, func(e history.Event) bool {
			return e.Command == history.AllowTimeout && e.Wait > 8*time.Second
		})
		if isAllowed != (c.want == "") {
			t.Errorf("%s: an allowance for keep-alive is recorded: %t", c.key, isAllowed)
		}
	}
}
