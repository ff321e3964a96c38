// Package zookeeperclient registers instances as Curator's service discovery does: an ephemeral znode SERVICE/ADDRESS.
package zookeeperclient

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/go-zookeeper/zk"

	"muster/model"
	"muster/registries"
	"muster/registries/zookeeper"
)

// base is the parent znode of all services.
const base = "/services"

// flagPersistent creates a persistent znode; it is the counterpart of zk.FlagEphemeral.
const flagPersistent = 0

// Registry is ZooKeeper with its clients.
type Registry struct{ zookeeper.Registry }

// client is one process that registers with ZooKeeper and discovers other instances.
type client struct {
	options registries.Options

	mutex     sync.Mutex
	suspended bool
	// own is the client's session, or nil before the first call. It moves to the node that a call names. A server
	// refuses it until it has caught up with all that the session has seen.
	own *session
}

// Connect creates a client.
func (Registry) Connect(options registries.Options) (registries.Client, error) {
	return &client{options: options}, nil
}

// session returns the client's session, after directing it to a node.
func (c *client) session(node int) (*session, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.suspended {
		return nil, fmt.Errorf("%w: %w", registries.ErrNotDone, errSuspended)
	}
	if c.own == nil {
		made, err := newSession(c.options, node)
		if err != nil {
			return nil, fmt.Errorf("%w: %w", registries.ErrNotDone, err)
		}
		c.own = made
	}
	c.own.move(node)
	return c.own, nil
}

// do runs a call in the client's session at a node, as session.do does.
func (c *client) do(ctx context.Context, node int, call func(*session) error) error {
	s, err := c.session(node)
	if err != nil {
		return err
	}
	return s.do(ctx, func() error { return call(s) })
}

// payload is the content of an instance's znode, in Curator's format. Fields that Curator lacks are in Payload.
type payload struct {
	Name    string `json:"name"`
	ID      string `json:"id"`
	Address string `json:"address"`
	Port    int    `json:"port"`
	Payload about  `json:"payload"`
	Type    string `json:"serviceType"`
}

type about struct {
	Cluster  string            `json:"cluster"`
	Weight   float64           `json:"weight"`
	Metadata map[string]string `json:"metadata,omitempty"`
}

// Curator's service types for ephemeral and persistent instances.
const (
	dynamic = "DYNAMIC"
	static  = "STATIC"
)

func folderOf(service model.Service) string { return path.Join(base, service.String()) }

func pathOf(service model.Service, instance model.Instance) string {
	return path.Join(folderOf(service), instance.Address())
}

func (c *client) Register(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	kind, flags := static, int32(flagPersistent)
	if instance.Ephemeral {
		kind, flags = dynamic, zk.FlagEphemeral
	}
	data, err := json.Marshal(payload{
		Name: service.Name, ID: instance.Address(), Address: instance.IP, Port: instance.Port, Type: kind,
		Payload: about{instance.Cluster, instance.Weight, instance.Metadata},
	})
	if err != nil {
		return fmt.Errorf("%w: %w", registries.ErrNotDone, err)
	}
	return c.do(ctx, node, func(s *session) error { return s.put(pathOf(service, instance), data, flags) })
}

// put creates or updates a znode. It replaces one of an earlier session, which would vanish with that session. Only
// its last request changes the znode, so the error of that request tells whether anything was done.
func (s *session) put(at string, data []byte, flags int32) error {
	for {
		_, err := s.Create(at, data, flags, zk.WorldACL(zk.PermAll))
		switch {
		case errors.Is(err, zk.ErrNoNode):
			if err := s.makeFolder(path.Dir(at)); err != nil {
				return err
			}
			continue
		case !errors.Is(err, zk.ErrNodeExists):
			return err
		}
		_, there, err := s.Exists(at)
		if err != nil {
			return err
		}
		if flags == flagPersistent || there.EphemeralOwner == s.SessionID() {
			if _, err = s.Set(at, data, -1); !errors.Is(err, zk.ErrNoNode) {
				return err
			}
			continue
		}
		_, err = s.Multi(&zk.DeleteRequest{Path: at, Version: there.Version},
			&zk.CreateRequest{Path: at, Data: data, Acl: zk.WorldACL(zk.PermAll), Flags: flags})
		if !errors.Is(err, zk.ErrNoNode) && !errors.Is(err, zk.ErrBadVersion) {
			return err
		}
	}
}

// makeFolder creates a znode and its ancestors.
func (s *session) makeFolder(folder string) error {
	at := ""
	for name := range strings.SplitSeq(strings.TrimPrefix(folder, "/"), "/") {
		at += "/" + name
		_, err := s.Create(at, nil, flagPersistent, zk.WorldACL(zk.PermAll))
		if err != nil && !errors.Is(err, zk.ErrNodeExists) {
			return err
		}
	}
	return nil
}

