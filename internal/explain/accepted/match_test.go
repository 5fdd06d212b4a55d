package accepted

import (
	"slices"
	"strings"
	"testing"

	"github.com/picklock-dev/picklock/impl"
	"github.com/picklock-dev/picklock/internal/explain/cause"
)

func TestMatch(t *testing.T) {
	seed := cause.Defect{
		Name: "a/b/now", Signature: "pay(): DEL", FormerSignature: "job: DEL",
		Aliases: "0f9f2e40:a/b/oldest 4511a4a1:a/older/* 2dcf3828:a/b/old",
	}
	for _, test := range []struct {
		name, signatures, needs string
		want                    Fit
	}{
		{"a/b/now", "", "", Listed},
		{"a/b/now", "job: DEL", "", Listed},
		{"a/b/now", "job: SET", "", OtherSignature},
		{"a/b/oldest", "", "", Renamed},
		{"a/b/oldest", "job: DEL", "", OtherName},
		{"a/older/any", "job: SET", "", Renamed},
		{"a/older/any", "pay(): DEL", NeedsFault, OtherName},
		{"a/b/old", "", "", Renamed},
		{"a/b/old", "pay(): SET", NeedsFault, Renamed},
		{"a/b/old", "ship(): DEL", NeedsFault, OtherName},
	} {
		entry := impl.KnownDefect{Name: test.name, Signatures: test.signatures, Needs: test.needs}
		if got := Match(entry, seed); got != test.want {
			t.Errorf("%+v has the fit %d, want %d", entry, got, test.want)
		}
	}
}

func TestAliasesDoNotWidenExactEntries(t *testing.T) {
	seed := cause.Defect{Name: "a/b/now", Signature: "job: DEL on x", Aliases: "2dcf3828:a/b/now 2dcf3828:a/b/old"}
	for listed, want := range map[[2]string]Fit{
		{"a/b/now", "background: DEL on x"}: Renamed,
		{"a/b/now", "job: SET on x"}:        OtherSignature,
		{"a/b/old", "job: SET on x"}:        Renamed,
		{"a/b/old", "job: SET on y"}:        OtherName,
	} {
		if got := Match(impl.KnownDefect{Name: listed[0], Signatures: listed[1], Needs: NeedsFault}, seed); got != want {
			t.Errorf("%q has the fit %d, want %d", listed, got, want)
		}
	}
}

func TestReleaseWithoutACauseChoseTheNextViolation(t *testing.T) {
	names := []cause.Defect{
		{Name: "a/unknown/x"}, {Name: "a/b/first", Aliases: "0f9f2e40:a/unknown/y"}, {Name: "a/b/next"}, {Name: "a/b/last"},
	}
	chosen, seed := OfRun(make([]cause.Violated, len(names)), func(cause.Violated) (d cause.Defect) {
		d, names = names[0], names[1:]
		return d
	})
	if chosen != 1 || seed.Aliases != "0f9f2e40:a/unknown/y 0f9f2e40:a/b/next" || len(names) != 1 {
		t.Errorf("chose %d as %+v, and left %d unexplained", chosen, seed, len(names))
	}
}

func TestRenamingsUseKnownNames(t *testing.T) {
	for _, r := range slices.Concat(renamings[:]...) {
		for pattern := range strings.FieldsSeq(r.was + " " + r.now) {
			fits := func(name string) bool { return cause.Matches(pattern, name) }
			if pattern != sameName && pattern != "unknown" && !cause.Known(pattern) &&
				!slices.ContainsFunc(cause.Names(), fits) {
				t.Errorf("no name fits %s", pattern)
			}
		}
	}
}

func TestSeedWithTwoFormerNamesCountsForTheLargerEntry(t *testing.T) {
	const rare, usual = "stuck/asleep/no-request", "stuck/asleep/no-retry"
	seed := withAliases(cause.Defect{Name: "stuck/asleep/no-connection"}, []alias{{withNeeds, rare}, {withNeeds, usual}})
	if got := Owner([]impl.KnownDefect{{Name: rare, Seeds: 1}, {Name: usual, Seeds: 100}}, seed, false); got != usual {
		t.Errorf("it counts for %s", got)
	}
}
