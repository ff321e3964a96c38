package reports

import (
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"muster/checker/verdict"
)

// embedLimit caps the total bytes of porcupine's pictures in a page. Pictures beyond it are linked.
const embedLimit = 1_200_000

// violation shows why a history has no valid order.
type violation struct {
	Property  verdict.Property
	Conflicts []shownConflict
	// Pictures are embedded only if there are no Conflicts, as in the folders of older builds.
	Pictures []porcupinePicture
}

type porcupinePicture struct {
	File, Name string
	// Frame is the iframe attribute that holds the picture; empty if the picture is only linked.
	Frame template.HTMLAttr
	Size  string
}

// violations returns the conflicts and pictures of the evidence. It follows no link out of the run folder: the folder
// may come from somebody else, and the page may be passed on.
func (s *shownRun) violations() ([]violation, error) {
	root, err := os.OpenRoot(string(s.Folder))
	if err != nil {
		return nil, err
	}
	defer root.Close()
	var all []violation
	seen := map[string]bool{}
	embedded := 0
	for _, v := range s.byUrgency() {
		shown := violation{Property: v.Property}
		for _, e := range v.Evidence {
			if e.Conflict != nil {
				shown.Conflicts = append(shown.Conflicts, showConflict(e))
			}
		}
		for _, e := range v.Evidence {
			if !strings.HasSuffix(e.File, ".html") || !filepath.IsLocal(e.File) || seen[e.File] {
				continue
			}
			seen[e.File] = true
			text, err := root.ReadFile(filepath.Clean(e.File))
			if errors.Is(err, fs.ErrNotExist) {
				s.absentFiles = append(s.absentFiles, e.File)
				continue
			}
			if err != nil {
				return nil, fmt.Errorf("%s: evidence of %s must be a readable file inside the run folder: %w",
					s.Folder, v.Property, err)
			}
			one := porcupinePicture{File: filepath.ToSlash(e.File), Size: fmt.Sprintf("%d kB", (len(text)+999)/1000)}
			one.Name = one.File
			if e.Service != nil {
				one.Name = e.Service.String()
			}
			if len(shown.Conflicts) == 0 && embedded+len(text) <= embedLimit {
				embedded += len(text)
				one.Frame = framed(string(text))
			}
			shown.Pictures = append(shown.Pictures, one)
		}
		if len(shown.Conflicts)+len(shown.Pictures) > 0 {
			all = append(all, shown)
		}
	}
	return all, nil
}

// The last line of porcupine's script, and its replacement in an iframe. The frame has no size yet when the script
// runs, so all labels would overlap. The replacement waits for layout, then scrolls to the label of the first
// operation that cannot follow. It also fits the legend, which has room for Helvetica only, to the font in use.
const (
	drawsAtOnce = "\n      render(data)\n"
	drawsInTime = `
      addEventListener("load", () => requestAnimationFrame(() => {
        render(data)
        const legend = document.querySelector("#legend svg")
        const width = Math.ceil(legend.getBBox().width) + 4
        legend.setAttribute("viewBox", "0 0 " + width + " 20")
        legend.style.width = "min(" + width + "px, 100vw - 30px)"
        const boxes = (selector) => Array.from(document.querySelectorAll(selector), (e) => e.getBoundingClientRect())
        const [point] = boxes(":not(.hidden) > .linearization-invalid.linearization-point").sort((a, b) => a.x - b.x)
        if (!point) return
        const label = boxes("#canvas .history-text")
          .filter((b) => b.top >= point.top && b.bottom <= point.bottom && b.right > point.x)
          .sort((a, b) => a.x - b.x)[0] ?? point
        scrollBy(Math.max(point.x - innerWidth / 2, Math.min(label.right + 30 - innerWidth, label.left - 30)),
          Math.max(0, point.bottom + 30 - innerHeight))
      }))
`
)

// framed returns the srcdoc attribute for a picture. Single quotes need the least escaping.
func framed(picture string) template.HTMLAttr {
	picture = strings.Replace(picture, drawsAtOnce, drawsInTime, 1)
	return template.HTMLAttr("srcdoc='" + strings.NewReplacer("&", "&amp;", "'", "&#39;").Replace(picture) + "'")
}
