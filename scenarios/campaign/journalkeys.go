package campaign

// The reader of journals refuses unknown keys, so this file lists those that are no longer written. Their values are
// dropped: none of them holds a result. Without "sparing", a seed that is run again can have another trace, and then
// says that it does not show its violation.

type storedDocument struct {
	journalDocument

	Sparing []string `json:"sparing"`
}

// otherNames are what other releases would have called a defect.
type otherNames struct {
	Aliases         string `json:"aliases"`
	Formerly        string `json:"formerly"`
	Previously      string `json:"previously"`
	FormerSignature string `json:"former_signature"`
}

type storedVariant struct {
	Variant
	otherNames
}

type storedDefect struct {
	Defect
	otherNames

	Variants []storedVariant `json:"variants"`
}

type storedBlock struct {
	block

	Defects []storedDefect `json:"defects"`
}

// decodeDocument reads campaign.json.
func decodeDocument(text []byte) (journalDocument, error) {
	var stored storedDocument
	err := decode(text, &stored)
	return stored.journalDocument, err
}

// decodeBlock reads a line of results.jsonl.
func decodeBlock(line []byte) (block, error) {
	var stored storedBlock
	err := decode(line, &stored)
	b := stored.block
	for _, d := range stored.Defects {
		b.Defects = append(b.Defects, d.current())
	}
	return b, err
}

// current gives a defect that was stored without variants a single one.
func (stored storedDefect) current() Defect {
	d := stored.Defect
	if len(stored.Variants) == 0 {
		return d.withVariant()
	}
	for _, v := range stored.Variants {
		d.Variants = append(d.Variants, v.Variant)
	}
	return d
}
