package zookeeper

import (
	"crypto/sha1"
	"encoding/base64"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Permissions of an ACL.
const (
	permRead int32 = 1 << iota
	permWrite
	permCreate
	permDelete
	permAdmin
	permAll int32 = 31
)

// identity is a principal: everyone (scheme "world"), a user ("digest") or a network ("ip").
type identity struct{ Scheme, Name string }

// grant is one ACL entry.
type grant struct {
	Perms int32
	identity
}

var (
	anyone  = identity{"world", "anyone"}
	super   = identity{Scheme: "super"} // bypasses ACLs
	openACL = []grant{{permAll, anyone}}
	readACL = []grant{{permRead, anyone}}
)

// allowed reports whether the ACL grants any of the permissions to any of the identities. An empty ACL allows all.
func allowed(list []grant, perm int32, ids []identity) bool {
	if len(list) == 0 {
		return true
	}
	for _, a := range list {
		if a.Perms&perm != 0 && (a.identity == anyone || slices.ContainsFunc(ids, a.covers)) {
			return true
		}
	}
	return slices.Contains(ids, super)
}

// covers reports whether the entry applies to an identity.
func (a grant) covers(id identity) bool {
	switch {
	case id.Scheme != a.Scheme:
		return false
	case id.Scheme == "ip":
		network, ok := parseNetwork(a.Name)
		address, err := netip.ParseAddr(id.Name)
		return ok && err == nil && network.Contains(address)
	}
	return id.Name == a.Name
}

// parseNetwork parses the ID of an "ip" entry: an address with an optional prefix length.
func parseNetwork(s string) (netip.Prefix, bool) {
	host, length, cut := strings.Cut(s, "/")
	address, err := netip.ParseAddr(host)
	if err != nil || address.Zone() != "" {
		return netip.Prefix{}, false
	}
	bits := address.BitLen()
	if cut {
		if bits, err = strconv.Atoi(length); err != nil || bits < 0 || bits > address.BitLen() {
			return netip.Prefix{}, false
		}
	}
	return netip.PrefixFrom(address, bits), true
}

// resolveACL validates an ACL and expands the scheme "auth" to the client's authenticated users.
func resolveACL(list []grant, ids []identity) ([]grant, Code) {
	if len(list) == 0 {
		return nil, invalidACL
	}
	if len(list) == 1 && list[0].identity == anyone {
		return list, OK
	}
	var resolved []grant
	for i, a := range list {
		switch {
		case slices.Contains(list[:i], a): // a duplicate
		case a.identity == anyone:
			resolved = append(resolved, a)
		case a.Scheme == "auth":
			before := len(resolved)
			for _, id := range ids {
				if id.Scheme == "digest" {
					resolved = append(resolved, grant{a.Perms, id})
				}
			}
			if len(resolved) == before {
				return nil, invalidACL
			}
		case validID(a.identity):
			resolved = append(resolved, a)
		default:
			return nil, invalidACL
		}
	}
	return resolved, OK
}

// validID reports whether an identity is valid in an ACL.
func validID(id identity) bool {
	switch id.Scheme {
	case "digest":
		// Java's String.split drops trailing empty strings.
		parts := strings.Split(strings.TrimRight(id.Name, ":"), ":")
		return len(parts) == 2
	case "ip":
		_, ok := parseNetwork(id.Name)
		return ok
	}
	return false
}

// digest returns the identity for the credentials "user:password".
func digest(credentials string) identity {
	user, _, _ := strings.Cut(credentials, ":")
	sum := sha1.Sum([]byte(credentials))
	return identity{"digest", user + ":" + base64.StdEncoding.EncodeToString(sum[:])}
}

// authenticate handles an auth request. Any digest credentials succeed: a wrong password is just another identity.
func (c *peer) authenticate(scheme string, credentials []byte) bool {
	switch {
	case scheme == "digest" && credentials != nil:
		c.prove(digest(string(credentials)))
		return true
	case scheme == "ip":
		return true // known since the client connected
	}
	return false
}

// prove adds an identity. It replaces c.ids, which transactions in an ensemble's log may share.
func (c *peer) prove(id identity) {
	if slices.Contains(c.ids, id) {
		return
	}
	c.proved = append(c.proved, id)
	buckets := defaultBuckets
	for len(c.proved) >= buckets/4*3 {
		buckets *= 2
	}
	c.ids = append(c.ids[:0:0], c.proved...)
	slices.SortStableFunc(c.ids, func(a, b identity) int {
		return int(idHash(a)&uint32(buckets-1)) - int(idHash(b)&uint32(buckets-1))
	})
}

// idHash is the hash of an ID as ZooKeeper's generated code computes it.
func idHash(id identity) uint32 {
	return fold((17*37+javaHashWide(id.Scheme))*37 + javaHashWide(id.Name))
}

// masked hides password digests, for clients without the ADMIN permission.
func masked(list []grant) []grant {
	hidden := slices.Clone(list)
	for i, a := range hidden {
		if user, _, cut := strings.Cut(a.Name, ":"); cut && a.Scheme == "digest" {
			hidden[i].Name = user + ":x"
		}
	}
	return hidden
}

// encodedDigest matches an identity on the wire: its scheme, the length of its name, its user and the digest.
var encodedDigest = regexp.MustCompile(`(?s)(digest.{4}[^:]*:)[A-Za-z0-9+/]{27}=`)

// Redact removes the digests of passwords from a reply to getACL, since a weak password can be found from its digest.
func (*Machine) Redact(segment []byte) []byte {
	return encodedDigest.ReplaceAll(segment, []byte("${1}(redacted)"))
}

// userOf is the name of a user without the digest.
func userOf(id identity) string {
	if id.Scheme != "digest" {
		return id.Name
	}
	user, _, _ := strings.Cut(id.Name, ":")
	return user
}
