package campaign

import (
	"slices"

	"github.com/picklock-dev/picklock/checker"
	"github.com/picklock-dev/picklock/checker/explain/repair"
	"github.com/picklock-dev/picklock/checker/explain/severity"
	"github.com/picklock-dev/picklock/checker/tally"
)

// Variant counts the seeds of a [Defect] that share a signature, a source line, their needs and their effect.
// Its fields mean what those of Defect do, but Severity has the lengths of the seed with the shortest fault.
type Variant struct {
	Signature string `json:"signature,omitempty"`
	Source    string `json:"source,omitempty"`
	About     string `json:"about"`
	tally.First
	Hash       uint64             `json:"hash,omitempty"`
	Property   checker.Property   `json:"property"`
	Seeds      int                `json:"seeds"`
	Properties []checker.Property `json:"properties"`

	Needs    string `json:"needs,omitempty"`
	Injected string `json:"injected,omitempty"`

	Severity severity.Severity `json:"severity,omitzero"`
	Clues    repair.Clues      `json:"clues,omitzero"`
	Fix      string            `json:"fix,omitempty"`
	FixID    string            `json:"fix_id,omitempty"`
}

// withVariant makes all seeds of a defect its only variant.
func (d Defect) withVariant() Defect {
	d.Variants = []Variant{{
		Signature: d.Signature, Source: d.Source, About: d.About, First: d.First, Hash: d.Hash, Property: d.Property,
		Seeds: d.Seeds, Properties: d.Properties, Needs: d.Needs, Severity: d.Severity, Clues: d.Clues,
		Injected: d.Injected, Fix: d.Fix, FixID: d.FixID,
	}}
	return d
}

// Split returns a defect for each variant.
func (d Defect) Split() (parts []Defect) {
	for _, v := range d.Variants {
		parts = append(parts, Defect{
			Name: d.Name, Crash: d.Crash, Signature: v.Signature, Source: v.Source, About: v.About, First: v.First,
			Hash: v.Hash, Property: v.Property, Seeds: v.Seeds, Properties: v.Properties, Needs: v.Needs,
			Variants: []Variant{v}, Severity: v.Severity, Clues: v.Clues, Injected: v.Injected, Fix: v.Fix,
			FixID: v.FixID,
		})
	}
	return parts
}

// joinVariants adds the variants of the seeds that follow.
func joinVariants(all, next []Variant) []Variant {
	for _, v := range next {
		i := slices.IndexFunc(all, func(known Variant) bool {
			return known.Signature == v.Signature && known.Source == v.Source && known.Needs == v.Needs &&
				known.Severity.Alike(v.Severity) && known.Clues == v.Clues && known.Injected == v.Injected
		})
		if i < 0 {
			v.Properties = slices.Clone(v.Properties)
			all = append(all, v)
			continue
		}
		all[i].Seeds, all[i].Properties = all[i].Seeds+v.Seeds, union(all[i].Properties, v.Properties)
		all[i].Severity = all[i].Severity.Join(v.Severity)
	}
	return all
}
