package history

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
	"time"
)

func TestDecodeTypesFailovers(t *testing.T) {
	const text = "fail over redis losing nothing while the old one goes on for 1.5s at 1s"
	whole := &Fault{Kind: FaultFailOver, Kept: new(true), For: 1500 * time.Millisecond}
	for name, test := range map[string]struct {
		text, fault string
		want        *Fault
	}{
		"untyped":          {text, `null`, whole},
		"untyped, a loss":  {"fail over redis at 1s", `null`, &Fault{Kind: FaultFailOver, Kept: new(false)}},
		"untyped, a crash": {"crash redis at 1s", `null`, nil},
		"without kept":     {text, `{"kind":"fail over","for":1500000000}`, whole},
		"against its text": {text, `{"kind":"fail over","kept":false}`, &Fault{Kind: FaultFailOver, Kept: new(false)}},
		"another kind":     {text, `{"kind":"pause"}`, &Fault{Kind: FaultPause}},
	} {
		h, err := Decode(strings.NewReader(fmt.Sprintf(`{"schema":"picklock-history/1"}
{"index":1,"time":1,"process":"nemesis","type":"info","f":"fault","node":"redis","command":%q,"fault":%s}
`, test.text, test.fault)))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if got := h.Events[0].Fault; !reflect.DeepEqual(got, test.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, test.want)
		}
	}
}
