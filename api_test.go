package picklock_test

import (
	"flag"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	_ "github.com/picklock-dev/picklock/internal/harness/driver" // the plain build then needs no second binary
)

// The examples use the plain build, which spares a first go test ./... a second build of the standard library.
func init() {
	if build := flag.Lookup("picklock.build").Value; build.String() == "" {
		_ = build.Set("plain")
	}
}

func TestReferenceIsComplete(t *testing.T) {
	want := func(text string, paths ...string) {
		for _, path := range paths {
			page, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if strings.Contains(string(page), text) {
				return
			}
		}
		t.Errorf("%s is missing from %v", text, paths)
	}
	for _, value := range []any{picklock.Lock{}, picklock.Mutex{}, picklock.Job{}, picklock.Leader{}} {
		for field := range reflect.TypeOf(value).Fields() {
			if field.IsExported() {
				want("`"+field.Name+"`", "docs/reference/options.md")
			}
		}
	}
	for method := range reflect.TypeFor[*picklock.Machine]().Methods() {
		want("`"+method.Name+"`", "docs/guides/go.md", "docs/reference/options.md")
	}
	flag.VisitAll(func(f *flag.Flag) {
		if strings.HasPrefix(f.Name, "picklock.") {
			end := "="
			if s, is := f.Value.(interface{ IsBoolFlag() bool }); is && s.IsBoolFlag() {
				end = ""
			}
			want("`-"+f.Name+end, "docs/guides/go.md")
		}
	})
}
