package guest

import (
	"slices"
	"testing"
)

const echoing = `const net = require('node:net');
exports.lock = (m) => ({
  lock: () => new Promise((resolve) => {
    const socket = net.connect(m.server).once('data', (data) => resolve(console.log(data.length)));
    socket.write('*2\r\n$4\r\nECHO\r\n$60000\r\n'.concat('x'.repeat(60000), '\r\n'));
  }),
  unlock() {},
});`

func TestLongReplyArrivesInOneStep(t *testing.T) {
	s := start(t, prepare(t, File{Path: writeFile(t, "lock.cjs", echoing)}))
	got := printed(s.run(t, "key", "lock", "", 1), "c1")
	if !slices.Equal(got, []string{"60010"}) {
		t.Errorf("the first read has %v bytes, want the whole reply", got)
	}
}
