// Package markdown writes tables, and updates the generated ones in Markdown files.
package markdown

import (
	"fmt"
	"os"
	"strings"

	"github.com/google/renameio/v2"
)

// TableEnd is the line that ends a table whose first line names the command that writes it.
const TableEnd = "<!-- end of table -->\n"

// Update replaces the text between the lines begin and TableEnd of a Markdown file with the result of change.
func Update(file, begin string, change func(table string) string) error {
	before, table, after, err := split(file, begin)
	if err != nil {
		return err
	}
	return renameio.WriteFile(file, []byte(before+change(table)+after), 0o666, renameio.WithExistingPermissions())
}

// Check returns the error that Update would for a file without such a table.
func Check(file, begin string) error {
	_, _, _, err := split(file, begin)
	return err
}

// split cuts a file after the line begin, and before the next line TableEnd.
func split(file, begin string) (before, table, after string, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", "", "", err
	}
	before, rest, begins := strings.Cut(string(text), begin)
	table, after, ends := strings.Cut(rest, TableEnd)
	if !begins || !ends {
		return "", "", "", fmt.Errorf("%s has no place for the table; add the lines %q and %q",
			file, strings.TrimSpace(begin), strings.TrimSpace(TableEnd))
	}
	return before + begin, table, TableEnd + after, nil
}
