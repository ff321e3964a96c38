package model

import "iter"

// LastPolls holds each client's last answer to an Observe of each service, which is what Record.Unchanged refers to.
type LastPolls map[poll]*Record

type poll struct {
	client    string
	service   Service
	ephemeral bool
}

// Next takes a client's next operation, which must not change afterwards. It returns the earlier answers that the
// operation names as unchanged.
func (last LastPolls) Next(o *Operation) (repeated []*Record) {
	asked := &o.Invoked
	if asked.Call != Observe || o.Completed.Phase != OK {
		return nil
	}
	last[poll{asked.Client, asked.Service, asked.Ephemeral}] = &o.Completed
	for _, service := range o.Completed.Unchanged {
		if answer := last[poll{asked.Client, service, asked.Ephemeral}]; answer != nil {
			repeated = append(repeated, answer)
		}
	}
	return repeated
}

// WithRepeats yields operations as if each unchanged list had been polled. Such a poll follows the one that names it,
// and has the same number and times.
func WithRepeats(operations []Operation) iter.Seq[Operation] {
	return func(yield func(Operation) bool) {
		last := LastPolls{}
		for i, o := range operations {
			o.Completed.Unchanged = nil
			if !yield(o) {
				return
			}
			for _, answer := range last.Next(&operations[i]) {
				o.Invoked.Service, o.Completed.Service = answer.Service, answer.Service
				o.Completed.Instances = answer.Instances
				if !yield(o) {
					return
				}
			}
		}
	}
}
