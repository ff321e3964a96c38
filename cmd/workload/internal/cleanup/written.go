package cleanup

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"muster/model"
	"muster/nodes/client"
)

// ReadWrites reads the invocations of the writes that may have taken effect in a run, as lines of JSON.
func ReadWrites(from io.Reader) (writes []model.Record, _ error) {
	for decoder := json.NewDecoder(from); decoder.More(); {
		var write model.Record
		if err := decoder.Decode(&write); err != nil {
			return nil, err
		}
		if write.Instance == nil && write.Call != model.CreateNamespace {
			return nil, fmt.Errorf("write %d must have an instance or create a namespace", len(writes)+1)
		}
		writes = append(writes, write)
	}
	return writes, nil
}

// confineWrites sets the instances apart that are in neither namespace. alsoIn may be empty.
func confineWrites(writes []model.Record, namespace, alsoIn string) (inside, outside []model.Record) {
	for _, write := range writes {
		if in := write.Service.Namespace; write.Instance == nil || in == namespace || in == alsoIn && in != "" {
			inside = append(inside, write)
		} else {
			outside = append(outside, write)
		}
	}
	return inside, outside
}

// expires reports whether the effect of a write is temporary.
func expires(write model.Record) bool { return write.Instance != nil && write.Instance.Ephemeral }

func lasts(write model.Record) bool { return !expires(write) }

// undoAll reverts writes without looking for them first: Nacos's lists omit disabled instances, and some omit other
// clusters. It tries the nodes in turn, and returns the writes that none has reverted, with the last error.
func (c *cleaner) undoAll(ctx context.Context, writes []model.Record) (left []model.Record, err error) {
	left = slices.Clone(writes)
	for node := range c.Cluster.Nodes {
		answers := true
		left = slices.DeleteFunc(left, func(write model.Record) bool {
			if !answers { // each further request would wait for its timeout
				return false
			}
			answer := c.undo(ctx, node, write)
			if answer.Err != nil {
				err, answers = answer.Err, answer.Status != 0
			}
			return answer.Err == nil
		})
	}
	return left, err
}

func (c *cleaner) undo(ctx context.Context, node int, write model.Record) client.Answer {
	switch {
	case write.Call == model.CreateNamespace:
		return c.removeNamespace(ctx, node, write.Service.Namespace)
	case expires(write) && c.OnlyGRPC():
		return client.Answer{} // it ends with the connection that registered it
	}
	write.Call = model.Deregister
	_, answer := c.AtNode(ctx, node, write)
	return answer
}

// removeNamespace deletes a namespace, and succeeds if the node then does not list it.
func (c *cleaner) removeNamespace(ctx context.Context, node int, namespace string) client.Answer {
	answer := c.HTTP.DeleteNamespace(ctx, client.Only(node), namespace)
	if answer.Status == 0 {
		return answer
	}
	names, listed := c.HTTP.ListNamespaces(ctx, client.Only(node))
	if slices.Contains(names, namespace) {
		listed.Err = cmp.Or(answer.Err, errors.New("it is still listed"))
	}
	return listed
}

// maxNamed limits the writes that an error names.
const maxNamed = 10

// notUndone returns an error that names writes and the cause, or nil if there are none.
func notUndone(writes []model.Record, cause error) error {
	if len(writes) == 0 {
		return nil
	}
	return fmt.Errorf("could not remove %s: %w", describe(writes), cause)
}

// describe names what some writes have created.
func describe(writes []model.Record) string {
	var names []string
	for _, write := range writes[:min(len(writes), maxNamed)] {
		if write.Instance == nil {
			names = append(names, "the namespace "+write.Service.Namespace)
		} else {
			names = append(names, fmt.Sprintf("%s of %s", write.Instance.Address(), write.Service))
		}
	}
	if more := len(writes) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("and %d more", more))
	}
	return strings.Join(names, ", ")
}
