package picklock_test

import (
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
)

func TestReferenceIsComplete(t *testing.T) {
	page, err := os.ReadFile("docs/reference/options.md")
	if err != nil {
		t.Fatal(err)
	}
	want := func(text string) {
		if !strings.Contains(string(page), text) {
			t.Errorf("docs/reference/options.md lacks %s", text)
		}
	}
	for _, value := range []any{picklock.Lock{}, picklock.Mutex{}} {
		for field := range reflect.TypeOf(value).Fields() {
			if field.IsExported() {
				want("`" + field.Name + "`")
			}
		}
	}
	for method := range reflect.TypeFor[*picklock.Machine]().Methods() {
		want("`" + method.Name + "`")
	}
	flag.VisitAll(func(f *flag.Flag) {
		if strings.HasPrefix(f.Name, "picklock.") {
			want("`-" + f.Name + "=")
		}
	})
}
