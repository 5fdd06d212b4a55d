package cases

import (
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/dev/long"
	"github.com/picklock-dev/picklock/scenarios"
)

// groupsOf treats a text as a file of the user's.
func groupsOf(text []byte, backend string, servers int) ([]*Group, error) {
	forms, err := readForms(text)
	if err != nil {
		return nil, err
	}
	s, err := scenarios.ParseFor("file", text, impl.Entry{Backend: backend}, servers, time.Second)
	if err != nil {
		return nil, err
	}
	maker, column := new(Maker), &Column{Word: "file", forms: forms}
	groups, err := maker.Groups(column, s, "lock")
	if err != nil {
		return nil, err
	}
	search, err := maker.Search(column, s, "lock")
	for number := uint64(0); search != nil && err == nil && number < 10; number++ {
		_, _, err = search.Case(search.Draw(number, samples))
	}
	return groups, err
}

func TestBuiltInColumnsAreValid(t *testing.T) {
	long.ForChange(t)
	for _, s := range BuiltIn() {
		for backend, servers := range map[string]int{scenarios.RedisMachine: 3, scenarios.ZooKeeperMachine: 1} {
			if s.Server == scenarios.ZooKeeperMachine && backend != s.Server {
				continue
			}
			if groups, err := groupsOf(s.Text, backend, servers); err != nil || len(groups) < 2 {
				t.Errorf("%s on %s has %d groups: %v", s.Name, backend, len(groups), err)
			}
		}
	}
}

const head = "name: a\nclients: 2\nprogram: {others: [lock, unlock]}\ncompare:\n"

var mistakes = map[string]string{
	"- {name: a, draw: yes}":                                   `draw "yes": want any-work, `,
	"- {name: a, enumerate: false}":                            `needs "draw"`,
	"- {name: a, draw: timeouts, enumerate: no}":               "want true or false",
	"- {name: a, draw: timeouts, program: {others: [x]}}":      "remove one",
	"- {name: a, length: 1s}":                                  "no fault has LENGTH",
	"- {name: a, length: x, faults: pause c1 for LENGTH WHEN}": "5:10: form a: ",
	"- {faults: crash c1 WHEN}":                                "each form needs a name",
	"- {name: mixed}":                                          `5:10: name "mixed"`,
	"- {name: a}\n- {name: a}":                                 `6:10: name "a"`,
	"- {name: a, fault: x}":                                    `unknown key "fault"`,
	"- {name: a, server: etcd}":                                "want redis or zookeeper",
	"- {name: a, situations: [last]}":                          `situations "last": want first, `,
	"- {name: a, during: [work]}":                              "no fault has WHEN or REQUEST",
	"- {name: a, sync-timeout: 10ms}":                          "want at least 1s",
	"- {name: a, sync-timeout: 10s, sync-limit: 2}":            "remove one",
	"- {name: a, clients: 5}":                                  `add a "program"`,
	"- {name: a, program: {others: [lok]}}":                    `5:10: form a: step "lok"`,
	"- {name: a, faults: crash c4 WHEN}":                       `there is no machine "c4"`,
	"- {name: a, faults: crash c1 when}":                       "5:10: form a: ",
	"- {name: a, faults: fail over server WHEN}":               "has no replica to promote",
	"- {name: a, faults: lose REQUEST, during: [work]}":        "it has no case",
	"- {name: a, faults: restart minority empty WHEN}":         "at least three servers",
	"- {name: a, situations: [first], program: {others: [x]}}": "remove one",
}

func TestMistakes(t *testing.T) {
	for forms, want := range mistakes {
		_, err := groupsOf([]byte(head+forms), scenarios.RedisMachine, 1)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want %q", forms, err, want)
		}
	}
}

func FuzzForms(f *testing.F) {
	for forms := range mistakes {
		f.Add(forms)
	}
	f.Add("- name: a\n  during: [wait]\n  faults: |\n    crash c3 at start\n    pause c1 for 1 leases WHEN\n")
	f.Add("- {name: a, draw: any-work, length: 2s, most-servers: 1, faults: delay REQUEST by LENGTH}")
	f.Fuzz(func(t *testing.T, forms string) {
		groups, err := groupsOf([]byte(head+forms), scenarios.RedisMachine, 1)
		if err == nil && len(groups) == 0 || err != nil && strings.Contains(err.Error(), "\n") {
			t.Errorf("%d groups: %q", len(groups), err)
		}
	})
}

// Published tables name drawn cases, so a number must keep its meaning.
func TestDrawnCaseKeepsItsMeaning(t *testing.T) {
	all := sha256.New()
	for _, form := range []string{
		"none/ordinary/drawn-%d", "long-work/two-leases/drawn-%d-ensemble", "timeout/impatient/drawn-%d",
		"expiry-race/rush/drawn-%d", "pause/after/drawn-%d/wait", "slow-request/reply/drawn-%d/renewal-1",
	} {
		for number := range 20 {
			text, err := File(fmt.Sprintf(form, number))
			if err != nil {
				t.Fatal(err)
			}
			all.Write(text)
		}
	}
	if got := fmt.Sprintf("%.8x", all.Sum(nil)); got != "94897b84ad8934c4" {
		t.Errorf("the drawn cases have changed to %s; give other draws another name", got)
	}
}

func TestDrawnPastKeepsItsMeaning(t *testing.T) {
	all := sha256.New()
	for number := range 20 {
		text, err := File(fmt.Sprintf("failover/split/drawn-%d-past/grant", number))
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	if got := fmt.Sprintf("%.8x", all.Sum(nil)); got != "08791765d5d6ea04" {
		t.Errorf("the drawn cases have changed to %s; give other draws another name", got)
	}
}

func TestWrongDrawnNames(t *testing.T) {
	for _, name := range []string{
		"pause/after/drawn-1", "pause/after/drawn-01/work", "pause/before/drawn-1/work", "pause/write/drawn-1/work",
		"pause/after/drawn-99999999999999999999/work", "pause/after/drawn-1/ping-2", "timeout/try/drawn-1",
		"pause/write/drawn-1-past", "data-loss/newcomer/drawn-1-past/work",
	} {
		if _, err := File(name); err == nil {
			t.Errorf("%s is accepted", name)
		}
	}
}

func TestPowerLossOfAZooKeeperLeaderIsSilent(t *testing.T) {
	text, err := File("failover/leader-power-loss/waiter/work")
	if err != nil {
		t.Fatal(err)
	}
	s, err := scenarios.ParseFor("file", text, impl.Entry{Backend: scenarios.ZooKeeperMachine}, 1, time.Second)
	if err != nil || len(s.Faults) != 1 || s.SyncTimeout != 10*time.Second {
		t.Errorf("%v\n%s", err, text)
	}
}