// Renew checks that the znode still belongs to the client's session, which the library keeps alive.
func (c *client) Renew(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	return c.do(ctx, node, func(s *session) error {
		there, stat, err := s.Exists(pathOf(service, instance))
		if err == nil && (!there || stat.EphemeralOwner != s.SessionID()) {
			return registries.ErrNotRegistered
		}
		return err
	})
}

func (c *client) Deregister(ctx context.Context, node int, service model.Service, instance model.Instance) error {
	return c.do(ctx, node, func(s *session) error {
		if err := s.Delete(pathOf(service, instance), -1); !errors.Is(err, zk.ErrNoNode) {
			return err
		}
		return nil
	})
}

// RemoveNamespace removes a namespace's znodes. The parents of instances never expire.
func (c *client) RemoveNamespace(ctx context.Context, node int, namespace string) error {
	return c.do(ctx, node, func(s *session) error { return s.removeTree(path.Join(base, namespace)) })
}

// removeTree deletes a znode and all below it.
func (s *session) removeTree(at string) error {
	names, _, err := s.Children(at)
	for _, name := range names {
		if err == nil {
			err = s.removeTree(path.Join(at, name))
		}
	}
	if err == nil {
		err = s.Delete(at, -1)
	}
	if errors.Is(err, zk.ErrNoNode) {
		return nil
	}
	return err
}

// List reads the node's local state. Even sync would not make it linearizable, since the leader may be deposed.
func (c *client) List(ctx context.Context, node int, service model.Service,
	_ model.ReadMode) ([]model.Instance, error) {
	var instances []model.Instance
	err := c.do(ctx, node, func(s *session) (err error) {
		instances, err = s.list(folderOf(service), false)
		return err
	})
	if err != nil {
		return nil, err // the abandoned call may still write to instances
	}
	return instances, nil
}

// list reads a service, and sets watches if asked to.
func (s *session) list(folder string, watched bool) ([]model.Instance, error) {
	children := s.Children
	get := s.Get
	if watched {
		children = func(at string) ([]string, *zk.Stat, error) {
			found, stat, _, err := s.ChildrenW(at)
			return found, stat, err
		}
		get = func(at string) ([]byte, *zk.Stat, error) { data, stat, _, err := s.GetW(at); return data, stat, err }
	}
	names, _, err := children(folder)
	if errors.Is(err, zk.ErrNoNode) && !watched {
		return []model.Instance{}, nil
	}
	if err != nil {
		return nil, err
	}
	return instancesIn(folder, names, get)
}

// instancesIn returns an instance for each of the named znodes in a folder, even if several have the same address. get
// reads a znode.
func instancesIn(folder string, names []string, get func(string) ([]byte, *zk.Stat, error)) ([]model.Instance, error) {
	instances := []model.Instance{}
	slices.Sort(names)
	// The reads are pipelined. With a round trip for each, a long list would time out on a slow link or a busy host.
	type znode struct {
		data []byte
		stat *zk.Stat
		err  error
	}
	znodes := make([]znode, len(names))
	var reading sync.WaitGroup
	for i, name := range names {
		reading.Go(func() { znodes[i].data, znodes[i].stat, znodes[i].err = get(path.Join(folder, name)) })
	}
	reading.Wait()
	for i, name := range names {
		data, stat, err := znodes[i].data, znodes[i].stat, znodes[i].err
		if errors.Is(err, zk.ErrNoNode) {
			continue // deleted meanwhile
		}
		if err != nil {
			return nil, err
		}
		var said payload
		if err := json.Unmarshal(data, &said); err != nil {
			return nil, fmt.Errorf("%s/%s must hold the JSON of a service instance: %w", folder, name, err)
		}
		instances = append(instances, model.Instance{
			IP: said.Address, Port: said.Port, Cluster: said.Payload.Cluster, Weight: said.Payload.Weight,
			Metadata:  said.Payload.Metadata,
			Ephemeral: stat.EphemeralOwner != 0, Healthy: true, Enabled: true,
		})
	}
	return instances, nil
}

// Watch uses a separate session, and ends when the connection to its node is lost.
func (c *client) Watch(ctx context.Context, node int, service model.Service, learned func([]model.Instance)) error {
	s, err := newSession(c.options, node)
	if err != nil {
		return err
	}
	defer s.end()
	for {
		var instances []model.Instance
		asked, answered := context.WithTimeout(ctx, c.options.Timeout)
		err := s.do(asked, func() (err error) {
			if err = s.makeFolder(folderOf(service)); err == nil {
				instances, err = s.list(folderOf(service), true)
			}
			return err
		})
		answered()
		if err != nil {
			return err
		}
		learned(instances)
		select {
		case <-s.changed:
		case <-s.lost:
			return errors.New("lost the connection to the node")
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

func (c *client) Suspend() { c.suspend(true) }
func (c *client) Resume()  { c.suspend(false) }

func (c *client) suspend(suspended bool) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.suspended = suspended
	if c.own != nil {
		c.own.suspend(suspended)
	}
}

func (c *client) Close() {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.own != nil {
		c.own.end()
	}
	c.suspended, c.own = true, nil
}
