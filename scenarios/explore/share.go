package explore

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
)

// Exchange hands notes to the other searches of one build and space, and returns theirs. It may return a note twice,
// and a search's own.
type Exchange func(ctx context.Context, notes [][]byte) ([][]byte, error)

// share gives others what this search has reached first, and takes what is new among theirs. That is not run again:
// with the same build it would be the same run.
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
			return fmt.Errorf("an entry of another search: %w", err)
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
