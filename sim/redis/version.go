package redis

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// Version is the flavour and release that a server imitates. The zero value accepts the commands of all releases, and
// otherwise behaves as Redis 7.0.15.
type Version struct {
	valkey  bool
	release int // 100*major + minor
	patch   int
}

var releases = map[string][]string{
	"redis":  {"7.0", "7.2", "7.4", "8.0", "8.2", "8.4", "8.6", "8.8", "8.10", "8.12"},
	"valkey": {"7.2", "8.0", "8.1", "9.0", "9.1", "9.2"},
}

// ParseVersion reads a flavour and release, such as "redis 8.8" or "valkey-9.1.0". An empty text is the zero Version.
func ParseVersion(text string) (Version, error) {
	if text == "" {
		return Version{}, nil
	}
	m := versionSyntax.FindStringSubmatch(strings.ToLower(strings.TrimSpace(text)))
	if m == nil || !slices.Contains(releases[m[1]], m[2]) {
		return Version{}, fmt.Errorf("unknown server version %q: want redis %s or valkey %s", clip(text, 40),
			strings.Join(releases["redis"], "|"), strings.Join(releases["valkey"], "|"))
	}
	patch, _ := strconv.Atoi(m[3])
	return Version{m[1] == "valkey", parseRelease(m[2]), patch}, nil
}

var versionSyntax = regexp.MustCompile(`^([a-z]+)[ :-]+(\d\.\d\d?)(?:\.(\d\d?))?$`)

// isNewerThanSimulation reports whether the real server may have commands and options that this package has never heard
// of. It knows those up to Redis 8.8 and Valkey 9.1.
func (v Version) isNewerThanSimulation() bool { return v.since(809, 902) }

// mayHave completes the name of a feature that is not known for such a release.
func (v Version) mayHave() string {
	return fmt.Sprintf(", which %s %d.%d may have and %s lacks", v.flavour(), v.release/100, v.release%100,
		either(v.valkey, "9.1", "8.8"))
}

// never is the release of a feature that a flavour does not have.
const never = 9999

func parseRelease(text string) int {
	before, after, found := strings.Cut(text, ".")
	if !found {
		return never
	}
	major, _ := strconv.Atoi(before)
	minor, _ := strconv.Atoi(after)
	return 100*major + minor
}

// String returns what ParseVersion reads.
func (v Version) String() string {
	if v == (Version{}) {
		return ""
	}
	return strings.ToLower(v.flavour()) + " " + v.number()
}

func (v Version) flavour() string { return either(v.valkey, "Valkey", "Redis") }

func (v Version) number() string {
	if v.release == 0 {
		v = v.asRedis()
	}
	return fmt.Sprintf("%d.%d.%d", v.release/100, v.release%100, v.patch)
}

// asRedis is the version reported to clients that ask for that of Redis.
func (v Version) asRedis() Version {
	switch {
	case v.valkey:
		return Version{release: 702, patch: 4}
	case v.release == 0:
		return Version{release: 700, patch: 15}
	}
	return v
}

// since reports whether a change of behaviour applies that came with these releases.
func (v Version) since(redis, valkey int) bool { return v.release >= either(v.valkey, valkey, redis) }

// has reports whether a feature exists that came with these releases.
func (v Version) has(redis, valkey int) bool { return v.release == 0 || v.since(redis, valkey) }

func (c *conn) version() Version { return c.server.config.version }

func either[T any](condition bool, yes, no T) T {
	if condition {
		return yes
	}
	return no
}
