//go:build wasip1

package os

// hostname returns the machine's name.
func hostname() (name string, err error) {
	content, err := ReadFile("/etc/hostname")
	if err != nil {
		return "", err
	}
	for i, c := range content {
		if c == '\n' {
			content = content[:i]
			break
		}
	}
	return string(content), nil
}
