package lockcode

import "testing"

func TestKindOfLeavesOutData(t *testing.T) {
	for text, want := range map[string]string{
		"runtime error: index out of range [3] with length 2": "runtime error: index out of range",
		"cannot release: read tcp redis:6379: i/o timeout":    "cannot release",
		"read tcp redis:6379: i/o timeout":                    "read tcp",
		"KeyError: 'c1'":                                      "KeyError",
		"RuntimeError: REGION is not set":                     "RuntimeError: REGION",
		"java.lang.NullPointerException":                      "java.lang.NullPointerException",
		"Error: held by c2":                                   "Error: held by",
		"Error: Lock is lost.":                                "Error: Lock is lost",
		"42":                                                  "",
	} {
		if got := KindOf(text); got != want {
			t.Errorf("%q is of the kind %q, want %q", text, got, want)
		}
	}
}

func TestBlameSkipsInstalledCode(t *testing.T) {
	const library, own = "send\n    /v/site-packages/redis/client.py:9\n", "run\n    /app/job.py:4\n"
	for stack, want := range map[string]int{library + own: 4, library: 9, "": 0} {
		if got := Blame(Parse(stack)).Line; got != want {
			t.Errorf("%q blames line %d, want %d", stack, got, want)
		}
	}
}
