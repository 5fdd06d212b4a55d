package moment

import (
	"fmt"
	"strings"
	"testing"
)

func TestLog(t *testing.T) {
	for _, test := range []struct {
		phase         Phase
		polls         bool
		actions, want string
	}{
		{Acquire, false, "SET SET SET SET", "[1 2 3 4]"},
		{Acquire, true, "SETNX SETNX SETNX SETNX PEXPIRE", "[1 4 5]"},
		{Acquire, true, "SETNX GET SETNX GET SETNX GET GETSET GET", "[1 2 3 5 6 7 8]"},
		{Renewal, true, "PEXPIRE PEXPIRE PEXPIRE", "[1]"},
	} {
		var l Log
		for action := range strings.FieldsSeq(test.actions) {
			l.Add(Request{Phase: test.phase, Action: action, Polls: test.polls})
		}
		var numbers []int
		for _, m := range l.Moments() {
			numbers = append(numbers, m.Number)
		}
		if fmt.Sprint(numbers) != test.want {
			t.Errorf("%s: kept %v, want %s", test.actions, numbers, test.want)
		}
	}
}

func TestParse(t *testing.T) {
	for name, want := range map[string]bool{
		"work": true, "work-end": true, "acquire-12": true, "clean-up-1-everywhere": true,
		"": false, "acquire": false, "acquire-0": false, "acquire-01": false, "work-1": false, "lock-1": false,
	} {
		if m, valid := Parse(name); valid != want || valid && m.String() != name {
			t.Errorf("%q is %+v, %v", name, m, valid)
		}
	}
}
