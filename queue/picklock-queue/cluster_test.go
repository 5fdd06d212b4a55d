package main

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
)

// TestCluster has the tasks on three servers, and one of them is lost.
func TestCluster(t *testing.T) {
	var urls, routes, ports []string
	for range 3 {
		ports = append(ports, freePort(t))
		routes = append(routes, "nats://127.0.0.1:"+ports[len(ports)-1])
	}
	var servers []*server.Server
	for i := range 3 {
		clusterPort, _ := strconv.Atoi(ports[i])
		port, _ := strconv.Atoi(freePort(t))
		s, err := server.NewServer(&server.Options{
			ServerName: fmt.Sprint("s", i), Host: "127.0.0.1", Port: port, JetStream: true, StoreDir: t.TempDir(),
			Cluster: server.ClusterOpts{Name: "three", Host: "127.0.0.1", Port: clusterPort},
			Routes:  server.RoutesFromStr(strings.Join(routes, ",")), NoSigs: true, NoLog: true,
		})
		if err != nil {
			t.Fatal(err)
		}
		go s.Start()
		defer s.Shutdown()
		servers = append(servers, s)
		urls = append(urls, "nats://127.0.0.1:"+strconv.Itoa(port))
	}
	for _, s := range servers {
		if !s.ReadyForConnections(time.Minute) {
			t.Fatal("a server does not start")
		}
	}
	a := address{servers: strings.Join(urls, ",")}
	collector := begin(func(in io.Reader, out io.Writer) error { return collect(a, "1", in, out) })
	collector.expect(t, `{"workers":0}`)
	fmt.Fprintln(collector.in, `{"row":0,"place":1}`)
	servers[0].Shutdown()
	worker := begin(func(in io.Reader, out io.Writer) error { return work(a, "1", 1, in, out) })
	worker.expect(t, `{"row":0,"place":1}`)
	fmt.Fprintln(worker.in, `{"row":0,"place":1,"ran":1}`)
	collector.expect(t, `{"row":0,"place":1,"ran":1}`)
	fmt.Fprintln(collector.in, `{"over":true}`)
	if err := <-collector.ended; err != nil {
		t.Error(err)
	}
	if err := <-worker.ended; err != nil {
		t.Error(err)
	}
}
