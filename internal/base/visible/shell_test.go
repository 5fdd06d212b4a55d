package visible

import "testing"

func TestShell(t *testing.T) {
	for _, test := range []struct {
		words []string
		want  string
	}{
		{[]string{"picklock", "run", "dead-record"}, "picklock run dead-record"},
		{[]string{"--impl", "redis/setnx-px!token-reused+no-loss"}, "--impl 'redis/setnx-px!token-reused+no-loss'"},
		{[]string{"my file.yaml", ""}, "'my file.yaml' ''"},
		{[]string{"it's"}, `'it'\''s'`},
		{[]string{"a\x1b[31m\n'b\\\u202e\xff", "ü"}, `$'a\x1b[31m\x0a\'b\\\xe2\x80\xae\xff' 'ü'`},
	} {
		if got := Shell(test.words...); got != test.want {
			t.Errorf("Shell(%q) = %s, want %s", test.words, got, test.want)
		}
	}
}
