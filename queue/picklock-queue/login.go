package main

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"errors"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nkeys"
)

// tokenVariable is the environment variable with the secret that collector and workers share.
const tokenVariable = "PICKLOCK_TOKEN"

// userKey is the NKey that a token stands for. A client logs in by signing the server's challenge with it.
type userKey struct {
	public string
	pair   nkeys.KeyPair
}

// userKeys has the key of each token, since a worker that waits for its server connects five times a second.
var userKeys sync.Map

// keyOf is slow on purpose: the public key travels in clear text, and anybody can try guesses of the token against it.
func keyOf(token string) (userKey, error) {
	const salt, iterations, seedBytes = "picklock-queue", 600_000, 32
	known, isKnown := userKeys.Load(token)
	if isKnown {
		return known.(userKey), nil
	}
	seed, err := pbkdf2.Key(sha256.New, token, []byte(salt), iterations, seedBytes)
	if err != nil {
		return userKey{}, err
	}
	pair, err := nkeys.FromRawSeed(nkeys.PrefixByteUser, seed)
	if err != nil {
		return userKey{}, err
	}
	public, err := pair.PublicKey()
	if err != nil {
		return userKey{}, err
	}
	key := userKey{public, pair}
	userKeys.Store(token, key)
	return key, nil
}

// requireLogin has the built-in server admit only the token's key. It sends a challenge even if it has no token, so
// that no client falls back on sending its own.
func requireLogin(options *server.Options, token string) error {
	options.AlwaysEnableNonce = true
	if token == "" {
		return nil
	}
	key, err := keyOf(token)
	options.Nkeys = []*server.NkeyUser{{Nkey: key.public}}
	return err
}

// logIn connects with the token's key. Only a server that sends no challenge gets the token itself.
func logIn(servers string, options ...nats.Option) (*nats.Conn, error) {
	token := os.Getenv(tokenVariable)
	if token == "" {
		return nats.Connect(servers, options...)
	}
	key, err := keyOf(token)
	if err != nil {
		return nil, err
	}
	withKey := append(slices.Clip(options), nats.Nkey(key.public, key.pair.Sign))
	nc, err := nats.Connect(servers, withKey...)
	if err == nil {
		return nc, nil
	}
	// The error is only that of the last server, which may be down.
	sendsNoChallenge := func(server string) bool {
		probe, err := nats.Connect(server, append(slices.Clip(withKey), nats.NoCallbacksAfterClientClose())...)
		probe.Close()
		return errors.Is(err, nats.ErrNkeysNotSupported)
	}
	members := strings.Split(servers, ",")
	if errors.Is(err, nats.ErrNkeysNotSupported) || len(members) > 1 && slices.ContainsFunc(members, sendsNoChallenge) {
		return nats.Connect(servers, append(options, nats.Token(token))...)
	}
	return nil, err
}
