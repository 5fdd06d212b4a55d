package guest

import (
	"fmt"
	"slices"
)

// noteUnmatched warns of the replacements that no import of a rehearsal has used. A constructor that has failed may
// not have reached its imports.
func (g *Guest) noteUnmatched(actions []action) {
	for _, a := range actions {
		switch a.verb {
		case "raised", "abort", "refuse":
			return
		case "unmatched":
			warning := fmt.Sprintf("m.replace(%q)%s matched no import while the application was loaded: "+
				"check the name, unless it is imported later", a.text, stackEnds(a.detail))
			if !slices.Contains(g.Warnings, warning) {
				g.Warnings = append(g.Warnings, warning)
			}
		}
	}
}
