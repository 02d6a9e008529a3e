package zookeeper

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"

	"github.com/benchctl/benchctl/core/driver"
)

// adminPort is where servers answer over HTTP, unless they are told otherwise.
const adminPort = 8080

// notWhitelisted is in the answer to a four-letter word that a server does not allow.
const notWhitelisted = "not in the whitelist"

// whereKept asks every voting server, any of which may be in the majority that a write
// waits for.
func (s *store) whereKept(ctx context.Context) (driver.Durability, error) {
	voters, quorum := 0, ""
	for _, endpoint := range s.setup.Endpoints {
		m, err := s.written(ctx, endpoint)
		switch {
		case err != nil:
			return "", fmt.Errorf("%s does not tell: %w", endpoint, err)
		case m["server_state"] == "observer":
			continue
		case m["cnt_fsynctime"] == "0":
			return driver.DurableMemory, nil
		}
		voters, quorum = voters+1, cmp.Or(m["quorum_size"], quorum)
	}
	switch {
	case voters == 0:
		return "", errors.New("all endpoints are observers")
	case quorum != "" && quorum != strconv.Itoa(voters):
		return "", fmt.Errorf("there are %s servers, and %d of them among the endpoints", quorum, voters)
	}
	return driver.DurableFsync, nil
}

// written returns the metrics of a server that has written to its log since it started,
// which it is given a reason for.
func (s *store) written(ctx context.Context, endpoint string) (map[string]string, error) {
	for {
		m, err := s.metrics(ctx, endpoint)
		switch {
		case err != nil:
			return nil, err
		case m["server_state"] == "observer": // it need not keep a log
			return m, nil
		case m["cnt_fsynctime"] == "" || m["cnt_sync_processor_queue_flush_time_ms"] == "":
			return nil, errors.New("it publishes no metrics of its log")
		case m["cnt_sync_processor_queue_flush_time_ms"] != "0":
			return m, nil
		}
		opened, err := s.session(ctx, 0)
		if err != nil {
			return nil, err
		}
		err = opened.Sync(ctx) // a transaction that changes nothing
		opened.pause(ctx)
		opened.Close()
		if err != nil {
			return nil, err
		}
	}
}

// metrics returns a server's metrics.
func (s *store) metrics(ctx context.Context, endpoint string) (map[string]string, error) {
	return s.query(ctx, endpoint, "mntr", "monitor")
}

// fields parses the answer to a four-letter word: lines of a name and a value.
func fields(answer string) map[string]string {
	m := map[string]string{}
	for line := range strings.Lines(answer) {
		if i := strings.IndexAny(line, "\t="); i > 0 {
			m[strings.TrimPrefix(line[:i], "zk_")] = strings.TrimSpace(line[i+1:])
		}
	}
	return m
}

// query sends a four-letter word, or if that is not whitelisted the same command to the
// admin server.
func (s *store) query(ctx context.Context, endpoint, word, adminCommand string) (map[string]string, error) {
	answer, err := s.ask(ctx, endpoint, word)
	if err != nil {
		return nil, err
	}
	m := fields(answer)
	if len(m) > 0 {
		return m, nil
	}
	if !strings.Contains(answer, notWhitelisted) {
		return nil, fmt.Errorf("it answers %s with %.60q", word, strings.TrimSpace(answer))
	}
	host, port, err := net.SplitHostPort(endpoint)
	if err != nil {
		return nil, err
	}
	admin := net.JoinHostPort(host, strconv.Itoa(s.adminPort))
	if m, err = command(ctx, admin, "configuration"); err == nil && m["client_port"] != port && m["secure_client_port"] != port {
		err = errors.New("that is another server")
	}
	if err == nil {
		m, err = command(ctx, admin, adminCommand)
	}
	if err != nil {
		return nil, fmt.Errorf("it does not answer the word %s (4lw.commands.whitelist), nor at %s: %w", word, admin, err)
	}
	return m, nil
}

// command asks a server over HTTP.
func command(ctx context.Context, admin, name string) (map[string]string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+admin+"/commands/"+name, nil)
	if err != nil {
		return nil, err
	}
	answer, err := (&http.Client{Transport: &http.Transport{DisableKeepAlives: true}}).Do(request) // past proxies
	if err != nil {
		return nil, err
	}
	defer answer.Body.Close()
	var said map[string]any
	decoder := json.NewDecoder(answer.Body)
	decoder.UseNumber()
	if err := decoder.Decode(&said); err != nil {
		return nil, errors.New("that is no ZooKeeper")
	}
	m := map[string]string{}
	for name, value := range said {
		m[name] = fmt.Sprint(value)
	}
	return m, nil
}
