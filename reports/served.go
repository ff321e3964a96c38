package reports

import (
	"context"

	"muster/model/run"
)

// ServedRun returns a run's page for muster serve, and writes nothing. Its timeline has buttons that post to the page's
// own address.
func ServedRun(ctx context.Context, folder run.Folder) ([]byte, error) {
	s, err := readStory(ctx, folder)
	if err != nil {
		return nil, err
	}
	shown, err := s.page()
	if err != nil {
		return nil, err
	}
	shown.Served, shown.NextSeed = true, s.Run.Seed+1
	return s.render(shown)
}

// ServedIndex returns the page over some runs below a folder, and writes nothing.
func ServedIndex(out string, results []Result) ([]byte, error) {
	shown, err := indexOf(out, results)
	if err != nil {
		return nil, err
	}
	return page("index.html", shown)
}
