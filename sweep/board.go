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
	// boardAge is how long a note stays, and boardPatience how long a queue may be away.
	boardAge      = 7 * 24 * time.Hour
	boardPatience = time.Minute
)

// Board is where those who work at one task with one build leave notes for each other. Use it from one goroutine.
type Board struct {
	queue   *Queue
	notes   jetstream.Stream
	subject string
	// next is the number in the stream from which on nothing has been read.
	next uint64
}

// Board opens the board of a task. It needs no sweep.
func (q *Queue) Board(ctx context.Context, b Build, task Task) (*Board, error) {
	board := &Board{queue: q, subject: boardSubject + b.Hash + "." + task.Key() + ".", next: 1}
	return board, q.insist(ctx, boardPatience, func(ctx context.Context) (err error) {
		board.notes, err = q.stream.CreateOrUpdateStream(ctx, jetstream.StreamConfig{
			Name: boardStream, Subjects: []string{boardSubject + ">"}, Description: "notes that workers share",
			MaxMsgsPerSubject: 1, MaxAge: boardAge, Compression: jetstream.S2Compression, AllowDirect: true,
		})
		return err
	})
}

// Exchange posts notes, and returns all that were posted since the last call, these included. The first call returns
// the whole board. A note that is posted again takes the place of the first, and is read again.
func (b *Board) Exchange(ctx context.Context, notes [][]byte) (read [][]byte, err error) {
	err = b.queue.insist(ctx, boardPatience, func(ctx context.Context) error {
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
