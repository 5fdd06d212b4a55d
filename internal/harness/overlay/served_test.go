package overlay

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestServedChannels(t *testing.T) {
	const (
		fed     = "var c = make(chan int)\nfunc feed() { for { c <- 1 } }\nfunc init() { go feed() }\n"
		drained = "var c = make(chan int)\nfunc init() { go func() { for range c {} }() }\n"
		receive = "func f() int { return <-c }\n"
	)
	hooked := regexp.MustCompile(`Served_c\(.*?, "(\w+)"\)`)
	for _, test := range []struct{ name, source, want string }{
		{"receive", fed + receive, "receive"},
		{"discarded value", fed + "func f() { _ = len(c); <-c }", "await"},
		{"select", fed + "func f() { select { case n := <-c: g(n, <-c); case <-c: } }", "select receive"},
		{"send", drained + "func f() { c <- 1; select { case c <- 2: default: } }", "send"},
		{"passed to the goroutine", "var c = make(chan int)\nfunc init() { go lib.Fill(c) }\n" + receive, "receive"},
		{"generator", "var c = gen()\nfunc gen() (d chan int) { go lib.Fill(d); return }\n" + receive, "receive"},
		{"generator per process", "var c = func() (d chan int) { go g(d); return }() //picklock:per-process\n" + receive, ""},
		{"no goroutine", "var c = make(chan int, 1)\nfunc init() { c <- 1 }\n" + receive, ""},
		{"both ends", fed + receive + "func g() { c <- 2 }", ""},
		{"passed on", fed + receive + "func g() { lib.Fill(c) }", ""},
		{"started by a process too", fed + receive + "func g() { go feed() }", ""},
	} {
		path := filepath.Join(t.TempDir(), "a.go")
		if err := os.WriteFile(path, []byte("package p\n"+test.source), 0o600); err != nil {
			t.Fatal(err)
		}
		var s Sources
		if err := s.Add([]string{path}, "1.26.0"); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, match := range hooked.FindAllStringSubmatch(string(s.Files[path]), -1) {
			got = append(got, match[1])
		}
		if strings.Join(got, " ") != test.want || len(s.Isolated) != 1 {
			t.Errorf("%s: got %q, want %q, in\n%s", test.name, got, test.want, s.Files[path])
		}
	}
}
