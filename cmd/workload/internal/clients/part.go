package clients

import (
	"errors"
	"fmt"
)

// Part says which clients a process runs, if several share them: each count-th, from the number-th on. The zero value
// stands for all.
type Part struct{ number, count int }

// Set parses "NUMBER/COUNT".
func (p *Part) Set(text string) error {
	_, err := fmt.Sscanf(text, "%d/%d", &p.number, &p.count)
	if err != nil || p.number < 1 || p.number > p.count || p.String() != text {
		return errors.New("must be NUMBER/COUNT with a number from 1 to the count, such as 2/5")
	}
	return nil
}

// String returns "NUMBER/COUNT".
func (p *Part) String() string { return fmt.Sprintf("%d/%d", p.number, p.count) }

// has reports whether the client with an index belongs to the part.
func (p *Part) has(index int) bool { return p.count == 0 || index%p.count == p.number-1 }
