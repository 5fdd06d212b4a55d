package story

import "testing"

func TestAbbreviationsTellTokensApart(t *testing.T) {
	d := &dataLog{words: abbreviations{}}
	const a, b = "abcd0123456789ef0", "abcd0123456789ef1"
	got := d.short(a + " " + b + " /job/" + a + "-0000000001 NodeChildrenChanged 946688401000000001")
	if want := "abcd.. abcd..#2 /job/abcd..-0000000001 NodeChildrenChanged 946688401000000001"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
