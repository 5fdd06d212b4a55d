package textfile

import (
	"fmt"
	"testing"
)

func TestDecodeJSON(t *testing.T) {
	for text, want := range map[string]string{
		`{"a": [{"n": 1}]}`:   "<nil>",
		" \n":                 "it is empty",
		"{\n\"a\": [\n":       "it is cut off in line 2",
		"{\n\"a\": [],\n}\n":  "line 3 is not valid JSON",
		"{}\n{}":              "line 2 is not valid JSON",
		"[]":                  "it is not a JSON object",
		`{"a": [{"n": "1"}]}`: `"a.0.n" cannot be this string`,
		`{"a": [{"n": 1.5}]}`: `"a.0.n" cannot be this number 1.5`,
	} {
		var into struct {
			A []struct {
				N int `json:"n"`
			} `json:"a"`
		}
		if got := fmt.Sprint(DecodeJSON(text, &into)); got != want {
			t.Errorf("%q: %s, want %s", text, got, want)
		}
	}
}
