package zookeeper

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/rawsocket"
)

// adminPort is the default port of ZooKeeper's HTTP admin server.
const adminPort = 8080

// notWhitelisted appears in the response to a four-letter command that a server does not
// allow.
const notWhitelisted = "not in the whitelist"

// fields parses the response to a four-letter command, which has a name and a value on
// each line.
func fields(resp string) map[string]string {
	m := map[string]string{}
	for line := range strings.Lines(resp) {
		if i := strings.IndexAny(line, "\t="); i > 0 {
			m[strings.TrimPrefix(line[:i], "zk_")] = strings.TrimSpace(line[i+1:])
		}
	}
	return m
}

// query sends a four-letter command. If the server does not allow that command, query
// sends the equivalent command to the admin server.
func (s *store) query(ctx context.Context, endpoint, word, adminCommand string) (map[string]string, error) {
	resp, err := s.ask(ctx, endpoint, word)
	if err != nil {
		return nil, err
	}
	m := fields(resp)
	if len(m) > 0 {
		return m, nil
	}
	if !strings.Contains(resp, notWhitelisted) {
		return nil, fmt.Errorf("unexpected response to %s: %.60q", word, strings.TrimSpace(resp))
	}
	host, port, err := net.SplitHostPort(endpoint)
	if err != nil {
		return nil, err
	}
	admin := net.JoinHostPort(host, strconv.Itoa(s.adminPort))
	m, err = command(ctx, admin, "configuration")
	if err == nil && m["client_port"] != port && m["secure_client_port"] != port {
		err = errors.New("the admin port belongs to another server")
	}
	if err == nil {
		m, err = command(ctx, admin, adminCommand)
	}
	if err != nil {
		return nil, fmt.Errorf("%s is not in 4lw.commands.whitelist, and the query to the admin server at %s failed: %w", word, admin, err)
	}
	return m, nil
}

// maxAnswer limits the response to an administrative command, after decompression.
const maxAnswer = 16 << 20

// command sends a command to the HTTP admin server.
func command(ctx context.Context, admin, name string) (map[string]string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+admin+"/commands/"+name, nil)
	if err != nil {
		return nil, err
	}
	resp, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request) // bypasses HTTP proxies
	if err != nil {
		return nil, err
	}
	defer resp.Body.Close()
	var body map[string]any
	decoder := json.NewDecoder(io.LimitReader(resp.Body, maxAnswer))
	decoder.UseNumber()
	if err := decoder.Decode(&body); err != nil {
		return nil, errors.New("not a ZooKeeper admin server")
	}
	if resp.StatusCode != http.StatusOK || body["error"] != nil {
		return nil, fmt.Errorf("command %s failed with status %d: %.80v", name, resp.StatusCode, body["error"])
	}
	m := map[string]string{}
	for name, value := range body {
		m[name] = fmt.Sprint(value)
	}
	return m, nil
}

// ask sends a four-letter command on a new connection. ZooKeeper admits a burst of sessions beyond its limit of
// connections, so this connection can be the first one that it refuses.
func (s *store) ask(ctx context.Context, endpoint, word string) (string, error) {
	resp, err := s.exchange(ctx, endpoint, word)
	if resp == "" {
		s.checkRefusal(ctx, endpoint, cmp.Or(err, io.EOF))
	}
	return resp, err
}

func (s *store) exchange(ctx context.Context, endpoint, word string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	conn, err := rawsocket.Dial(ctx, endpoint, 0, s.tls)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := conn.Write([]byte(word)); err != nil {
		return "", err
	}
	resp, err := io.ReadAll(io.LimitReader(conn, maxAnswer))
	return string(resp), err
}
