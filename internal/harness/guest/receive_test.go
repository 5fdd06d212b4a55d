package guest

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestReceiveKeepsInfoWhole(t *testing.T) {
	bulk := func(text string, size int) string { return fmt.Sprintf("$%d\r\n%-*s\r\n", size, size, text) }
	const info = "# Server\r\nredis_version:7.0.15"
	for data, want := range map[string][]int{
		bulk(info, 100):                         {108},
		"+OK\r\n" + bulk(info, 100) + "+OK\r\n": {118},
		bulk(info, 57) + "+OK\r\n":              {64, 5},
		bulk("a value", 100):                    {64, 44},
	} {
		var got []int
		for wire := strings.NewReader(data); wire.Len() > 0; {
			step, _ := receive(wire, make([]byte, 64))
			got = append(got, len(step))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: steps of %v bytes, want %v", data, got, want)
		}
	}
}
