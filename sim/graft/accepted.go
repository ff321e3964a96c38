package graft

import (
	"bytes"
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"
)

// Accepted maps each reviewed release to the hashes of the declarations that the patch touches.
type Accepted map[string]map[string]string

// absent stands for a declaration that a release does not have.
const absent = "-"

// ParseAccepted parses the table that String returns.
func ParseAccepted(text string) (Accepted, error) {
	a := Accepted{}
	var releases []string
	for number, line := range strings.Split(text, "\n") {
		columns := strings.Fields(line)
		if len(columns) == 0 || columns[0] == "#" {
			continue
		}
		if releases == nil {
			releases = columns[1:]
			for _, release := range releases {
				a[release] = map[string]string{}
			}
			continue
		}
		if len(columns) != len(releases)+1 {
			return nil, fmt.Errorf("line %d: expected a declaration and %d hashes", number+1, len(releases))
		}
		for i, hash := range columns[1:] {
			if hash != absent {
				a[releases[i]][columns[0]] = hash
			}
		}
	}
	return a, nil
}

// Releases returns the names of the releases, in order.
func (a Accepted) Releases() []string { return slices.Sorted(maps.Keys(a)) }

func (a Accepted) declarations() []string {
	all := map[string]bool{}
	for _, hashes := range a {
		for name := range hashes {
			all[name] = true
		}
	}
	return slices.Sorted(maps.Keys(all))
}

// String returns a table with a row for each declaration and a column for each release.
func (a Accepted) String() string {
	var text bytes.Buffer
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	fmt.Fprintf(table, "declaration\t%s\n", strings.Join(a.Releases(), "\t"))
	for _, name := range a.declarations() {
		fmt.Fprint(table, name)
		for _, release := range a.Releases() {
			fmt.Fprintf(table, "\t%s", cmp.Or(a[release][name], absent))
		}
		fmt.Fprintln(table)
	}
	table.Flush() // writing to a buffer cannot fail
	return text.String()
}

// Changed returns the declarations that match no accepted release. The patch fits if there are none.
func (a Accepted) Changed(touched map[string]Declaration) []string {
	var changed []string
	names := slices.AppendSeq(a.declarations(), maps.Keys(touched))
	slices.Sort(names)
	for _, name := range slices.Compact(names) {
		hash := ""
		if declaration, ok := touched[name]; ok {
			hash = declaration.Hash()
		}
		known := false
		for _, hashes := range a {
			known = known || hashes[name] == hash
		}
		if !known {
			changed = append(changed, name)
		}
	}
	return changed
}

// Accept adds a release.
func (a Accepted) Accept(release string, touched map[string]Declaration) {
	a[release] = map[string]string{}
	for name, declaration := range touched {
		a[release][name] = declaration.Hash()
	}
}

// Difference returns a line diff of the declarations that changed between two releases, for review.
func Difference(before, after map[string]Declaration) string {
	names := slices.AppendSeq(slices.Collect(maps.Keys(before)), maps.Keys(after))
	slices.Sort(names)
	var text strings.Builder
	for _, name := range slices.Compact(names) {
		was, is := before[name], after[name]
		if was.Hash() == is.Hash() {
			continue
		}
		fmt.Fprintf(&text, "%s (%s)\n", name, cmp.Or(is.File, was.File))
		had, lines := strings.Split(was.Text, "\n"), strings.Split(is.Text, "\n")
		for _, line := range had {
			if !slices.Contains(lines, line) {
				fmt.Fprintf(&text, "- %s\n", line)
			}
		}
		for _, line := range lines {
			if !slices.Contains(had, line) {
				fmt.Fprintf(&text, "+ %s\n", line)
			}
		}
	}
	return text.String()
}
