package driver_test

import (
	"errors"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock"
	"github.com/picklock-dev/picklock/internal/base/confine"
	"github.com/picklock-dev/picklock/internal/dev/long"
)

// reach ignores the errors of what is refused, as an application may.
func reach(how, target string) error {
	switch how {
	case "file", "unconfined":
		_ = os.WriteFile(target, nil, 0o600)
	case "subprocess":
		_ = exec.Command("touch", target).Run()
	case "socket":
		_, _ = net.DialTCP("tcp", nil, net.TCPAddrFromAddrPort(netip.MustParseAddrPort(target)))
	case "temporary":
		file, err := os.CreateTemp("", "")
		return errors.Join(err, file.Close())
	}
	return nil
}

func TestConfined(t *testing.T) {
	if how := os.Getenv("REACH"); how != "" {
		target := os.Getenv("TARGET")
		if how == "prepared" { // before the test is confined
			how, target = "file", filepath.Join(os.TempDir(), "lock.log")
		}
		picklock.Test(t, picklock.Lock{
			Renews: true, Unconfined: how == "unconfined", Writable: []string{os.Getenv("WRITABLE")},
			New: func(m *picklock.Machine) (picklock.Mutex, error) {
				mutex, err := renewing(m)
				return mutex, errors.Join(err, reach(how, target))
			},
		})
		return
	}
	long.ForChange(t)
	if err := confine.Available(); err != nil {
		long.Missing(t, "%v", err)
	}
	server, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer server.Close()
	data, allowed := filepath.Join(t.TempDir(), "data"), filepath.Join(t.TempDir(), "allowed")
	for _, c := range []struct {
		how, target string
		refused     bool
	}{
		{"file", data, true},
		{"subprocess", data, true},
		{"socket", server.Addr().String(), true},
		{"file", allowed, false},
		{"temporary", "", false},
		{"prepared", "", false},
		{"unconfined", data, false},
	} {
		test := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestConfined$", "-picklock.seeds=1",
			"-picklock.scenario=contention", "-picklock.out="+t.TempDir())
		temporary := t.TempDir()
		test.Env = append(os.Environ(), "REACH="+c.how, "TARGET="+c.target, "WRITABLE="+allowed, "GOTMPDIR="+temporary)
		out, err := test.CombinedOutput()
		if (err != nil) != c.refused || strings.Contains(string(out), c.target+" was refused") != c.refused {
			t.Errorf("%+v: got %v:\n%s", c, err, out)
		}
		if strings.Contains(string(out), "nothing was confined") != (c.how == "unconfined") {
			t.Errorf("%+v: the conditions are wrong:\n%s", c, out)
		}
		left, err := os.ReadDir(temporary)
		if err != nil || len(left) > 0 {
			t.Errorf("%+v: it leaves %v, %v", c, left, err)
		}
		if _, err := os.Stat(c.target); (err == nil) != (c.target != "" && !c.refused) {
			t.Errorf("%+v: the file gives %v", c, err)
		}
	}
}
