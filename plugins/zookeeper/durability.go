package zookeeper

import (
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

// asked says where a write is when servers acknowledge it that others have started, as
// they tell it themselves, or why that is not known; and whether there is but one.
func asked(ctx context.Context, setup driver.Setup) (kept driver.Durability, alone bool, note string) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	s, err := newStore(setup)
	if err == nil {
		state, _ := s.ask(ctx, setup.Endpoints[0], "srvr")
		alone = strings.Contains(state, "Mode: standalone")
		if !setup.Bool("sync") { // whoever runs them has said so
			return driver.DurableMemory, alone, ""
		}
		kept, err = s.whereKept(ctx)
	}
	if err != nil {
		return driver.NotKnown, alone, fmt.Sprintf("whether the servers sync their logs is not known: %v", err)
	}
	return kept, alone, ""
}

// whereKept asks every server, any of which may be of the majority that a write waits
// for.
func (s *store) whereKept(ctx context.Context) (driver.Durability, error) {
	voters := 0
	for i, endpoint := range s.setup.Endpoints {
		m, err := s.written(ctx, endpoint)
		switch {
		case err != nil:
			return "", fmt.Errorf("%s does not tell: %w", endpoint, err)
		case m["cnt_fsynctime"] == "0":
			return driver.DurableMemory, nil
		case m["server_state"] != "observer":
			voters++
		}
		if of := m["quorum_size"]; i == len(s.setup.Endpoints)-1 && of != "" && of != strconv.Itoa(voters) {
			return "", fmt.Errorf("there are %s servers, and %d of them among the endpoints", of, voters)
		}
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
		case m["cnt_fsynctime"] == "" || m["cnt_sync_processor_queue_flush_time_ms"] == "":
			return nil, errors.New("it publishes no metrics of its log")
		case m["cnt_sync_processor_queue_flush_time_ms"] != "0":
			return m, nil
		}
		if err := s.knock(ctx); err != nil {
			return nil, err
		}
	}
}

// metrics are what a server publishes for monitoring: by a four-letter word, which it
// may not be set to answer, or else over HTTP.
func (s *store) metrics(ctx context.Context, endpoint string) (map[string]string, error) {
	answer, err := s.ask(ctx, endpoint, "mntr")
	if err != nil {
		return nil, err
	}
	m := map[string]string{}
	for line := range strings.Lines(answer) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), "\t"); ok {
			m[strings.TrimPrefix(name, "zk_")] = value
		}
	}
	if len(m) > 0 {
		return m, nil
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
		m, err = command(ctx, admin, "monitor")
	}
	if err != nil {
		return nil, fmt.Errorf("it does not answer the word mntr (4lw.commands.whitelist), nor at %s: %w", admin, err)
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
