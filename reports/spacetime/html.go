package spacetime

import (
	"bytes"
	"compress/gzip"
	"embed"
	"encoding/base64"
	"encoding/json"
	"errors"
	"html"
	"io"
	"strings"

	"github.com/picklock-dev/picklock/reports/theme"
)

//go:embed assets
var assets embed.FS

// What is the same in every page. The parts of the script build upon each other.
var (
	frame, style = asset("page.html"), asset("page.css")
	script       = "\"use strict\";\n(async () => {\n" + asset("data.js") + asset("scale.js") + asset("draw.js") +
		asset("panel.js") + asset("legend.js") + asset("view.js") + "})();\n"
)

func asset(name string) string {
	content, _ := assets.ReadFile("assets/" + name) // it is in the program
	return string(content)
}

// WriteHTML writes the page as one file that needs nothing else.
func (p *Page) WriteHTML(w io.Writer) error {
	data, err := p.pack()
	if err != nil {
		return err
	}
	_, err = strings.NewReplacer(
		"{{policy}}", html.EscapeString(policy(style, script)), "{{title}}", html.EscapeString(p.Title), "{{style}}", style,
		"{{data}}", data, "{{script}}", script, "{{seed}}", html.EscapeString(p.Seed), "{{links}}", anchors(p.Links),
	).WriteString(w, frame)
	return err
}

func anchors(links []Link) string {
	var text strings.Builder
	for _, l := range links {
		text.WriteString(`<a href="` + html.EscapeString(l.Address) + `">` + html.EscapeString(l.Text) + "</a>")
	}
	return text.String()
}

// ShrunkLink leads from a run as it was found to its shrunk form.
var ShrunkLink = Link{Address: "shrunk/report.html", Text: "Shrunk run"}

// ListingLink leads up from a page, to one that lists it.
func ListingLink(address string) Link { return Link{Address: address, Text: "All results"} }

// WithLink adds a link to the first navigation of a page, unless the page has one with that text.
func WithLink(page []byte, link Link) []byte {
	if bytes.Contains(page, []byte(`">`+html.EscapeString(link.Text)+"</a>")) {
		return page
	}
	return WithOrigin(page, []Link{link}, "")
}

// WithOrigin adds further links and the command that repeats the run to a page that WriteHTML has made.
func WithOrigin(page []byte, links []Link, command string) []byte {
	origin := anchors(links)
	if command != "" {
		origin += `<span id="replay">Replay: <code id="command" tabindex="0">` +
			html.EscapeString(command) + "</code></span>"
	}
	return bytes.Replace(page, []byte("</nav>"), []byte(origin+"</nav>"), 1)
}

// pack is the page as JSON in columns, compressed, since a long run becomes ten times smaller so. The page's script
// undoes it.
func (p *Page) pack() (string, error) {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	err := json.NewEncoder(w).Encode(p.encoded())
	err = errors.Join(err, w.Close())
	return base64.StdEncoding.EncodeToString(packed.Bytes()), err
}

// policy allows the page its own script and style, each by its digest, and nothing else.
func policy(style, script string) string {
	return "default-src 'none'; script-src " + theme.Digest(script) + "; style-src " + theme.Digest(style) +
		"; base-uri 'none'; form-action 'none'"
}
