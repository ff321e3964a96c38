package zookeeperclient

import (
	"context"
	"errors"
	"net/url"
	"path"
	"slices"

	"github.com/go-zookeeper/zk"

	"muster/registries/entries"
)

// Entries is an entries.Reader for a node. The entries of a service are the znodes without children that have its name
// in their path, with their data. That finds the layouts of Curator, Spring Cloud and Dubbo.
func (c *client) Entries(ctx context.Context, node int, service string) ([]string, error) {
	var found []string
	err := c.do(ctx, node, func(s *session) (err error) {
		found, err = s.entriesBelow("/", service)
		return err
	})
	if err != nil {
		return nil, err // the abandoned call may still write to found
	}
	return found, nil
}

func (s *session) entriesBelow(at, service string) (found []string, _ error) {
	children, _, err := s.Children(at)
	switch {
	case errors.Is(err, zk.ErrNoNode) || at == "/zookeeper": // deleted meanwhile, or the server's own
		return nil, nil
	case err != nil:
		return nil, err
	case len(children) == 0:
		return s.entryAt(at, service)
	}
	for _, name := range slices.Sorted(slices.Values(children)) {
		more, err := s.entriesBelow(path.Join(at, name), service)
		if err != nil {
			return nil, err
		}
		found = append(found, more...)
	}
	return found, nil
}

// entryAt returns the entry in a znode without children, if it belongs to a service.
func (s *session) entryAt(at, service string) ([]string, error) {
	if service == "" {
		return []string{at}, nil
	}
	if !entries.HasPart(path.Dir(at), service, "/") {
		return nil, nil
	}
	data, _, err := s.Get(at)
	if errors.Is(err, zk.ErrNoNode) {
		return nil, nil
	}
	if plain, err := url.QueryUnescape(at); err == nil { // Dubbo's names are escaped URLs
		at = plain
	}
	return []string{at + " = " + string(data)}, err
}
