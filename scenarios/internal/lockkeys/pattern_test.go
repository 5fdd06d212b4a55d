package lockkeys

import "testing"

func TestPatterns(t *testing.T) {
	for _, test := range []struct {
		pattern          Pattern
		text, key, other string
	}{
		{generalize("job", "job"), "job", "job", "job:holder"},
		{generalize("job:2000-01-01", "job:2001-02-08"), "job:*-*-*", "job:2000-01-02", "job:2000-01-02:holder"},
		{generalize("job:c1", "job:c2"), "job:*", "job:c10", "job:holder"},
		{generalize("job:9f2c", "job:ab41"), "job:*", "job:ffff", "job:ffff:fence"},
		{generalize("a:x-y_z:lock", "a:q:lock"), "a:*:lock", "a:-:lock", "a:q:data"},
		{generalize("\xac\xed:1", "\xac\xed:2"), "\xac\xed:*", "\xac\xed:3", "\xac\xee:3"},
		{generalize("/q/a-0000000000", "/q/a-0000000000"), "/q/*", "/q/b_c-0000000007", "/q/config"},
		{generalize("/lock-0000000000", "/lock-0000000001"), "/lock-*", "/lock-0000000007", "/log-0000000007"},
		{Glob("{app}.lock:*"), "{app}.lock:*", "{app}.lock:a/b\n", "{app}xlock:a"},
		{Glob(`a\*?`), `a\*?`, `a\bc`, `a\`},
	} {
		if p := test.pattern; p.Text != test.text || !p.Matches(test.key) || p.Matches(test.other) {
			t.Errorf("%q (%v): want %q, which matches %q and not %q", p.Text, p.syntax, test.text, test.key, test.other)
		}
	}
}

func FuzzPatternsMatchTheirKeys(f *testing.F) {
	f.Add("job:1", "job:b-2")
	f.Add("/a/\xff0000000001", "/0000000002")
	f.Add("/0000000001", "/a/b0000000002")
	f.Fuzz(func(t *testing.T, first, second string) {
		if p := generalize(first, second); !p.Matches(first) || !p.Matches(second) || !Glob(first).Matches(first) {
			t.Errorf("%q and %q give %v", first, second, p.syntax)
		}
	})
}
