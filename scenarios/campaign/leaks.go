package campaign

import (
	"github.com/picklock-dev/picklock/checker/explain/cause"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/scenarios/runner"
)

// leakDefect is that of one seed, with a variant for each site, so that no leak hides another.
func leakDefect(seed uint64, sites []runner.LeakSite) Defect {
	at := func(site runner.LeakSite) Defect {
		d := newDefect(cause.OfLeak(site.Functions), seed, Leaks)
		d.Source, d.Severity.Effect = site.Source, severity.Leak
		return d.withVariant()
	}
	if len(sites) == 0 {
		return at(runner.LeakSite{})
	}
	d := at(sites[0])
	for _, site := range sites[1:] {
		d.Variants = append(d.Variants, at(site).Variants...)
	}
	return d
}
