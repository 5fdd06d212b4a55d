package porcupinepage

import (
	"bytes"
	"fmt"
	"html"

	"github.com/picklock-dev/picklock/internal/base/visible"
)

const style = `<style>
html { background: #fff; }
h1 { font-size: 18px; margin: 12px 0 6px; }
h1, p { overflow-wrap: anywhere; }
p { margin: 6px 0; color: #444; }
#legend { position: static; padding-left: 0; }
#legend svg { max-width: 100%; overflow: visible; }
#canvas { margin-top: 10px; overflow-x: auto; }
.linearization-invalid { stroke: #e00000; }
@media (prefers-color-scheme: dark) { html { filter: invert(.92) hue-rotate(180deg); } }
</style>`

const howToRead = "Each box is a call. The grey line is a legal order of some calls, and a red mark is a call that " +
	"cannot come next. Point at a call to see the other orders."

// showMark scrolls a wide picture to its mark. It does so only if needed, since that hides the names of the rows.
const showMark = `
const mark = document.querySelector('g:not(.hidden) > .linearization-invalid.linearization-point')
const markX = mark?.getAttribute('x1') ?? 0
if (markX > innerWidth * 0.8) document.querySelector('#canvas').scrollLeft = markX - innerWidth / 2`

const emptyNavigation = "<nav></nav>"

// frame adds a caption to Porcupine's page, and has its script label the rows with data.Rows.
func frame(page []byte, c Caption) ([]byte, error) {
	headline, note := html.EscapeString(visible.Line(c.Headline)), html.EscapeString(visible.Line(c.Note))
	heading := emptyNavigation + "<h1>" + headline + "</h1><p>" + note + "</p><p>" + howToRead + "</p>"
	for _, change := range [][2]string{
		{"render(data)\n    </script>", "render(data)" + showMark + "\n    </script>"},
		{"i < realClients ? i : ", "i < realClients ? data.Rows[i] : "},
		{"i < realClients ? i.toString() : ", "i < realClients ? data.Rows[i] : "},
		{`<div id="canvas">`, `<div id="canvas" tabindex="0">`},
		{"</head>\n  <body>", style + "</head>\n  <body>" + heading},
		{"<title>Porcupine</title>", "<title>Porcupine: " + headline + "</title>"},
	} {
		if !bytes.Contains(page, []byte(change[0])) {
			return nil, fmt.Errorf("page: it has no %q", change[0])
		}
		page = bytes.Replace(page, []byte(change[0]), []byte(change[1]), 1)
	}
	return page, nil
}

// WithLink adds a link to the top of a page that Write has made.
func WithLink(page []byte, address, text string) []byte {
	link := `<nav><a href="` + html.EscapeString(address) + `">` + html.EscapeString(text) + "</a></nav>"
	return bytes.Replace(page, []byte(emptyNavigation), []byte(link), 1)
}
