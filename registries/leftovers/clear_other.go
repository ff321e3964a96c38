//go:build !linux

package leftovers

// clear does nothing: only on Linux can marked processes be found by their environment.
func (m *Mark) clear() (found []string, spared bool, _ error) {
	return []string{"no processes (they cannot be found on this system and may still be running)"}, false, nil
}

// RemoveNetwork has nothing to remove: there are no network namespaces here.
func RemoveNetwork(string) int { return 0 }

// sessionOf is only needed where processes can be found.
func sessionOf(int) string { return "" }
