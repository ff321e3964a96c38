package explore

import (
	"cmp"
	"path/filepath"
	"strings"

	"muster/registries/known"
)

// formerDefaults holds the default releases of stores that have another one now.
var formerDefaults = map[string]string{"etcd": "v3.7.4", "nats": "v2.15.3"}

// formerFolders returns the folders in which earlier releases kept the cases of the server as a store. Only some of
// them added the default version to the name.
func (s Search) formerFolders() []string {
	const prefix = "explore-hunt"
	name := prefix + strings.Replace(strings.TrimPrefix(s.name(), "explore"), "-store", "", 1)
	folders := []string{filepath.Join(s.Out, name)}
	server, _, _ := strings.Cut(strings.TrimSuffix(cmp.Or(s.Spec.Finding, s.Spec.Registry), "-store"), "@")
	if _, version, err := known.Find(server); err == nil {
		bare := prefix + "-" + server
		versioned := bare + "-" + version
		formerDefault := bare + "-" + cmp.Or(formerDefaults[server], version)
		other := strings.NewReplacer(versioned, bare, formerDefault, bare, bare, versioned).Replace(name)
		folders = append(folders, filepath.Join(s.Out, other))
	}
	return folders
}
