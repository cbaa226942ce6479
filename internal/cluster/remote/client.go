package remote

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"lockchaos/internal/sys/concurrent"
	"lockchaos/internal/sys/secret"
)

// client sends the runner's requests to an agent that it holds.
type client struct {
	name, addr string // the name and the address of the agent
	token      secret.Token
	http       *http.Client
	session    string
	conn       net.Conn // the agent is held as long as this connection is open

	mu    sync.Mutex
	runID string // the run id that the agent reported last

	waited     atomic.Pointer[time.Duration] // see Cluster.Waited; nil before the first answer
	askingWait sync.Mutex
}

// dialTimeout limits the time to connect to an agent.
const dialTimeout = 5 * time.Second

// holdRetry is the interval between attempts to hold an agent that another runner holds. That
// runner may have disconnected, and the agent may still be ending its node.
const holdRetry = 100 * time.Millisecond

func newHTTP() *http.Client {
	return &http.Client{Transport: &http.Transport{
		DialContext:         (&net.Dialer{Timeout: dialTimeout, KeepAliveConfig: keepAlive}).DialContext,
		MaxIdleConnsPerHost: 4, DisableCompression: true,
	}}
}

// newRequest creates a request to an agent, with the token.
func newRequest(ctx context.Context, method, addr, path string, t secret.Token, body io.Reader) (*http.Request, error) {
	r, err := http.NewRequestWithContext(ctx, method, "http://"+addr+path, body)
	if err != nil {
		return nil, err
	}
	r.Header.Set(headerVersion, wireVersion)
	t.Set(r.Header)
	return r, nil
}

// AskHealth queries the state of an agent.
func AskHealth(ctx context.Context, addr string, t secret.Token) (Health, error) {
	var h Health
	err := ask(ctx, http.MethodGet, addr, pathHealth, t, &h)
	return h, err
}

// ask sends a request that is valid even if the runner does not hold the agent.
func ask(ctx context.Context, method, addr, path string, t secret.Token, into any) error {
	r, err := newRequest(ctx, method, addr, path, t, nil)
	if err != nil {
		return err
	}
	c := newHTTP()
	defer c.CloseIdleConnections()
	resp, err := c.Do(r)
	if err != nil {
		return withoutURL(err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return refusal(resp)
	}
	return json.NewDecoder(resp.Body).Decode(into)
}

// withoutURL removes the method and the URL, which the HTTP client adds to an error.
func withoutURL(err error) error {
	if inner := errors.Unwrap(err); inner != nil {
		return inner
	}
	return err
}

// refusal returns the error in an agent's answer.
func refusal(resp *http.Response) error {
	var a answer
	if err := json.NewDecoder(io.LimitReader(resp.Body, maxBody)).Decode(&a); err != nil || a.Error == "" {
		return fmt.Errorf("the server answers %s: check that it is an agent (chaos node)", resp.Status)
	}
	if strings.HasSuffix(a.Error, "version of chaos on all machines") { // the words of every release
		return fmt.Errorf("%w. The runner and its agents are one program: upgrade them together, and keep the cluster file", a.err())
	}
	return a.err()
}

// errHeld means that another runner holds the agent.
var errHeld = errors.New("busy")

// dialUpgraded sends a request that upgrades its connection, and returns the connection.
func dialUpgraded(ctx context.Context, addr, path string, t secret.Token, set func(http.Header)) (net.Conn, http.Header, error) {
	r, err := newRequest(ctx, http.MethodPost, addr, path, t, nil)
	if err != nil {
		return nil, nil, err
	}
	r.Header.Set("Connection", "Upgrade")
	r.Header.Set("Upgrade", upgradeTo)
	set(r.Header)
	c, err := (&net.Dialer{Timeout: dialTimeout, KeepAliveConfig: keepAlive}).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(ctx, func() { _ = c.SetDeadline(time.Now()) })
	err = r.Write(c)
	var resp *http.Response
	in := bufio.NewReader(c)
	if err == nil {
		resp, err = http.ReadResponse(in, r)
	}
	if err == nil && resp.StatusCode != http.StatusSwitchingProtocols {
		if err = refusal(resp); resp.StatusCode == http.StatusConflict {
			err = fmt.Errorf("%w: %w", errHeld, err)
		}
	}
	if err == nil && in.Buffered() > 0 {
		err = errors.New("the server sent data that nobody asked for: check that it is an agent (chaos node)")
	}
	if !stop() && err == nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		return nil, nil, errors.Join(err, c.Close())
	}
	return c, resp.Header, nil
}

