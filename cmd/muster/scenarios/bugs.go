package scenarios

import (
	"fmt"
	"io"
	"strings"

	"muster/cmd/muster/explore/discovery"
	"muster/internal/runner/findings"
)

// ListBugs prints the known bugs, two lines each, and the stores.
func ListBugs(w io.Writer) error {
	var text strings.Builder
	text.WriteString("Known bugs, for muster explore --registry NAME:\n")
	for _, f := range findings.All() {
		fmt.Fprintf(&text, "%-12s %s loses %s\n%12s fixed: %s; %s\n", f.Name, f.Has, f.Lost, "", f.Fixed, f.Source)
	}
	for _, b := range discovery.All() {
		fmt.Fprintf(&text, "%-12s %s %s loses %s\n%12s fixed: %s; %s\n",
			b.Name, b.Library.Name, b.Affected, b.Lost, "", b.Control(), b.Source)
	}
	text.WriteString("\nStores, in which to search for unknown bugs:\n")
	for _, f := range findings.Stores() {
		fmt.Fprintf(&text, "%-12s %s\n", f.Name, f.Has)
	}
	_, err := io.WriteString(w, text.String())
	return err
}
