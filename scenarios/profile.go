package scenarios

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/picklock-dev/picklock/internal/base/document"
	"github.com/picklock-dev/picklock/internal/base/quantity"
	"github.com/picklock-dev/picklock/internal/base/textfile"
)

// Profile is the service time of servers. A server does one thing at a time, so requests queue. In the zero Profile
// they take no time. docs/reference/plots.md describes the model.
type Profile struct {
	Name      string
	Redis     RedisTimes
	ZooKeeper ZooKeeperTimes
	// BusyMachine says that other work competed with the calibration, so that the times may be too high.
	BusyMachine bool `json:",omitzero"`
}

// RedisTimes are the parts of a Redis request's service time.
type RedisTimes struct {
	Command    time.Duration // every request
	Script     time.Duration // in addition, to start a script
	Call       time.Duration // each command that a script calls
	Kilobyte   time.Duration // each 1,000 bytes of reply
	Subscriber time.Duration // each message to another client
}

// ZooKeeperTimes are the parts of a ZooKeeper request's service time.
type ZooKeeperTimes struct {
	Read  time.Duration // a request that is not logged
	Write time.Duration // a logged request, without the flush
	Sync  time.Duration // a flush of the log, which the writes handled during the one before share
	Child time.Duration // each child listed
	Watch time.Duration // each watch fired
}

// The names of the built-in profiles.
const (
	NoProfile      = "none"
	DefaultProfile = "loopback"
)

// loopback was measured with "picklock calibrate"; docs/reference/benchmarks.md has the method.
var loopback = Profile{
	Name: DefaultProfile,
	Redis: RedisTimes{
		Command: 11 * time.Microsecond, Script: 1800 * time.Nanosecond, Call: 650 * time.Nanosecond,
		Kilobyte: 270 * time.Nanosecond, Subscriber: 5800 * time.Nanosecond,
	},
	ZooKeeper: ZooKeeperTimes{
		Read: 48 * time.Microsecond, Write: 79 * time.Microsecond, Sync: 420 * time.Microsecond,
		Child: 130 * time.Nanosecond, Watch: 60 * time.Microsecond,
	},
}

const busyMachineKey = "busy-machine"

// longestService bounds each time of a profile.
const longestService = time.Second

// times names the durations as a file has them.
func (p *Profile) times() map[string]*time.Duration {
	r, z := &p.Redis, &p.ZooKeeper
	return map[string]*time.Duration{
		"redis-command": &r.Command, "redis-script": &r.Script, "redis-call": &r.Call, "redis-kilobyte": &r.Kilobyte,
		"redis-subscriber": &r.Subscriber, "zookeeper-read": &z.Read, "zookeeper-write": &z.Write,
		"zookeeper-sync": &z.Sync, "zookeeper-child": &z.Child, "zookeeper-watch": &z.Watch,
	}
}

// Covers reports whether the profile gives this server, RedisMachine or ZooKeeperMachine, any service time.
func (p Profile) Covers(server string) bool {
	if server == ZooKeeperMachine {
		return p.ZooKeeper != ZooKeeperTimes{}
	}
	return p.Redis != RedisTimes{}
}

// LoadProfile returns a built-in profile, or reads the file at a path.
func LoadProfile(word string) (Profile, error) {
	if !isPath(word) {
		return builtInProfile(word)
	}
	text, err := document.Read(word, "profile")
	if err != nil {
		return Profile{}, err
	}
	return parseProfile(word, text)
}

func parseProfile(name string, source []byte) (Profile, error) {
	var whole document.Value
	var p Profile
	err := document.Decode([]byte(textfile.Clean(string(source))), &whole, "a profile")
	if err == nil {
		p, err = readTimes(whole)
	}
	if err != nil {
		return Profile{}, fmt.Errorf("%s:%w", name, whole.At(err))
	}
	return p, nil
}

func builtInProfile(name string) (Profile, error) {
	switch strings.ToLower(name) {
	case "":
		return Profile{}, nil
	case NoProfile:
		return Profile{Name: NoProfile}, nil
	case DefaultProfile:
		return loopback, nil
	}
	return Profile{}, fmt.Errorf("profile %q: want %s, %s, or the service times that \"picklock calibrate\" writes",
		name, NoProfile, DefaultProfile)
}

func readTimes(value document.Value) (Profile, error) {
	var written map[string]document.Text
	if err := value.Decode(&written); err != nil {
		return Profile{}, err
	}
	p := Profile{Name: cmp.Or(written["name"].Value, "custom")}
	if !IsName(p.Name) || p.Name == NoProfile {
		return p, document.At(written["name"], fmt.Errorf("profile name %q: want lowercase letters, digits and dashes, "+
			"other than %s", p.Name, NoProfile))
	}
	delete(written, "name")
	if text, given := written[busyMachineKey]; given {
		if p.BusyMachine = strings.EqualFold(text.Value, "true"); !p.BusyMachine && !strings.EqualFold(text.Value, "false") {
			return p, document.At(text, fmt.Errorf("%s %q: want true or false", busyMachineKey, text.Value))
		}
		delete(written, busyMachineKey)
	}
	if len(written) == 0 {
		return p, errors.New("the profile has no service times; add one, such as \"redis-command: 10us\"")
	}
	times := p.times()
	for _, name := range slices.Sorted(maps.Keys(written)) {
		text := written[name]
		if times[name] == nil {
			return p, document.At(text, fmt.Errorf("unknown service time %q: want %s", name,
				quantity.Choice(slices.Sorted(maps.Keys(times)))))
		}
		d, err := quantity.ParseDuration(text.Value)
		if err != nil || d < 0 || d > longestService {
			return p, document.At(text, fmt.Errorf("%s %q: want a duration from 0s to %v", name, text.Value, longestService))
		}
		*times[name] = d
	}
	if !p.Covers(RedisMachine) && !p.Covers(ZooKeeperMachine) {
		p.Name = NoProfile
	}
	return p, nil
}

// YAML writes the profile as a file for LoadProfile.
func (p Profile) YAML() []byte {
	out := fmt.Appendf(nil, "name: %s\n", document.Quote(cmp.Or(p.Name, "custom")))
	if p.BusyMachine {
		out = append(out, busyMachineKey+": true\n"...)
	}
	times := p.times()
	for _, name := range slices.Sorted(maps.Keys(times)) {
		if d := *times[name]; d != 0 {
			out = fmt.Appendf(out, "%s: %s\n", name, quantity.Literal(d))
		}
	}
	return out
}

// profileKey is always written with its times, so that a stored scenario outlasts a change of a built-in profile.
var profileKey = key{"profile", func(s *Scenario, value document.Value) (err error) {
	var name document.Text
	if value.Decode(&name) == nil {
		s.Profile, err = builtInProfile(name.Value)
	} else {
		s.Profile, err = readTimes(value)
	}
	return err
}, func(s *Scenario) string {
	if !s.Profile.Covers(RedisMachine) && !s.Profile.Covers(ZooKeeperMachine) {
		return s.Profile.Name
	}
	return strings.ReplaceAll("\n"+strings.TrimSpace(string(s.Profile.YAML())), "\n", "\n  ")
}}
