package disk

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// Loss is what a crash did to one name.
type Loss struct {
	// Path ends in a slash for a directory.
	Path string
	// Before and After are the sizes in bytes, or -1 if the name did not exist.
	Before, After int64
	// Synced is the size at the last sync.
	Synced int64
	// Replaced is set if the name leads to another file than before, as when a rename over it is undone.
	Replaced bool
	// Of the bytes that remain, Altered have another value. The first and the last of them are at these offsets.
	Altered, First, Last int64
}

// String describes the loss: "/data/log lost its last 40 of 140 bytes".
func (l Loss) String() string {
	name := l.Path
	if strings.ContainsFunc(name, func(r rune) bool { return !strconv.IsPrint(r) }) {
		name = strconv.Quote(name)
	}
	size := fmt.Sprintf(" (%s)", amount(max(l.Before, l.After)))
	if strings.HasSuffix(l.Path, "/") {
		size = ""
	}
	var parts []string
	switch {
	case l.After < 0:
		return name + " vanished" + size
	case l.Before < 0:
		return name + " reappeared" + size
	case l.Replaced:
		return fmt.Sprintf("%s reverted to an earlier file (%s instead of %d)", name, amount(l.After), l.Before)
	case l.After > l.Before:
		parts = append(parts, fmt.Sprintf("grew back from %d to %s", l.Before, amount(l.After)))
	case l.After == l.Before:
	case l.After == 0:
		parts = append(parts, "lost its whole content"+size)
	case l.After > l.Synced:
		parts = append(parts, fmt.Sprintf("was torn at offset %d (%d of %d unsynced bytes lost)",
			l.After, l.Before-l.After, l.Before-l.Synced))
	default:
		parts = append(parts, fmt.Sprintf("lost its last %d of %d bytes", l.Before-l.After, l.Before))
	}
	if l.Altered > 0 {
		parts = append(parts,
			fmt.Sprintf("had %s reverted or garbled at offsets %d to %d", amount(l.Altered), l.First, l.Last))
	}
	return name + " " + strings.Join(parts, " and ")
}

func amount(n int64) string {
	if n == 1 {
		return "1 byte"
	}
	return fmt.Sprintf("%d bytes", n)
}

// Losses compares the disk after a crash with a Clone from just before it. It returns the differences in names and
// contents, sorted by path.
func (d *Disk) Losses(before *Disk) (losses []Loss) {
	had, has := map[string]*node{}, map[string]*node{}
	before.addPaths(had, "/", Root)
	d.addPaths(has, "/", Root)
	for path, old := range had {
		l := Loss{Path: path, Before: old.size, After: -1, Synced: old.syncedSize}
		if now := has[path]; now != nil {
			l.After, l.Replaced = now.size, now.number != old.number && !now.directory
			l.compare(&old.file, &now.file)
		}
		if l.After != l.Before || l.Replaced || l.Altered > 0 {
			losses = append(losses, l)
		}
	}
	for path, now := range has {
		if had[path] == nil {
			losses = append(losses, Loss{Path: path, Before: -1, After: now.size})
		}
	}
	slices.SortFunc(losses, func(a, b Loss) int { return strings.Compare(a.Path, b.Path) })
	return losses
}

// addPaths adds everything below a directory, whose path is prefix.
func (d *Disk) addPaths(to map[string]*node, prefix string, directory Inode) {
	for name, e := range d.nodes[directory].entries {
		path, n := prefix+name, d.nodes[e.inode]
		if n.directory {
			path += "/"
			d.addPaths(to, path, e.inode)
		}
		to[path] = n
	}
}

// compare finds the altered bytes. A clone shares its unchanged blocks, so it reads only the others.
func (l *Loss) compare(old, now *file) {
	size := min(old.size, now.size)
	for i := range blocksFor(size) {
		if old.blocks[i] == now.blocks[i] {
			continue
		}
		was, is, base := old.blocks[i].content(), now.blocks[i].content(), int64(i)*blockBytes
		for at := range min(blockBytes, size-base) {
			if was[at] == is[at] {
				continue
			}
			if l.Altered++; l.Altered == 1 {
				l.First = base + at
			}
			l.Last = base + at
		}
	}
}
