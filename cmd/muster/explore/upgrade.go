package explore

import (
	"os"
	"path/filepath"
	"strings"

	"muster/internal/search/explore"
)

// folder returns the search's folder. Earlier releases had another name for a search of a store, and a corpus there
// stays in use.
func (s Search) folder() string {
	folder := filepath.Join(s.Out, s.name())
	former := filepath.Join(s.Out, strings.NewReplacer("explore-", "explore-hunt-", "-store", "").Replace(s.name()))
	if !hasCorpus(folder) && hasCorpus(former) {
		return former
	}
	return folder
}

func hasCorpus(folder string) bool {
	_, err := os.Stat(filepath.Join(folder, explore.JournalFile))
	return err == nil
}
