package etcdclient

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/backoff"

	"muster/model"
	"muster/registries"
	"muster/registries/registrytest"
)

func TestEveryChangedOptionIsDeclared(t *testing.T) {
	declaredAs := map[string]string{
		"Endpoints": "Endpoints", "MaxUnaryRetries": "MaxUnaryRetries", "DialTimeout": "load.timeout",
		"DialKeepAliveTime": "load.etcd.keepalives", "DialKeepAliveTimeout": "load.etcd.keepalives",
		"DialOptions": "Backoff",
	}
	for _, keepalives := range []*bool{nil, new(true), new(false)} {
		load := model.Load{Timeout: 7 * time.Second, Etcd: model.EtcdClient{Keepalives: keepalives}}
		options := registries.Options{Nodes: []string{"a:1", "b:1"}, Timeout: load.Timeout, Etcd: load.Etcd}
		config := (&client{options: options, login: &login{}}).config(0)
		config.Logger = nil // it decides nothing
		declared := registrytest.Declared(Registry{}, load)
		for _, field := range registrytest.ChangedFields(clientv3.Config{}, config) {
			option := declared[declaredAs[field]]
			assert.NotEqual(t, option.Default, option.Value, "%s is changed, but not declared", field)
		}
		assert.Len(t, config.DialOptions, 2, "only Backoff and WaitForReady are declared")
		assert.Equal(t, fmt.Sprint(config.MaxUnaryRetries), declared["MaxUnaryRetries"].Value)
		assert.Equal(t, fmt.Sprint(config.DialTimeout), declared["load.timeout"].Value)
		assert.Equal(t, fmt.Sprint(config.DialKeepAliveTime > 0), declared["load.etcd.keepalives"].Value)
		delays := func(c backoff.Config) string { return fmt.Sprint(c.BaseDelay, " to ", c.MaxDelay) }
		assert.Equal(t, delays(redial), declared["Backoff"].Value)
		assert.Equal(t, delays(backoff.DefaultConfig), declared["Backoff"].Default)
	}
}

func TestTheLibraryReadsLinearizably(t *testing.T) {
	assert.False(t, clientv3.OpGet("key").IsSerializable())
	assert.Equal(t, model.ReadLinearizable, Registry{}.Facts().Library.Read)
}
