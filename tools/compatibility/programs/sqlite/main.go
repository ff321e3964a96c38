// Sqlite is the smoke test of modernc.org/sqlite.
package main

import (
	"database/sql"
	"errors"
	"fmt"

	_ "modernc.org/sqlite"

	"programs/internal/smoke"
)

func main() { smoke.RunStorage(open, test) }

type store struct{ db *sql.DB }

// open uses the level EXTRA to sync: with FULL, the removal of the journal, which commits, may be lost.
func open(sync bool) store {
	level := "OFF"
	if sync {
		level = "EXTRA"
	}
	db := smoke.Must(sql.Open("sqlite", "db?_pragma=synchronous("+level+")"))
	smoke.Must(db.Exec("CREATE TABLE IF NOT EXISTS records (n INTEGER PRIMARY KEY, value BLOB)"))
	return store{db}
}

func (s store) Put(n int, value []byte) {
	smoke.Must(s.db.Exec("INSERT INTO records VALUES (?, ?)", n, value))
}

func (s store) Get(n int) (value []byte) {
	err := s.db.QueryRow("SELECT value FROM records WHERE n = ?", n).Scan(&value)
	if errors.Is(err, sql.ErrNoRows) {
		return nil
	}
	return smoke.Must(value, err)
}

func (s store) ask(query string) (answer string) {
	smoke.Check(s.db.QueryRow(query).Scan(&answer))
	return answer
}

func test() {
	s := open(false)
	smoke.Fill(s, 1, 100)
	for _, mode := range []string{"DELETE", "WAL"} {
		fmt.Println("journal:", s.ask("PRAGMA journal_mode = "+mode))
		t := smoke.Must(s.db.Begin())
		smoke.Must(t.Exec("DELETE FROM records"))
		_, err := s.db.Exec("DELETE FROM records")
		fmt.Println("second writer:", err)
		fmt.Println("a reader sees:", s.ask("SELECT count(*) FROM records"))
		smoke.Check(t.Rollback())
	}
	smoke.Fill(s, 101, 200)
	smoke.Must(s.db.Exec("VACUUM"))
	smoke.Check(s.db.Close())

	s = open(true)
	fmt.Println("reopened:", smoke.Count(s), s.ask("SELECT sum(length(value)) FROM records"))
	fmt.Println("integrity:", s.ask("PRAGMA integrity_check"))
	smoke.Check(s.db.Close())
}
