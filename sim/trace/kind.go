package trace

import "fmt"

// Kind is the type of a record.
type Kind uint8

// The kinds of records. Their numbers are part of the hash: add new ones at the end.
const (
	Boot             Kind = iota // a program starts; Number is the machine's boot number, Text the arguments
	Exit                         // a program ended; Number is its exit code, Text what stopped it, if anything did
	Crash                        // a machine lost its power
	Kill                         // a program was killed
	Pause                        // a machine was stopped
	Resume                       // a paused machine continues
	Clock                        // a machine's clock was changed; Text says how, Number is the new skew in ns
	Cut                          // packets from Machine to Peer vanish from now on
	Uncut                        // a cut ended
	Link                         // the link from Machine to Peer changed; Text describes it
	Console                      // a program printed a line; Number is the stream (1 or 2), Text the line
	Connect                      // a program begins to connect
	Established                  // its connection is open
	Refused                      // its connection was refused
	Accept                       // a program accepted a connection
	Reset                        // a socket received a RST
	TimedOut                     // a machine gave up a connection, or an attempt at one
	Finished                     // a socket received a FIN
	Wake                         // a program was woken; Number counts its wake-ups
	Send                         // a program sent Size bytes; Number is the file descriptor
	Write                        // a program wrote Size bytes to a file; Number is the file's inode
	Sync                         // a program synced a file or directory; Number is its inode
	Disk                         // a program changed a directory; Text says how
	Delivered                    // a packet reached a socket
	DroppedByCut                 // a packet vanished in a cut
	DroppedByChance              // a packet was lost
	Rejected                     // a packet was rejected on its way
	Unheard                      // a packet came to a machine that is down
	Discarded                    // an arriving packet was dropped: no socket accepted it, or there was no room
	Retransmit                   // a packet is sent again
	Terminate                    // a program was sent SIGTERM
	Clog                         // packets from Machine to Peer wait from now on
	Unclog                       // a clog ended
	ResetConnections             // connections between Machine and Peer were reset; Number counts sockets
	DefaultLink                  // the default link changed; Text describes it
	Clogged                      // a packet waits in a clog
	Signal                       // a program was sent another signal; Text is its name
	DiskFaults                   // a disk's faults changed; Text describes them
	DiskCapacity                 // a disk's capacity changed to Size; 0 is no limit
	DiskRot                      // a bit on a disk flipped; Text says which
	Address                      // a machine's address changed to Text
	Name                         // a DNS name changed; Text has it and its addresses
	Resolver                     // a machine's resolver mode changed to Text
	Slowdown                     // a machine's slowdown changed to Text
	Preempt                      // a machine's goroutines are delayed as Text says; no longer, if it is empty
	Delay                        // goroutine Number was delayed for Size ns; Text says before what, and where
	Assert                       // a program made an assertion; Text describes it, Number is 1 if it failed
	CallFault                    // a fault hit a system call; Text has the action and the site
	DiskLoss                     // what the preceding Crash did to one file, in Text; see Recorder.Add
	kinds
)

var names = [kinds]string{
	"boot", "exit", "crash", "kill", "pause", "resume", "clock", "cut", "uncut", "link", "console", "connect",
	"established", "refused", "accept", "reset", "timed-out", "finished", "wake", "send", "write", "sync", "disk",
	"delivered", "dropped-by-cut", "dropped-by-chance", "rejected", "unheard", "discarded", "retransmit", "terminate",
	"clog", "unclog", "reset-connections", "default-link", "clogged", "signal", "disk-faults", "disk-capacity",
	"disk-rot", "address", "name", "resolver", "slowdown", "preempt", "delay", "assert",
	"call-fault", "disk-loss",
}

// String returns the kind's name in trace files.
func (k Kind) String() string {
	if k < kinds {
		return names[k]
	}
	return fmt.Sprintf("kind-%d", uint8(k))
}

// MarshalText writes the kind's name.
func (k Kind) MarshalText() ([]byte, error) { return []byte(k.String()), nil }

// UnmarshalText reads a kind's name.
func (k *Kind) UnmarshalText(text []byte) error {
	for i, name := range names {
		if name == string(text) {
			*k = Kind(i)
			return nil
		}
	}
	return fmt.Errorf("trace record of unknown kind %q", text)
}

// Level selects the records that are written. The hash covers all records at every level.
type Level int8

// The levels, each including the levels before it. The zero value is Normal.
const (
	// None writes only the hash and the record count.
	None Level = iota - 2
	// Faults adds boots, exits and faults.
	Faults
	// Normal adds connections, programs' output and delays of goroutines.
	Normal
	// Full adds packets, wake-ups and disk changes.
	Full
)

var levelNames = [...]string{"none", "faults", "normal", "full"}

// Levels returns all levels, each including the levels before it.
func Levels() []Level { return []Level{None, Faults, Normal, Full} }

// LevelNames lists the levels' names, for usage texts and errors.
func LevelNames() string { return "none, faults, normal or full" }

// String returns the level's name in trace files and flags.
func (l Level) String() string {
	if l < None || l > Full {
		return fmt.Sprintf("level-%d", int8(l))
	}
	return levelNames[l-None]
}

// ParseLevel reads a level's name.
func ParseLevel(name string) (Level, error) {
	for i, known := range levelNames {
		if name == known {
			return None + Level(i), nil
		}
	}
	return Normal, fmt.Errorf("trace level %q: must be %s", name, LevelNames())
}

// Level returns the lowest level at which records of this kind are written out.
func (k Kind) Level() Level {
	switch {
	case Wake <= k && k <= Retransmit || k == Clogged:
		return Full
	case Console <= k && k <= Finished || k == Delay || k == Assert:
		return Normal
	}
	return Faults
}
