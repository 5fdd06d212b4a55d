package histories_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

func TestReadings(t *testing.T) {
	for _, test := range []struct {
		file, flags string
		old, new    string // an edit of the file, as a regular expression and its replacement
		code        int
		output      string
	}{
		{"renewal-retried.edn", "", "", "", 1, "violated +mutual-exclusion"},
		{"renewal-retried.edn", "", ", :error :conn-refused", "", 1, "violated +mutual-exclusion"},
		{"renewal-retried.edn", "", ".*:time (12|40).*", "", 64, "line 4: .*--lease"},
		{"renewal-retried.edn", "--refusal renew", ".*:time (12|40).*", "", 0, ""},
		{"renewal-retried.edn", "--lease 3s", ".*:time (12|40).*", "", 1, "violated +mutual-exclusion"},
		{"key-in-reply.edn", "", "", "", 0, "on 1 lock"},
		{"key-in-reply.edn", "", ":time 1000000000", `$0, :value {:key "/lock/694d7"}`, 0, "on 1 lock"},
		{"key-in-reply.edn", "", ".*:release.*", "", 1, "violated +mutual-exclusion"},
		{"blocking-two-holders.edn", "--lease 2s", "", "", 1, "violated +linearizability"},
		{"blocking-two-holders.edn", "--lease 300ms", "", "", 2, "holds +linearizability"},
		{"blocking-two-holders.edn", "--lease 2s", "", "", 1, `leaves 1 grant without a hold .*the first at line 8\)`},
		{"blocking-two-holders.edn", "--lease 300ms", "", "", 2, "leaves 2 grants without a hold"},
		{"blocking-two-holders.edn", "--lease 2s", ":ok, :f :acquire", "$0, :deadline 3800000000", 1, "violated +mutual"},
		{"getset-race.edn", "--lease 200ms", "", "", 1, "violated +linearizability(?s:.*)leaves 1 grant without a hold"},
		{"served-late.edn", "--lease 2s", "", "", 1, "violated +linearizability"},
		{"served-late.edn", "--lease 2s", ":time 30", ":time 40", 0, "holds +linearizability"},
		{"served-late.edn", "--lease 2s", ":time 1910000000", "$0, :deadline 2500000000", 0, "holds +linearizability"},
		{"renewed-correct.edn", "--lease 2s --model timed-lease", "", "", 0, ""},
		{"renewed-correct.edn", "--lease 1s --model timed-lease", "", "", 1, "process 0 renewed lock"},
		{"renewed-correct.edn", "--lease 1s --model lease", "", "", 0, ""},
		{"own-lease.jsonl", "--lease 2s", "", "", 1, "violated +mutual-exclusion"},
		{"own-lease.jsonl", "", "30000000000", "2000000000", 0, ""},
		{"own-lease.jsonl", "--lease 2s", "own_lease", "ttl", 64, "line 1: .*--value ignore"},
		{"own-lease.jsonl", "--lease 2s --value ignore", "own_lease", "ttl", 0, ""},
		{"own-lease.jsonl", "--lease 30s", "own_lease", "ttl", 1, ""},
		{"token-zero.edn", "--model fenced", "", "", 1, "violated +linearizability(?s:.*)violated +token-order"},
		{"token-zero.edn", "--model fenced", ":token 7", ":token -1", 0, ""},
		{"no-tokens-read.edn", "--model fenced", "", "", 2, "unknown +linearizability +line 2"},
		{"no-tokens-read.edn", "--model fenced --value token", "", "", 1, "violated +token-order"},
		{"keepalive-without-key.edn", "--lease 2s", "", "", 1, "violated +mutual-exclusion"},
		{"keepalive-without-key.edn", "--lease 2s", "keepalive", "touch", 64, "line 3: .*--renewal own"},
		{"watchdog-renewal.jsonl", "--lease 2s", "", "", 1, "violated +mutual-exclusion"},
		{"watchdog-renewal.jsonl", "--lease 2s", `, "owner": "."`, "", 64, "line 3: .*--renewal holder"},
		{"watchdog-renewal.jsonl", "--lease 2s --renewal holder", `, "owner": "."`, "", 1, "violated +mutual-exclusion"},
		{"watchdog-renewal.jsonl", "--lease 2s --renewal own --client process", "", "", 0, ""},
		{"jepsen.log", "", "", "", 0, "3 operations"},
		{"jepsen.log", "", ":ok\t:release", ":okay\t:release", 64, "line 8"},
		{"renumbered-release.edn", "--model mutex", "", "", 0, ""},
		{"renumbered-release.edn", "--model mutex", ":process 2", ":process 77", 0, ""},
		{"renumbered-release.edn", "--model mutex", ":info", ":fail", 1, "violated +release"},
		{"renumbered-release.edn", "--model owner", "", "", 64, "line 3: .*--client worker"},
		{"renumbered-release.edn", "--model owner --client worker", "", "", 0, ""},
		{"renumbered-release.edn", "--model owner --client process", "", "", 1, "violated +release"},
		{"same-host-stolen.jsonl", "", "", "", 1, "violated +mutual-exclusion(?s:.*)assumed: line 5: process 1"},
		{"same-host-stolen.jsonl", "--guarantee reentrant", "", "", 1, "violated +mutual-exclusion"},
		{"same-host-stolen.jsonl", "--client owner", "", "", 0, ""},
		{"same-host-stolen.jsonl", "", `.*0, .*"unlock".*`, "", 0, ""}, // a handoff
		{"sibling-refused-ok.jsonl", "--guarantee reentrant", "", "", 0, ""},
		{"token-reuse.jsonl", "--guarantee fenced", "", "", 1, "violated +token-order"},
		{"token-reuse.jsonl", "--guarantee fenced,reentrant", "", "", 0, ""},
		{"token-after-expiry.edn", "--lease 2s --guarantee fenced", "", "", 1, "violated +token-order"},
		{"token-after-expiry.edn", "--lease 2s --guarantee fenced,reentrant", "", "", 0, ""},
		{"token-after-expiry.edn", "--lease 2s --guarantee fenced", "(3010000000), :token 2", "$1", 2, "has no token"},
		{"expires-at-two.jsonl", "--lease 2s", "", "", 1, "violated +mutual-exclusion"},
		{"expires-at-two.jsonl", "--lease 2s", `"expires_at": \d+`, `"ttl": 9800`, 64, "line 2: .* lease of 9.8ms"},
		{"expires-at-two.jsonl", "--lease 2s", `"expires_at": \d+`, `"ttl_ms": 9800`, 1, "violated +mutual-exclusion"},
		{"expires-at-two.jsonl", "--lease 2s", `"expires_at": \d+`, `"ttl": 2000`, 1, "violated +mutual-exclusion"},
		{"expires-at-two.jsonl", "--lease 2s", `"expires_at": \d+`, `"ttl_ms": 2`, 64, "line 2: .* lease of 2ms"},
		{"expires-at-two.jsonl", "--lease 2s", `"expires_at": \d+`, `"expires": 150`, 64, "line 2: .* lease of 150ms"},
		{"long-ttl.jsonl", "--lease 2s", "", "", 64, "line 3: .* lease of 2m0s"},
		{"long-ttl.jsonl", "--lease 2s", "ttl_seconds", "ttl", 64, "line 3: .* lease of 2m0s"},
		{"long-ttl.jsonl", "--lease 2s", `_seconds": 120`, `_ms": 120`, 0, ""},
		{"long-ttl.jsonl", "--lease 2s", `ttl_seconds": 120`, `expires_ms": 500000000`, 0, ""},
		{"long-ttl.jsonl", "--lease 2s", `_seconds": 120`, `_minutes": 2`, 64, "line 3: .* lease of 2m0s"},
		{"long-ttl.jsonl", "--lease 2s", `_seconds": 120`, `_milliseconds": 120000`, 64, "line 3: .* lease of 2m0s"},
		{"long-ttl.jsonl", "--lease 2s", `_seconds": 120`, `_seconds": 172800`, 64, "line 3: .* lease of 48h"},
		{"long-ttl.jsonl", "--lease 2s", `ttl_seconds": 120`, `lease_secs": 172800`, 64, "line 3: .* lease of 48h"},
		{"long-ttl.jsonl", "--lease 2s", `_seconds": (?:(1)20|(2))`, `": ${1}${2}000`, 0, ""},
		{"long-ttl.jsonl", "--lease 2s", `_seconds": \d+`, `": 2000`, 0, ""},
		{"long-ttl.jsonl", "--lease 2s", `_seconds(": )(?:1(2)(0)|(2))`, `$1$2$3$3$3$4`, 64, "line 3: .* lease of 33m20s"},
		{"expires-at-two.jsonl", "--lease 2s", `"expires_at": \d+`, `"ttl": 150`, 64, "line 2: .* lease of 150ms"},
		{"refusal-pttl-two.jsonl", "--lease 2s", "", "", 1, "violated +mutual-exclusion"},
		{"etcd-leaseid-two.jsonl", "--lease 2s", "", "", 1, "violated +mutual-exclusion"},
		{"etcd-leaseid-two.jsonl", "--lease 150ms --property mutual-exclusion", "", "", 0, ""},
		{"ping-ok.jsonl", "--lease 2s", "", "", 0, ""},
		{"late-ping.edn", "--lease 2s --model timed-lease", "", "", 0, ""},
		{"late-ping.edn", "--lease 2s --model timed-lease", ":ping", ":renew", 1, "process 1 renewed lock"},
		{"session-given-up.edn", "", "", "", 64, "line 5: .*--renewal session"},
		{"session-given-up.edn", "--renewal session --refusal renew", "", "", 0, ""},
		{"session-given-up.edn", "--renewal own --refusal renew", "", "", 1, "violated +mutual-exclusion"},
		{"other-name-in-release.edn", "", "", "", 64, "line 3: .*--value lock"},
		{"name-in-grant.edn", "", "", "", 64, "line 6: .*--value lock"},
		{"name-in-grant.edn", "--value lock", "", "", 0, "on 2 locks"},
		{"name-in-grant.edn", "", `, :value {:lock "a"}}\n$`, "}", 1, ""}, // --value lock cannot read it
	} {
		file, err := os.ReadFile(filepath.Join("testdata", test.file))
		if err != nil {
			t.Fatal(err)
		}
		code, output := check(regexp.MustCompile(test.old).ReplaceAllString(string(file), test.new), test.flags)
		if code != test.code || !regexp.MustCompile(test.output).MatchString(output) {
			t.Errorf("%+v: got exit code %d and\n%s", test, code, output)
		}
	}
}
