package guest

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Keep-alive takes 12 s here, which is longer than the liveness bound.
const keepAliveCases = `import socket, time, redis
PROBES = {socket.TCP_KEEPIDLE: 10, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 2}
def block(m, timeout):
  client = redis.Redis(
    m.host, m.port, retry=None, socket_timeout=timeout, socket_keepalive=True, socket_keepalive_options=PROBES)
  try: client.blpop("empty", 0.5)
  except redis.RedisError: pass
def relies(m): block(m, None)
def sleeps(m):
  block(m, 2)
  time.sleep(8)
class Lock:
  def __init__(self, m): self.m = m
  def lock(self, call):
    if self.m.name == "c1": globals()[self.m.key](self.m)
    self.client = redis.Redis(self.m.host, self.m.port)
    return self.client.set(self.m.key, 1)
  def unlock(self): self.client.delete(self.m.key)
`

func TestKeepAliveExtendsTheBoundOnlyIfItEndsTheWait(t *testing.T) {
	needLibraries(t)
	s := start(t, prepare(t, File{Path: writeFile(t, "lock.py", keepAliveCases)}))
	for key, want := range map[string]checker.Property{"relies": "", "sleeps": checker.LostWakeUp} {
		outcome := s.run(t, key, "lock", "lose reply of c1>redis silent on c1 before BLPOP", 1)
		if found, _ := outcome.Find(runner.Wanted{}); found.Property != want {
			t.Errorf("%s: want the violation %q, got %q:\n%s", key, want, found.Property, transcript(outcome))
		}
	}
}
