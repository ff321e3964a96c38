package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/google/renameio/v2"
)

// tableEnds marks the end of a generated table in a page of the manual.
const tableEnds = "<!-- end of table -->\n"

// place is a page of the manual, split around its generated table.
type place struct{ page, before, table, after string }

// placeIn splits a page at the lines begins and tableEnds. Its errors name flag.
func placeIn(page, flag, begins string) (place, error) {
	text, err := os.ReadFile(page)
	if err != nil {
		return place{}, fmt.Errorf("%s: %w", flag, err)
	}
	before, rest, found := strings.Cut(string(text), begins)
	table, after, ends := strings.Cut(rest, tableEnds)
	if !found || !ends {
		return place{}, fmt.Errorf("%s: %s has no place for the table: want the lines %q and %q",
			flag, page, strings.TrimSpace(begins), strings.TrimSpace(tableEnds))
	}
	return place{page, before + begins, table, tableEnds + after}, nil
}

func (p place) write(table string) error {
	return renameio.WriteFile(p.page, []byte(p.before+table+p.after), 0o666, renameio.WithExistingPermissions())
}
