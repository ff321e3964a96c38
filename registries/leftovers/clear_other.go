//go:build !linux

package leftovers

// clear cannot tell by the environment of processes whose they are, as it does on Linux.
func (m *Mark) clear() ([]string, error) {
	return []string{"no processes, which cannot be found on this system and may still run"}, nil
}

// RemoveNetwork has nothing to remove: there are no network namespaces here.
func RemoveNetwork(string) int { return 0 }
