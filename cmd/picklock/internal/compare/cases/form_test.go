package cases

import (
	"strings"
	"testing"
	"time"

	"github.com/picklock-dev/picklock/impl"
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
	return new(Maker).Groups(&Column{Word: "file", forms: forms}, s, "lock")
}

func TestBuiltInColumnsAreValid(t *testing.T) {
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
	"- {faults: crash c1 WHEN}":                                "each form needs a name",
	"- {name: mixed}":                                          `5:10: name "mixed"`,
	"- {name: a}\n- {name: a}":                                 `6:10: name "a"`,
	"- {name: a, fault: x}":                                    `unknown key "fault"`,
	"- {name: a, server: etcd}":                                "want redis or zookeeper",
	"- {name: a, situations: [last]}":                          `situations "last": want first, `,
	"- {name: a, during: [work]}":                              "no fault has WHEN or REQUEST",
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
	f.Fuzz(func(t *testing.T, forms string) {
		groups, err := groupsOf([]byte(head+forms), scenarios.RedisMachine, 1)
		if err == nil && len(groups) == 0 || err != nil && strings.Contains(err.Error(), "\n") {
			t.Errorf("%d groups: %q", len(groups), err)
		}
	})
}
