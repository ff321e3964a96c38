package storage

import "github.com/hashicorp/raft"

// resetKey is the name of the stable value that holds the last reset.
const resetKey = "MembersReset"

// reset replaces every configuration that a folder held when its members were reset. Index and Term identify the
// folder's last entry at that time. The zero value replaces nothing.
type reset struct {
	Index, Term uint64
	Members     raft.Configuration
}

// covers reports whether the folder had an entry or a snapshot before the reset.
func (r *reset) covers(index, term uint64) bool { return index <= r.Index && term <= r.Term }

// ResetMembers replaces every configuration in the log and the snapshots, in one durable write. Raft must not run.
//
// All entries keep their index and term, so the next leader decides which are committed. raft.RecoverCluster would put
// them all into a snapshot, and members with logs of unequal length would then disagree on what is committed.
func (s *Store) ResetMembers(members raft.Configuration) error {
	newest, _, err := newestUsable(s.Snapshots)
	if err != nil {
		return err
	}
	last := raft.Log{Index: newest.Index, Term: newest.Term}
	if s.Log.last > newest.Index {
		if err := s.Log.GetLog(s.Log.last, &last); err != nil {
			return err
		}
	}
	made := reset{last.Index, last.Term, members.Clone()}
	if err := s.Stable.setJSON(resetKey, made); err != nil {
		return err
	}
	s.Log.reset = made
	return nil
}
