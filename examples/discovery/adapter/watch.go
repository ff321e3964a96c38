package adapter

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/bilibili/discovery/naming"
	"github.com/go-kratos/kratos/pkg/ecode"

	"muster/model"
)

// pollLimit is a little longer than a node holds a poll.
const pollLimit = 33 * time.Second

// Watch follows a service with long polls, as package naming does.
func (c client) Watch(ctx context.Context, node int, s model.Service, learned func([]model.Instance)) error {
	query := url.Values{"zone": {"zone"}, "env": {"test"}, "appid": {s.String()}, "hostname": {rand.Text()}}
	list, err := c.List(ctx, node, s, model.ReadLocal)
	for latest := int64(0); err == nil; {
		learned(list)
		query.Set("latest_timestamp", strconv.FormatInt(latest, 10))
		var changed map[string]naming.InstancesInfo
		polling, cancel := context.WithCancelCause(ctx)
		if len(list) > 0 {
			go c.cancelIfEmpty(polling, cancel, node, s)
		}
		changed, err = poll(polling, "http://"+c.nodes[node]+"/discovery/polls?"+query.Encode())
		cancel(nil)
		if found, ok := changed[s.String()]; ok {
			latest = found.LastTs
			list, err = decode(found)
		} else if context.Cause(polling) == errEmpty {
			list = nil
			err = nil
		}
	}
	return err
}

var errEmpty = errors.New("the service is empty")

// cancelIfEmpty lists a service every few seconds, because no poll reports that the last instance has gone.
func (c client) cancelIfEmpty(ctx context.Context, cancel context.CancelCauseFunc, node int, s model.Service) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(3 * time.Second):
		}
		if list, err := c.List(ctx, node, s, model.ReadLocal); err == nil && len(list) == 0 {
			cancel(errEmpty)
		}
	}
}

// poll returns the services that have changed, or none after the node's time limit.
func poll(ctx context.Context, address string) (map[string]naming.InstancesInfo, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil, err
	}
	response, err := (&http.Client{Timeout: pollLimit}).Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var answer struct {
		Code ecode.Code
		Data map[string]naming.InstancesInfo
	}
	err = json.NewDecoder(response.Body).Decode(&answer)
	if err == nil && answer.Code != ecode.OK && answer.Code != ecode.NotModified {
		err = answer.Code
	}
	return answer.Data, err
}
