package picklock_test

import (
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
)

// The examples use the plain build, which spares a first go test ./... a second build of the standard library.
func init() {
	if build := flag.Lookup("picklock.build").Value; build.String() == "" {
		_ = build.Set("plain")
	}
}

func TestReferenceIsComplete(t *testing.T) {
	want := func(path, text string) {
		if page, err := os.ReadFile(path); err != nil {
			t.Fatal(err)
		} else if !strings.Contains(string(page), text) {
			t.Errorf("%s lacks %s", path, text)
		}
	}
	for _, value := range []any{picklock.Lock{}, picklock.Mutex{}, picklock.Job{}, picklock.Leader{}} {
		for field := range reflect.TypeOf(value).Fields() {
			if field.IsExported() {
				want("docs/reference/options.md", "`"+field.Name+"`")
			}
		}
	}
	for method := range reflect.TypeFor[*picklock.Machine]().Methods() {
		want("docs/guides/go.md", "`"+method.Name+"`")
	}
	flag.VisitAll(func(f *flag.Flag) {
		if strings.HasPrefix(f.Name, "picklock.") {
			want("docs/guides/go.md", "`-"+f.Name+"=")
		}
	})
}
