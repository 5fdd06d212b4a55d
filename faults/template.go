package faults

// High returns the fault with the upper end of each range.
func (t Template) High() Fault { return t.high.clone() }

// Optional reports whether the template has odds, so that a draw may leave the fault out.
func (t Template) Optional() bool { return t.odds.Total > 0 }

// Certain returns the template without its odds.
func (t Template) Certain() Template { return Template{low: t.low, high: t.high} }
