package main

import "io"

// paragraphs lets each part of the text set itself off by empty lines, and writes only one where several meet.
type paragraphs struct {
	out      io.Writer
	newlines int // at the end of what was written
}

func (p *paragraphs) Write(text []byte) (int, error) {
	var kept []byte
	for _, b := range text {
		if b != '\n' {
			p.newlines = 0
		} else if p.newlines++; p.newlines > 2 {
			continue
		}
		kept = append(kept, b)
	}
	_, err := p.out.Write(kept)
	return len(text), err
}
