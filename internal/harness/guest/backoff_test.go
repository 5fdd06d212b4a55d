package guest

import (
	"testing"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// Each case sleeps for 8 s after a lost reply, which is longer than the liveness bound.
const backOffCases = `import asyncio, time, redis, redis.asyncio, redis.retry, redis.asyncio.retry
from redis.backoff import ConstantBackoff
TIMEOUTS = dict(socket_timeout=2)
def connect(m, package=redis):
  retry = package.retry.Retry(ConstantBackoff(8), 1)
  return package.Redis(host=m.host, port=m.port, retry=retry, **TIMEOUTS)
def library(m): connect(m).ping()
def asynchronous(m): asyncio.run(connect(m, redis.asyncio).ping())
def own(m):
  try: redis.Redis(m.host, m.port, retry=None, **TIMEOUTS).ping()
  except redis.RedisError: time.sleep(8)
def overstays(m):
  library(m)
  time.sleep(6)
def endless(m):
  redis.retry.Retry(ConstantBackoff(8), -1, (ZeroDivisionError,)).call_with_retry(lambda: 1 / 0, lambda error: None)
class Lock:
  def __init__(self, m): self.m = m
  def lock(self, call):
    if self.m.name == "c1": globals()[self.m.key](self.m)
    self.client = redis.Redis(self.m.host, self.m.port)
    return self.client.set(self.m.key, 1)
  def unlock(self): self.client.delete(self.m.key)
`

func TestBackOffExtendsTheLivenessBound(t *testing.T) {
	needLibraries(t)
	s := start(t, prepare(t, File{Path: writeFile(t, "lock.py", backOffCases)}))
	for key, want := range map[string]checker.Property{
		"library": "", "asynchronous": "", "own": checker.LostWakeUp, "overstays": checker.LostWakeUp,
		"endless": checker.LostWakeUp,
	} {
		t.Run(key, func(t *testing.T) {
			// The backoff begins after the heal, when the read times out.
			outcome := s.run(t, key, "lock", "lose reply of c1>redis silent on c1 before PING", 1)
			if found, _ := outcome.Find(runner.Wanted{}); found.Property != want {
				t.Errorf("want the violation %q, got %q:\n%s", want, found.Property, transcript(outcome))
			}
		})
	}
}
