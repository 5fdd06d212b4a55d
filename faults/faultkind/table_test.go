package faultkind

import (
	"slices"
	"strings"
	"testing"
)

func TestEveryRowIsComplete(t *testing.T) {
	for i := range Table {
		r := &Table[i]
		recorded := !r.Has(Schedules)
		reply, refuses := strings.CutPrefix(r.Sentence, "answers ")
		code, _, _ := strings.Cut(reply, " ")
		targetsClient := r.Needs&WithSimulatedClients != 0 || r.Has(PicksRequest|PicksReply|PicksEvent)
		for part, wrong := range map[string]bool{
			"Name":     r.Name == "" || Named(r.Name) != r,
			"Syntax":   r.Syntax == "",
			"Traits":   strings.Contains(r.Syntax, ">") != r.Has(OfLink|PicksRequest|PicksReply|PicksEvent),
			"Effect":   recorded && r.Effect == Unknown,
			"Data":     recorded && (r.Data == 0 || targetsClient != (r.Data == NotTargeted)),
			"Errors":   refuses && !slices.Contains(r.Errors, code),
			"Sentence": r.Sentence == "",
			"Noun":     recorded && r.Noun == "",
			"Band":     r.Has(OfLink) && r.Band == 0,
		} {
			if wrong {
				t.Errorf("row %d (%s): %s is missing, or contradicts the rest", i+1, r.Name, part)
			}
		}
		if r.Data == Kept && r.Has(EndsLeases|LosesWrites) {
			t.Errorf("%s both keeps and loses data", r.Name)
		}
	}
}
