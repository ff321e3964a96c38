package reader

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"muster/cmd/settings/internal/deployment"
	"muster/registries"
	"muster/registries/known"
)

func TestEachImageNamesItsSourceAndStartsItsServer(t *testing.T) {
	for _, registry := range known.All() {
		r := newReader("compose.yaml", "", registry)
		for _, image := range r.launch.Images {
			if image.Repository == nil {
				continue
			}
			name := image.Repository.String() + " since " + image.Since
			assert.NotEmpty(t, image.Source, name)
			container := deployment.Process{Line: 1, InContainer: true}
			views := r.viewsWith(&container, func(string) (*registries.Image, bool) { return &image, false })
			require.Len(t, views, 1, name)
			assert.True(t, r.startsServer(views[0].call), name)
			assert.NoError(t, views[0].err, name)
			assert.Empty(t, views[0].gaps, name)
		}
	}
}
