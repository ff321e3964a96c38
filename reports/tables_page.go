package reports

import "muster/model/run"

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
}

// PageRow is a row of a PageTable. Its first cell links to Link, and its last is a command.
type PageRow struct {
	Name, Link string
	Cells      []string
	Command    string
}

// Write writes the page into a folder, as a file of that name.
func (p TablesPage) Write(folder run.Folder, name string) error {
	text, err := page("tables.html", p)
	if err != nil {
		return err
	}
	return folder.WriteFile(name, text)
}
