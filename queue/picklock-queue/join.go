package main

import (
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"time"

	"github.com/nats-io/nats.go"
)

// join connects a worker to the queue. It waits for a server that is not up yet, and fails at once on errors that
// waiting cannot fix. If ends delivers first, it returns that result and no connection.
func join(a address, wait time.Duration, ends chan error) (*nats.Conn, error) {
	closed := nats.ClosedHandler(func(nc *nats.Conn) { ends <- a.explain(nc.LastError()) })
	deadline := time.Now().Add(wait)
	for first := true; ; first = false {
		nc, err := a.connect(closed)
		switch {
		case err == nil:
			return nc, nil
		case !transient(err):
			return nil, a.explain(err)
		case time.Now().After(deadline):
			return nil, fmt.Errorf("cannot connect to %s within %v: %w", a, wait, err)
		case first:
			fmt.Fprintf(os.Stderr, "%s does not respond yet (%v); retrying for %v\n", a, err, wait)
		}
		select {
		case err := <-ends:
			return nil, err
		case <-time.After(beat / 10):
		}
	}
}

// transient reports whether a server that is starting or restarting could cause the error.
func transient(err error) bool {
	if op, ok := errors.AsType[*net.OpError](err); ok {
		return op.Op != "remote error" // a TLS alert
	}
	return errors.Is(err, nats.ErrNoServers) || errors.Is(err, nats.ErrTimeout) || errors.Is(err, io.EOF) ||
		errors.Is(err, io.ErrUnexpectedEOF)
}

// explain adds the address and the remedy to a connection error.
func (a address) explain(err error) error {
	switch _, untrusted := errors.AsType[*tls.CertificateVerificationError](err); {
	case err == nil:
		return nil
	case errors.Is(err, nats.ErrAuthorization):
		return fmt.Errorf("%s refuses this machine: set %s to the server's secret", a, tokenVariable)
	case untrusted:
		return fmt.Errorf("%s: %w; use a host name from the certificate, and add ?ca=FILE to trust its issuer", a, err)
	}
	return fmt.Errorf("%s: %w", a, err)
}
