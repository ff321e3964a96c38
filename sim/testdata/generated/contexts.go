//go:build linux

package main

import (
	"context"
	"time"
)

// scope is a context with what must be true of it.
type scope struct {
	context.Context
	cancel   context.CancelFunc
	parent   *scope // nil if nothing else can end it
	expires  bool   // by its own deadline
	deadline moment
	canceled *moment
	ended    chan time.Time
	watched  time.Time
}

// contexts builds a tree of contexts, and cancels some. Each must end with the first cause that it or an ancestor has.
func contexts(p *part) {
	var all []*scope
	for range 3 + p.IntN(20) {
		switch {
		case len(all) == 0 || p.oneIn(6):
			all = append(all, newScope(p, nil))
		case p.oneIn(2):
			all = append(all, newScope(p, pick(p, all...)))
		case p.oneIn(2):
			p.pause()
		default:
			if s := pick(p, all...); s.canceled == nil {
				s.canceled = new(after(0, s.cancel))
			}
		}
	}
	for i, s := range all {
		due, errors := s.causes()
		p.record("context", i, "can end with", errors)
		if len(errors) == 0 {
			p.check(s.Err() == nil, "a context ended without a cause: %v", s.Err())
			continue
		}
		p.happened("the end of a context", <-s.ended, due.orLater(s.watched))
		p.check(errors[s.Err().Error()], "a context ended with %v", s.Err())
	}
}

func newScope(p *part, parent *scope) *scope {
	s, base := &scope{parent: parent, ended: make(chan time.Time, 1)}, context.Background()
	if parent != nil {
		base = parent.Context
	}
	if p.oneIn(8) {
		s.parent, base = nil, context.WithoutCancel(base)
	}
	switch d := max(p.short(), 0); p.IntN(4) {
	case 0:
		s.Context, s.cancel = context.WithCancel(base)
	case 1:
		s.Context, s.cancel = context.WithTimeout(base, min(p.long(), 9*distant))
	default:
		s.expires, s.deadline = true, after(d, func() { s.Context, s.cancel = context.WithTimeout(base, d) })
	}
	end := func() { s.ended <- time.Now() }
	if s.watched = time.Now(); p.oneIn(2) {
		context.AfterFunc(s.Context, end)
	} else {
		go func() {
			<-s.Done()
			end()
		}()
	}
	return s
}

// causes returns when the context ends, and the errors that it can have then.
func (s *scope) causes() (first moment, errors map[string]bool) {
	errors = map[string]bool{}
	add := func(m moment, err error) {
		if len(errors) == 0 || m.earliest.Before(first.earliest) {
			first.earliest = m.earliest
		}
		if len(errors) == 0 || m.latest.Before(first.latest) {
			first.latest = m.latest
		}
		errors[err.Error()] = true
	}
	for ; s != nil; s = s.parent {
		if s.expires {
			add(s.deadline, context.DeadlineExceeded)
		}
		if s.canceled != nil {
			add(*s.canceled, context.Canceled)
		}
	}
	return first, errors
}
