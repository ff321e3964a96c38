package client

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/model"
)

func TestListsShareTheRoomForHosts(t *testing.T) {
	m := listMemory{hosts: map[model.Service][]scannedHost{}}
	first, second := model.Service{Name: "first"}, model.Service{Name: "second"}
	for _, step := range []struct {
		service        model.Service
		listed, stored int
	}{
		{first, rememberedHosts - 3, rememberedHosts - 3},
		{second, 5, 3},
		{first, rememberedHosts, rememberedHosts - 3},
		{first, 1, 1},
		{second, 5, 5},
	} {
		m.store(step.service, make([]scannedHost, step.listed))
		require.Len(t, m.load(step.service), step.stored)
	}
}
