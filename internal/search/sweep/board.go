package sweep

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

const (
	boardStream  = "MUSTER_BOARDS"
	boardSubject = "muster.board."
	// boardAge is the retention of notes. boardTimeout is how long to retry an unavailable queue.
	boardAge     = 7 * 24 * time.Hour
	boardTimeout = time.Minute
)

// Board lets the workers of one task and build share notes. It is not safe for concurrent use.
type Board struct {
	queue   *Queue
	notes   jetstream.Stream
	subject string
	// next is the first unread sequence number.
	next uint64
}

// Board opens the board of a task. It needs no sweep.
func (q *Queue) Board(ctx context.Context, b Build, task Task) (*Board, error) {
	board := &Board{queue: q, subject: boardSubject + b.Hash + "." + task.Key() + ".", next: 1}
	return board, q.retry(ctx, boardTimeout, func(ctx context.Context) (err error) {
		board.notes, err = q.stream.CreateOrUpdateStream(ctx, jetstream.StreamConfig{
			Name: boardStream, Subjects: []string{boardSubject + ">"}, Description: "notes that workers share",
			MaxMsgsPerSubject: 1, MaxAge: boardAge, Compression: jetstream.S2Compression, AllowDirect: true,
		})
		return err
	})
}

// Exchange posts notes and returns all notes posted since the last call, including these. The first call returns the
// whole board. A repeated note replaces the earlier copy and is read again.
func (b *Board) Exchange(ctx context.Context, notes [][]byte) (read [][]byte, err error) {
	err = b.queue.retry(ctx, boardTimeout, func(ctx context.Context) error {
		for ; len(notes) > 0; notes = notes[1:] {
			if _, err := b.queue.stream.Publish(ctx, b.subject+Task(notes[0]).Key(), notes[0]); err != nil {
				return err
			}
		}
		for {
			note, err := b.notes.GetMsg(ctx, b.next, jetstream.WithGetMsgSubject(b.subject+"*"))
			if errors.Is(err, jetstream.ErrMsgNotFound) {
				return nil
			}
			if err != nil {
				return err
			}
			read, b.next = append(read, note.Data), note.Sequence+1
		}
	})
	return read, err
}
