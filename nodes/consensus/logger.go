package consensus

import (
	"context"
	"fmt"
	"log/slog"

	"github.com/hashicorp/go-hclog"
)

// raftLogger adapts a slog.Logger for hashicorp/raft and lowers the levels. Raft logs every attempt to reach a dead
// peer as an error and every election as a warning. Node.watch logs the events that matter.
type raftLogger struct {
	hclog.Logger // a null logger, for the methods that Raft does not call
	slog         *slog.Logger
}

func newRaftLogger(logger *slog.Logger) *raftLogger {
	return &raftLogger{hclog.NewNullLogger(), logger.With("part", "raft")}
}

func slogLevel(level hclog.Level) slog.Level {
	switch level {
	case hclog.Error:
		return slog.LevelWarn
	case hclog.Warn, hclog.Info:
		return slog.LevelDebug
	}
	return slog.LevelDebug - 4
}

// Log writes a line. The arguments are key-value pairs.
func (l *raftLogger) Log(level hclog.Level, message string, arguments ...any) {
	if !l.slog.Enabled(context.Background(), slogLevel(level)) {
		return
	}
	for i, argument := range arguments {
		switch value := argument.(type) {
		case hclog.Format:
			arguments[i] = fmt.Sprintf(fmt.Sprint(value[0]), value[1:]...)
		case error:
			arguments[i] = value.Error()
		}
	}
	l.slog.Log(context.Background(), slogLevel(level), message, arguments...)
}

func (l *raftLogger) Trace(message string, args ...any) { l.Log(hclog.Trace, message, args...) }
func (l *raftLogger) Debug(message string, args ...any) { l.Log(hclog.Debug, message, args...) }
func (l *raftLogger) Info(message string, args ...any)  { l.Log(hclog.Info, message, args...) }
func (l *raftLogger) Warn(message string, args ...any)  { l.Log(hclog.Warn, message, args...) }
func (l *raftLogger) Error(message string, args ...any) { l.Log(hclog.Error, message, args...) }

// With adds key-value pairs to every line.
func (l *raftLogger) With(args ...any) hclog.Logger {
	return &raftLogger{l.Logger, l.slog.With(args...)}
}
