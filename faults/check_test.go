package faults

import (
	"errors"
	"strings"
	"testing"
	"time"
)

// TestCheck takes faults that a program could build and that no text says.
func TestCheck(t *testing.T) {
	start := When{{}}
	for _, test := range []struct {
		name  string
		fault Fault
		want  string // part of the error; empty for a valid fault
	}{
		{"valid", Fault{Kind: Pause, Node: "c1", For: time.Second, When: start}, ""},
		{"no kind", Fault{}, `expected "crash"`},
		{"no machine", Fault{Kind: Down, For: time.Second, When: start}, `expected "for"`},
		{"no moment", Fault{Kind: Crash, Node: "c1"}, `expected "reset", "silent", "at", "on", "before"`},
		{"no moment where text has a default", Fault{Kind: ClockDrift, Node: "c1", Drift: 1}, "a field is set"},
		{"no duration", Fault{Kind: Pause, Node: "c1", When: start}, "out of bounds"},
		{"no number", Fault{
			Kind: Crash, Node: "c1",
			When: When{{Moment: BeforeRequest, Node: "c1", Command: "GET"}},
		}, "out of bounds"},
		{"command in lower case", Fault{
			Kind: Crash, Node: "c1",
			When: When{{Moment: BeforeRequest, Node: "c1", Command: "get", Nth: 1}},
		}, "not in its written form"},
		{"role in upper case", Fault{Kind: Crash, Node: "HOLDER", When: start}, "not in its written form"},
		{"name with words", Fault{Kind: Crash, Node: "c1 silent", When: start}, "not in its written form"},
		{"name with a line", Fault{Kind: Crash, Node: "c1\n", When: start}, "one fault has one line"},
		{"time with a number", Fault{Kind: Crash, Node: "c1", When: When{{Nth: 1}}}, "a field is set"},
		{"request of a command", Fault{
			Kind: Crash, Node: "c1",
			When: When{{Moment: BeforeRequest, Node: "c1", Command: "GET", Request: 1, Nth: 1}},
		}, "a field is set"},
		{"call without a request", Fault{
			Kind: Crash, Node: "c1", When: When{{Moment: BeforeRequest, Node: "c1", Call: Acquire, Nth: 1}},
		}, "out of bounds"},
		{"any server and two moments", Fault{
			Kind: LoseReply, Link: Link{From: "c1"},
			When: When{{Moment: BeforeRequest, Node: "c1", Call: Acquire, Request: 1, Nth: 1}, {}},
		}, "a client and its server"},
		{"unknown call", Fault{
			Kind: Crash, Node: "c1", When: When{{Moment: BeforeRequest, Node: "c1", Call: 10, Request: 1, Nth: 1}},
		}, `found "Call(10)"`},
		{"unknown moment", Fault{Kind: Crash, Node: "c1", When: When{{Moment: 9}}}, `found "Moment(9)"`},
	} {
		t.Run(test.name, func(t *testing.T) {
			err := test.fault.Check()
			switch {
			case test.want == "" && err != nil:
				t.Error(err)
			case test.want != "" && err == nil:
				t.Errorf("%+v passes", test.fault)
			case test.want != "" && !strings.Contains(err.Error(), test.want):
				t.Errorf("got %q, want it to contain %q", err, test.want)
			case err != nil && strings.Contains(err.Error(), "\n"):
				t.Errorf("%q has more than one line", err)
			}
			if invalid := Validate(Plan{test.fault}, []string{"c1"}); (invalid == nil) != (err == nil) {
				t.Errorf("Check says %v, Validate says %v", err, invalid)
			}
		})
	}
}

func TestSyntaxErrorHasItsPlace(t *testing.T) {
	_, err := parsePlan("crash c1 at 5s\n\ncrash c1 ot 5s\n")
	var syntax *SyntaxError
	if !errors.As(err, &syntax) {
		t.Fatalf("%T is no SyntaxError", err)
	}
	if syntax.Line != 3 || syntax.Column != 10 {
		t.Errorf("line %d, column %d, want line 3, column 10", syntax.Line, syntax.Column)
	}
	if _, err := Parse("crash c1 at 5s\ncrash c2 at 5s"); !errors.As(err, &syntax) || syntax.Column != 15 {
		t.Errorf("two lines for Parse: %v", err)
	}
}

func TestWinning(t *testing.T) {
	for text, want := range map[string]bool{
		"crash c1 at 1s or after winning request of acquire": true,
		"lose request #3 of acquire of c1":                   false,
		"":                                                   false,
	} {
		plan, err := parsePlan(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := plan.Winning(); got != want {
			t.Errorf("%q: got %v, want %v", text, got, want)
		}
	}
}

func TestMentions(t *testing.T) {
	fault, err := Parse("cut c1-redis for 2s at 1s or on holder before GET or on c2 after *")
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, ref := range fault.Mentions() {
		names = append(names, string(ref))
	}
	if got, want := strings.Join(names, " "), "c1 redis holder c2"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
