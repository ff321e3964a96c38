// Package disk simulates one machine's file system, including what survives a power loss.
//
// A Disk is plain data, used from one goroutine. Clone copies it with copy-on-write contents. Files and directories are
// identified by Inode. Open and Close count references, so a removed file lives while it is open. Offsets, access modes
// and append mode belong to the caller's file descriptors. Times are nanoseconds on the caller's clock.
//
// # What survives
//
// A killed process (Kill) loses nothing that it wrote. A loss of power (Crash) leaves what had been synced, and only
// that:
//
//   - A file holds what it held when its last completed sync began. One never synced is empty, if its name survives.
//   - A directory lists what it listed when its last completed sync began. A file created, renamed or removed since is
//     as it was before; a rename is undone or kept whole, never half.
//   - In mode [Ext4], any Sync also makes all earlier creations, renames and removals durable, as a commit of ext4's
//     journal does. In mode [Strict] a name needs a sync of the directory that lists it, as fsync(2) says. In mode
//     [Common] a sync of a new file will also do, but not for a later rename.
//   - The sync of a range, as after a write with O_SYNC, makes its own pages and the file's size durable, and no other
//     pages.
//   - Sync of one file writes no other file's content.
//   - Data that a failed Sync did not write is lost at the next crash. As on Linux, its pages stay readable but are
//     marked clean, so the next Sync succeeds. After the crash the file has its new size, with old content or zeros in
//     those pages. Only writing the data again saves it (Rebello and others, "Can Applications Recover from fsync
//     Failures?", USENIX ATC 2020).
//   - In mode Ext4, a file that is renamed over another is written out by the rename (ext4's auto_da_alloc), so the
//     name has the old content or the new. In other modes it may be empty, as on XFS: sync before you rename.
//   - A file is created with its permissions. A change of them (Chmod) becomes durable with the file's next sync, or
//     with its next name. Space that Allocate reserves becomes durable with the next sync.
//   - Nothing survives in /dev/shm.
//
// [Tail] lets part of the unsynced data survive a crash, which produces torn and reordered writes. An append may
// tear at any byte, also after a truncation that is not durable yet. A write in place tears between sectors.
//
// [Faults] adds EIO, slow syncs and syncs that do nothing. SetCapacity fills the disk, and Rot flips bits.
//
// [Disk.Watch] collects a file's changes, whoever makes them, in the order in which inotify(7) reports them.
//
// All hard links of a file become durable together, whichever name or directory is synced.
//
// Unlike on a real disk, reading a file does not change its access time.
package disk
