package store

import (
	"time"

	"muster/model"
)

// Features says what a server's store offers, and how long it takes. A search draws its cases from them.
type Features struct {
	// Kinds are drawn with equal probability. Empty means model.Keys.
	Kinds []model.Store
	// Linearizable is set if reads and writes of keys are. Otherwise only the final state is judged.
	Linearizable bool
	// Inspects is set if its clients are Inspectors, and Watches if they are Watchers.
	Inspects, Watches bool
	// Each of these is set if its clients offer the calls: model.Grant and Renew, Compact, Transact or PublishBatch,
	// a Transact that reads an earlier revision, Defragment, and TransferLeader.
	Leases, Compacts, Transactions, PastReads, Defragments, Transfers bool
	// RemovesFrom is the size of the smallest cluster that takes model.RemoveMember, or 0 if none does.
	RemovesFrom int
	// LoginArguments, if not empty, are the server's arguments for clients that log in. EnablesLogins is set if an
	// operator then has to call model.RequireLogins.
	LoginArguments []string
	EnablesLogins  bool
	// Checksums is set if the server detects damage in its files, or in those below Guest.Checksummed.
	Checksums bool
	// WarmUp is how long a new cluster needs to serve, and Converge how long it may take to recover from faults.
	WarmUp, Converge time.Duration
	// ObserveInterval is the time between two reads of the whole store.
	ObserveInterval time.Duration
}
