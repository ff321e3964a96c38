package explore

import (
	"context"
	"encoding/json"
	"fmt"
)

// Exchange sends notes to the other searches with the same build and space, and returns their notes. It may return
// duplicates, and the caller's own notes.
type Exchange func(ctx context.Context, notes [][]byte) ([][]byte, error)

// share sends this search's novel entries to the others, and imports their entries that are new here. Imported
// entries are not run again, because the same build would give the same run.
func (s *Search) share(ctx context.Context) error {
	if s.options.Exchange == nil {
		return nil
	}
	var own [][]byte
	for _, e := range s.corpus.unshared {
		note, err := json.Marshal([]Entry{e})
		if err != nil {
			return err
		}
		own = append(own, note)
	}
	notes, err := s.options.Exchange(ctx, own)
	if err != nil {
		return err
	}
	s.corpus.unshared = nil
	for _, note := range notes {
		entries, err := s.corpus.Decode(note)
		if err != nil {
			return fmt.Errorf("decoding an entry from another search: %w", err)
		}
		for _, e := range entries {
			e.Taken = true
			if !s.corpus.Lacks(e) {
				continue
			}
			if err := s.corpus.Record([]Entry{e}); err != nil {
				return err
			}
		}
	}
	return nil
}
