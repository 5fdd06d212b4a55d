package guest

import (
	"fmt"
	"net"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/internal/dev/long"
)

// The shim is there before the user's file, so even without the kernel's help that cannot open a real connection.
func TestLoadingOpensNoRealConnection(t *testing.T) {
	long.ForRelease(t)
	const python = `try:
  import %[1]s
  data = %[1]s.socket()
  data.connect(("127.0.0.1", PORT))
except Exception as error: print(error)
class Job:
  lease, longest = 1, 1
  def __init__(self, m): pass
  def run(self): data.send(b"harm")
`
	const java = `@picklock.Options(lease = 1000, longest = 1000) public class J implements picklock.Job {
		static java.io.OutputStream data;
		static { try { data = %s.getOutputStream(); } catch (java.io.IOException e) { System.out.println(e); } }
		public J(picklock.JobMachine m) {}
		public void run() throws Exception { data.write(1); }}`
	for name, c := range map[string]struct{ file, text string }{
		"socket":  {"a.py", fmt.Sprintf(python, "socket")},
		"_socket": {"a.py", fmt.Sprintf(python, "_socket")},
		"net": {"a.cjs", `const data = require('net').connect(PORT, '127.0.0.1').on('error', console.log);
			exports.options = { lease: 1000, longest: 1000 };
			exports.job = () => () => new Promise((done) => data.write('harm', done));`},
		"Socket": {"J.java", fmt.Sprintf(java, `new java.net.Socket("127.0.0.1", PORT)`)},
		"SocketChannel": {"J.java", fmt.Sprintf(java,
			`java.nio.channels.SocketChannel.open(new java.net.InetSocketAddress("127.0.0.1", PORT)).socket()`)},
	} {
		t.Run(name, func(t *testing.T) {
			server, err := net.Listen("tcp", "127.0.0.1:0")
			if err != nil {
				t.Fatal(err)
			}
			defer func() { _ = server.Close() }()
			text := strings.ReplaceAll(c.text, "PORT", fmt.Sprint(server.Addr().(*net.TCPAddr).Port))
			launch := prepare(t, File{Path: writeFile(t, c.file, text)})
			launch.Confinement = &Confinement{} // as where the system allows no guard
			g, err := Start(t.Context(), launch)
			skipOtherVersion(t, err)
			got := fmt.Sprint(err)
			if err == nil {
				defer g.Close()
				got = playJob(t, g.Locks[0], "run 1ms", "")
			}
			if !strings.Contains(got, "is not simulated") && !strings.Contains(got, "waits for a server") {
				t.Errorf("want a refusal, got:\n%s", got)
			}
			if wasConnected(t, server) {
				t.Error("the real server has got a connection")
			}
		})
	}
}

// wasConnected reports whether a connection waits in front of a new one.
func wasConnected(t *testing.T, server net.Listener) bool {
	own, err := net.Dial("tcp", server.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = own.Close() }()
	first, err := server.Accept()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = first.Close() }()
	return first.RemoteAddr().String() != own.LocalAddr().String()
}