// dialTunnel connects to the server behind an agent.
func dialTunnel(ctx context.Context, addr string, t secret.Token) (net.Conn, error) {
	c, _, err := dialUpgraded(ctx, addr, pathTunnel, t, func(http.Header) {})
	return c, err
}

// hold reserves an agent for a run. While another runner holds the agent, hold retries until ctx
// ends.
func hold(ctx context.Context, m Member, t secret.Token, run string) (*client, error) {
	c := &client{name: m.Name, addr: m.Agent, token: t, http: newHTTP()}
	var held error
	for {
		conn, h, err := dialUpgraded(ctx, m.Agent, pathSession, t, func(h http.Header) { h.Set(headerRun, run) })
		if err == nil {
			c.conn, c.session = conn, h.Get(headerSession)
			return c, nil
		}
		end, limited := ctx.Deadline()
		timeIsUp := limited && !time.Now().Before(end)
		if held != nil && timeIsUp { // the limit has cut this try short, but the other runner is the cause
			return nil, c.wrap(held)
		}
		if !errors.Is(err, errHeld) {
			return nil, c.wrap(err)
		}
		held = err
		if concurrent.Sleep(ctx, holdRetry) != nil {
			return nil, c.wrap(err)
		}
	}
}

func (c *client) wrap(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("agent %s at %s: %w", c.name, c.addr, err)
}

// call sends a request to the agent. The client must hold it.
func (c *client) call(ctx context.Context, method, path string, body any) (answer, error) {
	var a answer
	b, err := json.Marshal(body)
	if err != nil {
		return a, err
	}
	resp, err := c.send(ctx, method, path, bytes.NewReader(b))
	if err != nil {
		return a, err
	}
	defer resp.Body.Close()
	if err := json.NewDecoder(resp.Body).Decode(&a); err != nil {
		return a, c.wrap(err)
	}
	if a.RunID != "" {
		c.mu.Lock()
		c.runID = a.RunID
		c.mu.Unlock()
	}
	return a, nil
}

func (c *client) send(ctx context.Context, method, path string, body io.Reader) (*http.Response, error) {
	r, err := newRequest(ctx, method, c.addr, path, c.token, body)
	if err != nil {
		return nil, c.wrap(err)
	}
	r.Header.Set(headerSession, c.session)
	resp, err := c.http.Do(r)
	if err != nil {
		return nil, c.wrap(withoutURL(err))
	}
	if resp.StatusCode != http.StatusOK {
		defer resp.Body.Close()
		return nil, c.wrap(refusal(resp))
	}
	return resp, nil
}

func (c *client) control(ctx context.Context, do string, q controlArgs) (string, error) {
	a, err := c.call(ctx, http.MethodPost, pathControl+do, q)
	return a.Proof, err
}

func (c *client) RunID() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.runID
}

// maxLog is the maximum number of bytes to fetch from the log of a server.
const maxLog = 16 << 20

// saveLog writes the log of the node's server to a file.
func (c *client) saveLog(ctx context.Context, path string) error {
	resp, err := c.send(ctx, http.MethodGet, pathLog, nil)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	f, err := os.Create(path)
	if err != nil {
		return err
	}
	_, err = io.Copy(f, io.LimitReader(resp.Body, maxLog))
	return errors.Join(err, f.Close())
}

// close ends the node, and frees the agent for other runners.
func (c *client) close(ctx context.Context) error {
	_, err := c.call(ctx, http.MethodDelete, pathNode, nil)
	c.http.CloseIdleConnections()
	return errors.Join(err, c.conn.Close())
}
