package manual

import (
	"regexp"

	"muster/registries"
)

// Bitnami returns Bitnami's image of a server, without its files and variables. Its entry point writes the files only
// if the command is the image's run.sh. starts holds the branches of that script, whose Program may be left out.
func Bitnami(server string, starts ...registries.Script) registries.Image {
	folder := "/opt/bitnami/scripts/" + server
	entrypoint := regexp.MustCompile(`^(` + folder + `)?/entrypoint\.sh$`)
	run := regexp.MustCompile(`^(` + folder + `)?/run\.sh$`)
	scripts := []registries.Script{
		{Program: entrypoint, Argument: run, Writes: true, Runs: "$@"},
		{Program: entrypoint, Runs: "$@"},
	}
	for _, start := range starts {
		if start.Program == nil {
			start.Program = run
		}
		scripts = append(scripts, start)
	}
	return registries.Image{
		Repository: regexp.MustCompile(`^bitnami(legacy|secure)?/` + server + `$`),
		Source:     "github.com/bitnami/containers, bitnami/" + server,
		Entrypoint: folder + "/entrypoint.sh", Command: folder + "/run.sh", Scripts: scripts,
	}
}
