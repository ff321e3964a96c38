// Package cleanup removes what a run has left in a registry that outlives it. It records nothing.
//
// A clean-up succeeds only after a look that finds nothing of the run, at every node and over each of its protocols.
package cleanup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"muster/cmd/workload/internal/protocol"
	"muster/model"
	"muster/model/sleep"
	"muster/registries/access"
)

const (
	// cleanTimeout is the timeout of one clean-up request.
	cleanTimeout = 5 * time.Second
	// Cleaning takes several rounds. A deregistered instance stays listed for a while (sync and view delay), and its
	// service cannot be deleted until then.
	cleanPause = 2 * time.Second
	// minRounds deregister the instances, delete the services and confirm that, with one round to spare.
	minRounds = 4
	// retryLimit ends the rounds if requests fail, and listedLimit if the nodes accept them but still list something.
	// Eureka's lists are by default 30 s old. A user cannot interrupt the rounds.
	retryLimit  = 30 * time.Second
	listedLimit = 2 * time.Minute
)

// Job is one clean-up.
type Job struct {
	Cluster protocol.Cluster
	// Load and Seed name the run's services and protocols. Load may be empty if the cluster has Nacos's admin API.
	Load model.Load
	Seed uint64
	// Written holds the invocations of the writes that may have taken effect.
	Written []model.Record
	// AlsoIn, if not empty, is a second namespace in which writes may be reverted.
	AlsoIn string
	// IsSettled is set if no request of a client can still be on its way.
	IsSettled bool
}

// Run reverts the writes of a run, and removes all instances and services of the default group in its namespace. It
// refuses the default namespace, which never belongs to a run, and instances outside the run's namespaces. The error
// says what is left, and which nodes could not be asked.
func (j Job) Run(ctx context.Context, namespace string) error {
	if namespace == model.DefaultNamespace {
		return fmt.Errorf("--clean %s: refusing to empty the shared default namespace; name the namespace that the "+
			"run used", namespace)
	}
	j.Load.Namespace = namespace
	var outside []model.Record
	j.Written, outside = confineWrites(j.Written, namespace, j.AlsoIn)
	refused := notUndone(outside, fmt.Errorf("refusing to remove an instance outside the namespace %s", namespace))
	return also(refused, j.clean(ctx))
}

// clean works in rounds, until one finds nothing.
func (j Job) clean(ctx context.Context) error {
	cleaners, err := j.open()
	for _, c := range cleaners {
		defer c.Close()
		defer c.HTTP.HangUp()
	}
	if err != nil {
		return err
	}
	first, pending := cleaners[0], j.Written
	for round, began := 1, time.Now(); ; round++ {
		var cause, listed error
		pending, cause = first.undoAll(ctx, pending)
		failed := notUndone(pending, cause)
		for _, c := range cleaners {
			for node := range j.Cluster.Nodes {
				found, err := c.sweep(ctx, node)
				listed = also(listed, c.at(node, found))
				failed = also(failed, c.at(node, err))
			}
		}
		left, limit := also(listed, failed), listedLimit
		if failed != nil {
			limit = retryLimit
		}
		switch {
		case round == 1 && !j.IsSettled: // the clients' last requests may arrive after this round
			pending = slices.DeleteFunc(pending, lasts)
			pending = append(pending, slices.DeleteFunc(slices.Clone(j.Written), expires)...)
		case left == nil, errors.Is(failed, access.ErrDenied), round >= minRounds && time.Since(began) > limit:
			return left
		}
		if !sleep.For(ctx, cleanPause) {
			return also(left, ctx.Err())
		}
		if first.Driven != nil && failed != nil { // its session may have ended
			if err := first.Redrive(); err != nil {
				return also(left, err)
			}
		}
	}
}

// open returns a cleaner for each protocol that the clients may have written over. Each version of the HTTP API counts,
// because Nacos keeps a registration of version 2 at the node that took it, but forwards a removal of version 1.
func (j Job) open() (cleaners []*cleaner, err error) {
	add := func(version int) {
		opened, failed := j.Cluster.Open(protocol.Options{
			Name: "clean", Load: j.Load, Timeout: cleanTimeout, API: version,
		})
		if err = cmp.Or(err, failed); failed == nil {
			cleaners = append(cleaners, &cleaner{Client: opened, job: j, isReverted: map[int]bool{}})
		}
	}
	for version := 1; version <= max(j.Load.Variety.NewestAPI, 1); version++ {
		add(version)
	}
	if j.Load.UsesGRPC() && j.Cluster.Access.API != access.GRPCOnly {
		j.Cluster.Access.API = access.GRPCOnly
		add(1)
	}
	return cleaners, err
}

// also joins two errors, of which either may be nil, on one line.
func also(first, second error) error {
	if first == nil || second == nil {
		return cmp.Or(first, second)
	}
	return fmt.Errorf("%w; %w", first, second)
}
