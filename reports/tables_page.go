package reports

import (
	"context"

	"muster/model/run"
	"muster/reports/plots"
)

// TablesPage is a page of plain tables that have the same columns.
type TablesPage struct {
	Title string
	// Notes say how to read the tables.
	Notes   []string
	Columns []string
	Tables  []PageTable
}

// PageTable is one table of a TablesPage.
type PageTable struct {
	Heading string
	Rows    []PageRow
	// Picture, if not nil, is shown below the table.
	Picture *plots.Picture
}

// PageRow is a row of a PageTable. Its first cell links to Link, and its last is a command.
type PageRow struct {
	Name, Link string
	Cells      []string
	Command    string
}

// Write writes the page into a folder, as a file of that name, with its pictures.
func (p TablesPage) Write(folder run.Folder, name string) error {
	text, err := page("tables.html", p)
	if err != nil {
		return err
	}
	for _, table := range p.Tables {
		if table.Picture == nil {
			continue
		}
		if err := writePictures(context.Background(), folder, []shownPicture{{Picture: *table.Picture}}); err != nil {
			return err
		}
	}
	return folder.WriteFile(name, text)
}
