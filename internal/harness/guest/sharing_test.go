package guest

import (
	"path/filepath"
	"testing"
)

// Each lock sends its machine's next random number, and what a function of the package lib returns.
var sharingFiles = map[string]string{
	"lib/__init__.py": `import os, uuid, inner
OWNER, held = uuid.uuid4().hex, set()
def constant(m): return 1
def drawn(m): return OWNER
def changed(m): held.add(m.name); return len(held)
def hidden(m): return next(inner.numbers)`,
	"inner.py": "import itertools\nnumbers = itertools.count()",
	"once.py":  "import sys\nassert not hasattr(sys, 'loaded')\nsys.loaded = True",
	"base.py": `import random, socket, lib
def send(m, function):
  socket.create_connection((m.host, m.port)).send(f"SET a {random.random()}-{getattr(lib, function)(m)}\r\n".encode())
class Lock:
  def __init__(self, m): self.m = m
  def lock(self, call): send(self.m, self.function); return True
  def unlock(self): pass`,
	"constant.py": pythonSender("constant"), "drawn.py": pythonSender("drawn"),
	"changed.py": pythonSender("changed"), "hidden.py": pythonSender("hidden"),
	"fragile.py": "import once\n" + pythonSender("drawn"),
	"job.py": `import base
class Job:
  lease = longest = 1
  def __init__(self, m): self.m = m
  def run(self): base.send(self.m, "drawn"); self.m.work()`,
	"loop.py": `import base
class Leader:
  lease, within = 1, 3
  def __init__(self, m): self.m = m
  def run(self): base.send(self.m, "drawn"); self.m.duty()`,

	"node_modules/lib/index.js": `const owner = require('crypto').randomUUID();
module.exports = { constant: () => 1, drawn: () => owner, hidden: require('inner') };`,
	"node_modules/inner/index.js": "let n = 0; module.exports = () => n++;",

	"constant.js": nodeSender("constant"), "drawn.js": nodeSender("drawn"), "hidden.js": nodeSender("hidden"),
}

func pythonSender(function string) string {
	return "import base\nclass Lock(base.Lock): function = '" + function + "'"
}

func nodeSender(function string) string {
	return `const lib = require('lib');
exports.lock = (m) => ({ unlock() {}, lock() {
  require('net').connect(m.server).write('SET a ' + Math.random() + '-' + lib.` + function + `() + '\r\n');
} });`
}

func TestSharingEndsIfItChangesRuns(t *testing.T) {
	root := writeTree(t, sharingFiles)
	for file, want := range map[string]bool{
		"constant.py": false, "drawn.py": true, "changed.py": true, "hidden.py": true, "job.py": true, "loop.py": true,
		"fragile.py": false, "constant.js": false, "drawn.js": true, "hidden.js": true,
	} {
		t.Run(file, func(t *testing.T) {
			launch := prepare(t, File{Path: filepath.Join(root, file), Shared: []string{"lib", "once"}})
			other, exists := launch.Unshared()
			shared, err := start(t, launch).Sample()
			if err != nil || !exists || len(shared) != 1 {
				t.Fatal(err, exists, shared)
			}
			unshared, err := start(t, other).Sample()
			if complete := unshared.Covers(shared); err != nil || complete == (file == "fragile.py") {
				t.Fatal(err, unshared)
			}
			if got := unshared.Replaces(shared); got != want {
				t.Errorf("Replaces is %t for %v and the shared %v", got, unshared, shared)
			}
		})
	}
}
