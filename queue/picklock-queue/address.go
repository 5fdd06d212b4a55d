package main

import (
	"cmp"
	"crypto/tls"
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
)

// address says where the queue is: HOST:PORT for a server of its own, or the URLs of servers that run already. After a
// question mark come the files for TLS: cert and key of a server, ca of whoever signed it.
type address struct {
	servers       string // URLs, with commas; "" = a server of its own
	host          string
	port          int
	cert, key, ca string
}

func parseAddress(text string) (address, error) {
	place, query, _ := strings.Cut(text, "?")
	files, err := url.ParseQuery(query)
	if err != nil {
		return address{}, fmt.Errorf("%s: %w", text, err)
	}
	a := address{cert: files.Get("cert"), key: files.Get("key"), ca: files.Get("ca")}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if name != "cert" && name != "key" && name != "ca" {
			return address{}, fmt.Errorf("%s: unknown parameter %q: want cert, key or ca", place, name)
		}
	}
	if (a.cert == "") != (a.key == "") {
		return address{}, fmt.Errorf("%s: TLS needs both cert and key", place)
	}
	if strings.Contains(place, "://") {
		a.servers = place
		return a, nil
	}
	host, port, err := net.SplitHostPort(place)
	if err == nil {
		a.port, err = strconv.Atoi(port)
	}
	if err != nil || a.port < 1 || a.port > 65535 {
		return address{}, fmt.Errorf("%s: want HOST:PORT to listen on, such as :4222, or nats://HOST:PORT", text)
	}
	if a.host = host; host == "" || host == "localhost" {
		a.host = "127.0.0.1"
	}
	return a, nil
}

// serve starts the server, which answers nobody but this machine unless the address says otherwise, and then only those
// who know the secret.
func (a address) serve(folder string) (*server.Server, error) {
	token := os.Getenv(tokenVariable)
	if ip := net.ParseIP(a.host); token == "" && (ip == nil || !ip.IsLoopback()) {
		return nil, fmt.Errorf("others can reach %s: set %s to a secret, here and for the workers", a.host, tokenVariable)
	}
	options := &server.Options{
		ServerName: "picklock", Host: a.host, Port: a.port, JetStream: true, StoreDir: folder, NoSigs: true, NoLog: true,
	}
	if err := requireLogin(options, token); err != nil {
		return nil, err
	}
	if a.cert != "" {
		pair, err := tls.LoadX509KeyPair(a.cert, a.key)
		if err != nil {
			return nil, err
		}
		options.TLS = true
		options.TLSConfig = &tls.Config{Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}
	}
	if err := a.free(); err != nil {
		return nil, err // the server would only log it
	}
	s, err := server.NewServer(options)
	if err != nil {
		return nil, err
	}
	go s.Start()
	if !s.ReadyForConnections(patience) {
		return nil, errors.New("the server does not start")
	}
	return s, nil
}

// free waits until the port is free: the server of a picklock that was killed may still be there for a moment.
func (a address) free() error {
	for end := time.Now().Add(beat); ; time.Sleep(beat / 20) {
		listener, err := net.Listen("tcp", net.JoinHostPort(a.host, strconv.Itoa(a.port)))
		if err == nil {
			return listener.Close()
		} else if time.Now().After(end) {
			return err
		}
	}
}

// connect connects to the queue, and again whenever the connection is lost. The options are what the caller adds.
func (a address) connect(options ...nats.Option) (*nats.Conn, error) {
	options = append(options, nats.MaxReconnects(-1), nats.ReconnectWait(200*time.Millisecond))
	if a.ca != "" {
		options = append(options, nats.RootCAs(a.ca))
	}
	nc, err := logIn(cmp.Or(a.servers, a.String()), options...)
	if _, invalid := errors.AsType[*url.Error](err); invalid && strings.Contains(a.servers, "@") {
		return nil, errCredentials
	}
	return nc, err
}

// errCredentials stands for errors that would quote an invalid address with its password.
var errCredentials = errors.New("the address is not valid: want nats://USER:PASSWORD@HOST:PORT, with special " +
	"characters percent-encoded")

// String is where workers find the queue, without credentials.
func (a address) String() string {
	if a.servers != "" {
		urls := strings.Split(a.servers, "://")
		for i, rest := range urls {
			if at := strings.LastIndexByte(rest, '@'); at >= 0 {
				urls[i] = "***" + rest[at:]
			}
		}
		return strings.Join(urls, "://")
	}
	return "nats://" + net.JoinHostPort(a.host, strconv.Itoa(a.port))
}

// replicas is on how many servers a cluster keeps the tasks.
func (a address) replicas() int {
	if strings.Count(a.servers, ",") >= 2 {
		return 3
	}
	return 1
}
