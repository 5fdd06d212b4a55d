package histories_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/cmd/picklock/internal/cli"
)

// edn expands events such as "0 invoke acquire :time 1, 0 ok acquire :time 2".
func edn(events string) string {
	var text strings.Builder
	for event := range strings.SplitSeq(events, ", ") {
		words := strings.SplitN(event+" ", " ", 4)
		fmt.Fprintf(&text, "{:process %s :type :%s :f :%s %s}\n", words[0], words[1], words[2], words[3])
	}
	return text.String()
}

func TestOrdinaryFiles(t *testing.T) {
	const (
		holds, violated, refused = cli.ExitExpected, cli.ExitViolation, cli.ExitUsage

		waiting = "0 invoke acquire :time 1, 0 ok acquire :time 2, 1 invoke acquire :time 3, "
		zero    = "0 invoke read, 0 ok read :value 0, 0 invoke cas :value [0 2], 0 ok cas :value [0 2]"
		written = "0 invoke write :value 1, 0 ok write :value 1, 1 invoke read, "
		seconds = "0 invoke acquire :time 1700000000.001, 0 ok acquire :time 1700000000.0025 :own_lease 1.5, " +
			"1 invoke acquire :time 1700000001.1, 1 ok acquire :time "
	)
	for _, test := range []struct {
		name, events, flags string
		want                int
		says                string
	}{
		{"tie", waiting + "1 ok acquire :time 9, 0 invoke release :time 9", "", holds, "of one time are concurrent"},
		{"no tie", waiting + "1 ok acquire :time 8, 0 invoke release :time 9", "", violated, ""},
		{
			"tie with indices", "0 invoke acquire :time 1 :index 0, 0 ok acquire :time 1 :index 1, " +
				"1 invoke acquire :time 1 :index 2, 1 ok acquire :time 1 :index 3, 0 invoke release :time 1 :index 4",
			"", violated, "",
		},
		{
			"tie between other calls", waiting + "0 invoke ping :time 4, 1 ok acquire :time 9, 1 invoke ping :time 9, " +
				"0 ok ping :time 9, 0 invoke release :time 9", "", holds, "",
		},
		{
			"two holds within a tie", "0 invoke acquire :time 1, 1 invoke acquire :time 1, 0 ok acquire :time 1, " +
				"1 ok acquire :time 1, 0 invoke release :time 1, 1 invoke release :time 1", "", holds, "",
		},
		{
			"two grants in a tie", "0 invoke acquire :time 1, 1 invoke acquire :time 1, 0 ok acquire :time 1, " +
				"1 ok acquire :time 1, 0 invoke release :time 2", "", violated, "",
		},
		{
			"release after a refusal in a tie", "1 invoke acquire :time 9, 1 ok acquire :time 9, " +
				"0 invoke try-acquire :time 9, 0 fail try-acquire :time 9, 0 invoke release :time 9, " +
				"0 fail release :time 10, 1 invoke release :time 11, 1 ok release :time 12, " +
				"0 invoke acquire :time 13, 0 ok acquire :time 14", "", holds, "",
		},
		{
			"tie in a register", "0 invoke read :time 1, 0 ok read :value 1 :time 2, 1 invoke write :value 1 :time 2", "",
			holds, "",
		},
		{"initial value", zero, "", refused, "--initial"},
		{"that initial value", zero, "--initial 0", holds, ""},
		{"no initial value", zero, "--initial nil", violated, ""},
		{"no initial value explains it", written + "1 ok read :value 0", "", violated, ""},
		{"read of nil", written + "1 ok read", "", refused, "--nil-read"},
		{"as in Knossos", written + "1 ok read", "--nil-read unknown", holds, ""},
		{"as in Porcupine", written + "1 ok read", "--nil-read empty", violated, ""},
		{"object", written + `1 ok read :value 0x1 :by #object[java.lang.Object 0x1b2c "a@1b2c"]`, "", holds, ""},
		{"no time", "0 invoke read :time -1 :index -1, 0 ok read :time -1 :index -1", "", holds, "no times are known"},
		{"within a fractional lease", seconds + "1700000001.4", "--time-unit s", violated, ""},
		{"after it", seconds + "1700000001.6", "--time-unit s", holds, ""},
		{"fraction without a unit", seconds + "1700000001.6", "", refused, "--time-unit"},
		{"return before its call", seconds + "1700000001.05", "--time-unit s", refused, "at time 1700000001.05,"},
	} {
		code, output := check(edn(test.events), test.flags)
		if code != test.want || !strings.Contains(output, test.says) {
			t.Errorf("%s: exit code %d, want %d and %q:\n%s", test.name, code, test.want, test.says, output)
		}
	}
}
