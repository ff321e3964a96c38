// Command raft runs the clients of the HTTP stores that package findings builds on hashicorp/raft and serf.
package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"muster/cmd/workload/standalone"
	"muster/model"
	"muster/model/kv"
	"muster/registries/store"
)

func main() { standalone.Main(connect) }

// client tries the servers in turn, like a load balancer, until one accepts the request.
type client struct {
	http http.Client
	urls []string
	at   int
}

// reply is a server's answer, with its name if it gives one.
type reply struct {
	kv.Data
	Node string
}

func connect(_ string, urls []string, _ model.Load) (store.Client, error) {
	return &client{http: http.Client{Transport: &http.Transport{}}, urls: urls}, nil
}

// Prepare finds the leader.
func (c *client) Prepare(ctx context.Context, _ string) error {
	_, _, err := c.Do(ctx, model.Range, kv.Data{})
	return err
}

func (c *client) Do(ctx context.Context, call model.Call, asked kv.Data) (_ kv.Data, node string, err error) {
	var answer reply
	for range c.urls {
		var status int
		c.at = (c.at + 1) % len(c.urls)
		answer, status, err = c.post(ctx, call, asked)
		if status != http.StatusMisdirectedRequest {
			break
		}
	}
	return answer.Data, answer.Node, err
}

// Inspect reads without asking the leader.
func (c *client) Inspect(ctx context.Context, _ string) (kv.Data, error) {
	answer, _, err := c.post(ctx, model.Inspect, kv.Data{})
	return answer.Data, err
}

// Operate names the member by its host, which is its ID.
func (c *client) Operate(ctx context.Context, call model.Call, _ string, member store.Member) error {
	address, err := url.Parse(member.URL)
	if err == nil {
		_, _, err = c.post(ctx, call, kv.Data{Key: address.Hostname()})
	}
	return err
}

func (c *client) post(ctx context.Context, call model.Call, asked kv.Data) (answer reply, status int, err error) {
	body, err := json.Marshal(asked)
	if err != nil {
		return answer, 0, err
	}
	request, err := http.NewRequestWithContext(ctx, "POST", c.urls[c.at]+"/"+string(call), bytes.NewReader(body))
	if err != nil {
		return answer, 0, err
	}
	response, err := c.http.Do(request)
	if err != nil {
		return answer, 0, err
	}
	defer response.Body.Close()
	switch body, err = io.ReadAll(response.Body); {
	case err != nil:
	case response.StatusCode == http.StatusOK:
		err = json.Unmarshal(body, &answer)
	case response.StatusCode == http.StatusConflict:
		err = store.ErrMismatch
	case response.StatusCode < http.StatusInternalServerError:
		err = fmt.Errorf("%w: %s", store.ErrRefused, bytes.TrimSpace(body))
	default:
		err = fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(body))
	}
	return answer, response.StatusCode, err
}
