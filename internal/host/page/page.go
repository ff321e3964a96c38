// Package page updates the measured tables in the manual's pages.
package page

import (
	"fmt"
	"os"
	"strings"

	"github.com/google/renameio/v2"
)

// Replace puts a table between the two lines <!-- name --> of a Markdown file.
func Replace(file, name, table string) error {
	mark := "<!-- " + name + " -->\n"
	before, _, after, err := split(file, mark, mark)
	if err != nil {
		return err
	}
	return write(file, before+table+"\n"+after)
}

// TableEnd is the line that ends a table whose first line names the command that writes it.
const TableEnd = "<!-- end of table -->\n"

// Update replaces the text between the lines begin and TableEnd of a Markdown file with the result of change.
func Update(file, begin string, change func(table string) string) error {
	before, table, after, err := split(file, begin, TableEnd)
	if err != nil {
		return err
	}
	return write(file, before+change(table)+after)
}

// Check returns the error that Update would for a file without such a table.
func Check(file, begin string) error {
	_, _, _, err := split(file, begin, TableEnd)
	return err
}

// split cuts a file after the line begin, and before the next line end.
func split(file, begin, end string) (before, table, after string, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", "", "", err
	}
	before, rest, begins := strings.Cut(string(text), begin)
	table, after, ends := strings.Cut(rest, end)
	if !begins || !ends {
		return "", "", "", fmt.Errorf("%s has no place for the table; add the lines %q and %q",
			file, strings.TrimSpace(begin), strings.TrimSpace(end))
	}
	return before + begin, table, end + after, nil
}

func write(file, text string) error {
	return renameio.WriteFile(file, []byte(text), 0o666, renameio.WithExistingPermissions())
}
