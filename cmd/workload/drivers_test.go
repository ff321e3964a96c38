package main

import (
	"testing"

	"github.com/stretchr/testify/require"

	"muster/registries/known"
)

// Each registry whose clients speak something of their own has a driver.
func TestDrivers(t *testing.T) {
	for _, registry := range known.All() {
		if facts := registry.Facts(); facts.Own {
			driver, err := driverOf(facts.Name)
			require.NoError(t, err)
			require.Equal(t, facts.Name, driver.Facts().Name)
		}
	}
	_, err := driverOf("nacos")
	require.ErrorContains(t, err, "speaks Nacos's protocol")
	_, err = driverOf("etcs")
	require.ErrorContains(t, err, "choose one of etcd")
}
