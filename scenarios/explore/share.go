package explore

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
)

// Exchange sends notes to the other searches with the same build and space, and returns their notes. It may return
// duplicates, and the caller's own notes.
type Exchange func(ctx context.Context, notes [][]byte) ([][]byte, error)

// share sends this search's novel entries to the others, and imports those of theirs that are new here. Imported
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
		entries, err := decodeEntries(note)
		if err != nil {
			return fmt.Errorf("decoding an entry from another search: %w", err)
		}
		for _, e := range entries {
			if e.Taken = true; !s.corpus.lacks(e) {
				continue
			}
			if err := s.record([]Entry{e}); err != nil {
				return err
			}
		}
	}
	return nil
}

// lacks reports whether an entry has a feature or a kind of failure that is new here.
func (c *corpus) lacks(e Entry) bool {
	return slices.ContainsFunc(e.Features, func(f Feature) bool { return c.Reached[f] == 0 }) ||
		e.Failure != nil && c.findingLike(e.Failure) < 0
}
