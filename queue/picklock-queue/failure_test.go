package main

import (
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go/jetstream"
)

// lasting starts a NATS server that outlives its collectors.
func lasting(t *testing.T, cert string) (*server.Server, address) {
	t.Helper()
	a, err := parseAddress(":" + freePort(t))
	if err != nil {
		t.Fatal(err)
	}
	a.cert, a.key = cert, cert
	s, err := a.serve(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Shutdown)
	return s, address{servers: a.String()}
}

func TestStaleTasksDoNotStopLaterBuilds(t *testing.T) {
	_, a := lasting(t, "")
	nc, err := a.connect()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}
	// In containers, a killed collector can have had the same name as its successor.
	for _, name := range []string{"killed", collectorName()} {
		killed := &collector{js: js, name: name, build: "0", replicas: 1}
		if err := killed.prepare(); err != nil {
			t.Fatal(err)
		}
		killed.publish(spot{}, []byte(`{"row":0,"place":0,"stale":true}`))
	}
	<-js.PublishAsyncComplete()

	collector, worker := start(t, a.servers, a.servers, "1")
	go func() { _, _ = io.Copy(io.Discard, collector.out) }()
	const task = `{"row":0,"place":0}` + "\n"
	fmt.Fprint(collector.in, task)
	if line, _ := worker.out.ReadString('\n'); line != task {
		t.Errorf("the worker got %q, want %q", line, task)
	}
	collector.in.Close()
	worker.in.Close()
	if err := errors.Join(<-collector.ended, <-worker.ended); err != nil {
		t.Error(err)
	}
}

func TestWorkerReportsTLSFailures(t *testing.T) {
	cert := certificate(t)
	_, secure := lasting(t, cert)
	_, plain := lasting(t, "")
	for want, a := range map[string]address{
		"add ?ca=FILE":                    secure,
		"unknown authority":               {servers: secure.servers, ca: certificate(t)},
		"missing.pem":                     {servers: secure.servers, ca: "missing.pem"},
		"secure connection not available": {servers: plain.servers, ca: cert},
	} {
		worker := begin(func(in io.Reader, out io.Writer) error { return work(a, "1", 1, in, out) })
		if err := <-worker.ended; err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestWorkerFailsWithoutServer(t *testing.T) {
	s, a := lasting(t, "")
	nc, err := a.connect()
	if err != nil {
		t.Fatal(err)
	}
	defer nc.Close()
	idle := &worker{nc: nc}
	if err := idle.greet(); err != nil {
		t.Errorf("idle and connected: %v", err)
	}
	lost := nc.StatusChanged()
	s.Shutdown()
	<-lost
	if err := idle.greet(); err == nil {
		t.Error("idle and disconnected: no error")
	}
	if _, err := join(a, time.Millisecond, nil); err == nil || !strings.HasPrefix(err.Error(), "cannot connect to") {
		t.Errorf("never connected: %v", err)
	}
}
