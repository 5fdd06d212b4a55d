package main

import (
	"bufio"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

func TestAddress(t *testing.T) {
	for text, want := range map[string]string{
		":4222":                         "nats://127.0.0.1:4222",
		"localhost:4222":                "nats://127.0.0.1:4222",
		"10.0.0.5:4222?cert=a&key=b":    "nats://10.0.0.5:4222",
		"tls://a:1,tls://b:2?ca=ca.pem": "tls://a:1,tls://b:2",
		":4222?key=b":                   ":4222: TLS needs both cert and key",
		":4222?crt=a&key=b":             `:4222: unknown parameter "crt": want cert, key or ca`,
		"4222":                          "4222: want HOST:PORT to listen on, such as :4222, or nats://HOST:PORT",
		":0":                            ":0: want HOST:PORT to listen on, such as :4222, or nats://HOST:PORT",
	} {
		a, err := parseAddress(text)
		if got := a.String(); err == nil && got != want || err != nil && err.Error() != want {
			t.Errorf("%s is %s, %v, want %s", text, got, err, want)
		}
	}
	a, _ := parseAddress("0.0.0.0:4222")
	if _, err := a.serve(t.TempDir()); err == nil || !strings.Contains(err.Error(), "set PICKLOCK_TOKEN to a secret") {
		t.Errorf("without a secret it listens to everybody: %v", err)
	}
}

// talk is a collector or a worker under way.
type talk struct {
	in    *io.PipeWriter
	out   *bufio.Reader
	ended chan error
}

func begin(run func(in io.Reader, out io.Writer) error) *talk {
	in, inWriter := io.Pipe()
	out, outWriter := io.Pipe()
	c := &talk{inWriter, bufio.NewReader(out), make(chan error, 1)}
	go func() {
		c.ended <- run(in, outWriter)
		outWriter.Close()
	}()
	return c
}

// expect reads lines up to the one that is wanted.
func (c *talk) expect(t *testing.T, want string) {
	t.Helper()
	for {
		line, err := c.out.ReadString('\n')
		if err != nil {
			t.Fatalf("%v, want %s; it ends with %v", err, want, <-c.ended)
		}
		if strings.TrimSpace(line) == want {
			return
		}
	}
}

func start(t *testing.T, from, to, build string) (collector, worker *talk) {
	t.Helper()
	a, err := parseAddress(from)
	if err != nil {
		t.Fatal(err)
	}
	b, err := parseAddress(to)
	if err != nil {
		t.Fatal(err)
	}
	collector = begin(func(in io.Reader, out io.Writer) error { return collect(a, "1", in, out) })
	collector.expect(t, `{"workers":0}`)
	return collector, begin(func(in io.Reader, out io.Writer) error { return work(b, build, 2, in, out) })
}

func TestTaskTooLarge(t *testing.T) {
	a, err := parseAddress(":" + freePort(t))
	if err != nil {
		t.Fatal(err)
	}
	task := fmt.Sprintf(`{"row":0,"place":0,"scenario":%q}`, strings.Repeat("x", 1<<20))
	if err := collect(a, "1", strings.NewReader(task), io.Discard); err == nil ||
		!strings.Contains(err.Error(), "max_payload") {
		t.Errorf("the collector ended with %v", err)
	}
}

// TestTasks passes tasks to a worker and answers back. What comes after a catch is not handed out any more, and the
// worker ends with the collector's work.
func TestTasks(t *testing.T) {
	port := freePort(t)
	t.Setenv(tokenVariable, "secret")
	cert := certificate(t)
	collector, worker := start(t, fmt.Sprintf(":%s?cert=%s&key=%[2]s&ca=%[2]s", port, cert),
		fmt.Sprintf("tls://127.0.0.1:%s?ca=%s", port, cert), "1")
	collector.expect(t, `{"workers":2}`)
	fmt.Fprintln(collector.in, `{"row":1,"place":7,"seeds":[]}`)
	worker.expect(t, `{"row":1,"place":7,"seeds":[]}`)
	for range 2 { // the second time counts no more
		fmt.Fprintln(worker.in, `{"row":1,"place":7,"ran":1,"catch":{"place":8}}`)
	}
	collector.expect(t, `{"row":1,"place":7,"ran":1,"catch":{"place":8}}`)
	fmt.Fprintln(collector.in, `{"row":1,"place":9}`)
	fmt.Fprintln(collector.in, `{"row":0,"place":10}`)
	line, err := worker.out.ReadString('\n')
	if want := `{"row":0,"place":10}` + "\n"; line != want {
		t.Errorf("after the catch comes %s, %v, want %s", line, err, want)
	}
	fmt.Fprintln(worker.in, `{"row":0,"place":10,"ran":1}`)
	collector.expect(t, `{"row":0,"place":10,"ran":1}`)
	fmt.Fprintln(collector.in, `{"over":true}`)
	if err := <-collector.ended; err != nil {
		t.Error(err)
	}
	if err := <-worker.ended; err != nil {
		t.Error(err)
	}
}

// TestServerLost has a NATS server of its own that loses all it has: the task is there again.
func TestServerLost(t *testing.T) {
	port := freePort(t)
	a, err := parseAddress(":" + port)
	if err != nil {
		t.Fatal(err)
	}
	s, err := a.serve(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	collector := begin(func(in io.Reader, out io.Writer) error {
		return collect(address{servers: "nats://127.0.0.1:" + port}, "1", in, out)
	})
	collector.expect(t, `{"workers":0}`)
	fmt.Fprintln(collector.in, `{"row":0,"place":1}`)
	s.Shutdown()
	s.WaitForShutdown()
	if s, err = a.serve(t.TempDir()); err != nil {
		t.Fatal(err)
	}
	defer s.Shutdown()
	worker := begin(func(in io.Reader, out io.Writer) error { return work(a, "1", 1, in, out) })
	worker.expect(t, `{"row":0,"place":1}`)
	collector.in.Close()
	worker.in.Close()
	if err := errors.Join(<-collector.ended, <-worker.ended); err != nil {
		t.Error(err)
	}
}

// TestServerGone has a NATS server that does not come back. The collector says so, instead of waiting for ever.
func TestServerGone(t *testing.T) {
	defer func(most time.Duration) { mostLost = most }(mostLost)
	mostLost = 0
	a, err := parseAddress(":" + freePort(t))
	if err != nil {
		t.Fatal(err)
	}
	s, err := a.serve(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	collector := begin(func(in io.Reader, out io.Writer) error {
		return collect(address{servers: a.String()}, "1", in, out)
	})
	collector.expect(t, `{"workers":0}`)
	s.Shutdown()
	select {
	case err := <-collector.ended:
		if err == nil || !strings.HasPrefix(err.Error(), "the queue cannot store tasks: ") {
			t.Errorf("it ends with %v", err)
		}
	case <-time.After(4 * patience):
		t.Error("it does not end")
	}
}

// TestRefused checks that a worker of another build, or without the secret, ends with one line that says why.
func TestRefused(t *testing.T) {
	port := freePort(t)
	collector, worker := start(t, ":"+port, "nats://127.0.0.1:"+port, "2")
	fmt.Fprintln(collector.in, `{"row":0,"place":0}`)
	want := "the seeds are for picklock 1, and this is picklock 2: install the same build"
	if err := <-worker.ended; err == nil || err.Error() != want {
		t.Errorf("another build: %v, want %s", err, want)
	}
	collector.in.Close()
	<-collector.ended

	t.Setenv(tokenVariable, "secret")
	a, _ := parseAddress(":" + port)
	collector = begin(func(in io.Reader, out io.Writer) error { return collect(a, "1", in, out) })
	collector.expect(t, `{"workers":0}`)
	t.Setenv(tokenVariable, "guess")
	worker = begin(func(in io.Reader, out io.Writer) error { return work(a, "1", 1, in, out) })
	select {
	case err := <-worker.ended:
		if err == nil || !strings.Contains(err.Error(), tokenVariable) {
			t.Errorf("with a wrong secret it ends with %v", err)
		}
	case <-time.After(patience):
		t.Error("with a wrong secret it does not end")
	}
	collector.in.Close()
	<-collector.ended
}

var portsTried atomic.Int64

// freePort is a port that nobody listens on, and another in each call. It lies below those that the system hands out,
// or a connection could take it before its server does.
func freePort(t *testing.T) string {
	t.Helper()
	const first, count = 20000, 10000
	for range count {
		port := strconv.Itoa(first + (100*os.Getpid()+int(portsTried.Add(1)))%count)
		if listener, err := net.Listen("tcp", "127.0.0.1:"+port); err == nil {
			_ = listener.Close()
			return port
		}
	}
	t.Fatal("no port is free")
	return ""
}

// certificate writes a certificate for this machine and its key into one file.
func certificate(t *testing.T) string {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), NotAfter: time.Now().Add(time.Hour), IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)},
		IsCA: true, BasicConstraintsValid: true,
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	text := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed}),
		pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})...)
	name := filepath.Join(t.TempDir(), "cert.pem")
	if err := os.WriteFile(name, text, 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}
