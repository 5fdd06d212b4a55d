package cause

import (
	"strconv"
	"testing"
	"time"
)

func TestTimeInAName(t *testing.T) {
	now := time.Date(2027, 3, 9, 14, 30, 5, 0, time.UTC)
	number := func(n int64) string { return "job:" + strconv.FormatInt(n, 10) }
	for _, name := range []string{
		"export_2027-03-09", "job:270309143005", "job:09.03.2027",
		"job:2027-03-09", "job:20270309", "job:2027/03/10:14", "job:202703091430", number(now.Unix()),
		number(now.UnixMilli()), number(now.UnixNano()), number(now.Unix() / 30), number(now.Unix() / 300),
		number(now.Unix() / 3600), number(now.Unix() / 86400),
	} {
		if timeIn(name, now) == "" {
			t.Errorf("%s has no time", name)
		}
	}
	for _, name := range []string{
		"job", "job:48151623", "member:31415926-5358-4979-8323-846264338327", "order:1984-01-24", "worker:4711",
	} {
		if part := timeIn(name, now); part != "" {
			t.Errorf("%s has the time %s", name, part)
		}
	}
}
