package timeline

import (
	"embed"
	"html/template"
)

//go:embed assets
var assets embed.FS

// Style returns the timeline's CSS. It uses the colours of the page and of its plots.
func Style() (template.CSS, error) {
	css, err := assets.ReadFile("assets/timeline.css")
	return template.CSS(css), err
}

// Script returns the timeline's JavaScript. It reads what Pack returned from the attribute data-packed of #timeline.
func Script() (template.JS, error) {
	var all []byte
	for _, name := range []string{"data", "applications", "lanes", "chart", "details", "served", "diagrams", "main"} {
		js, err := assets.ReadFile("assets/" + name + ".js")
		if err != nil {
			return "", err
		}
		all = append(all, js...)
	}
	return template.JS("(() => {\n\"use strict\";\n" + string(all) + "})();"), nil
}
