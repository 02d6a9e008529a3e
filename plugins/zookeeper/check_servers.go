package zookeeper

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// member is the result of inspecting one endpoint of an external ensemble.
type member struct {
	endpoint  string
	mode      string // empty if the server is not ready
	keeper    bool   // the server is ClickHouse Keeper
	sessionID int64  // ID of a trial session; 0 if none was opened
	granted   time.Duration
	err       error
}

// checkAddresses rejects endpoints that are not plain addresses.
func checkAddresses(setup driver.Setup) error {
	for _, endpoint := range setup.Endpoints {
		switch {
		case strings.Contains(endpoint, "://"):
			return fmt.Errorf("endpoint %s has a scheme: write host:port, and set the option zookeeper.tls-ca for TLS", endpoint)
		case strings.Contains(endpoint, "/"):
			return fmt.Errorf("endpoint %s has a path: write host:port, and use --key-prefix instead of a chroot", endpoint)
		}
	}
	return nil
}

// inspect fills in the guarantees that depend on an external ensemble, and reports whether
// it is a standalone server. It ignores servers that are down, because Open reports those.
func (s *store) inspect(ctx context.Context, g *driver.Guarantees) (alone bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin)
	defer cancel()
	members := s.members(ctx)
	if err := checkMembers(members); err != nil {
		return false, err
	}
	if err := declareGrantedTimeout(g, members, s.setup.Duration(driver.OptionSessionTimeout)); err != nil {
		return false, err
	}
	observers := 0
	for _, m := range members {
		alone = alone || m.mode == "standalone"
		if m.mode == "observer" {
			observers++
		}
	}
	if observers > 0 {
		g.Notes = append(g.Notes, fmt.Sprintf("%d of the %d endpoints are observers, which do not vote", observers, len(members)))
	}
	if i := slices.IndexFunc(members, func(m member) bool { return m.mode != "" }); i >= 0 && !alone {
		g.FailureDetection = s.configuredDetection(ctx, members[i].endpoint)
	}
	keeper := slices.ContainsFunc(members, func(m member) bool { return m.keeper })
	if keeper {
		g.Features.StrongestReads = "" // it depends on the setting quorum_reads
	}
	if !s.setup.Bool("sync") { // the user has declared that the servers do not fsync
		g.Durability = driver.DurableMemory
		return alone, nil
	}
	if i := slices.IndexFunc(members, func(m member) bool { return m.err != nil }); i >= 0 {
		err = fmt.Errorf("probe %s: %w", members[i].endpoint, members[i].err)
	} else if keeper {
		all, _ := s.Members(ctx) // keeperDurability reports that they are unknown, if that matters
		g.Durability, err = s.keeperDurability(ctx, members, all)
	} else {
		g.Durability, err = s.probeDurability(ctx)
	}
	if err != nil {
		g.Durability = driver.NotKnown
		g.Notes = append(g.Notes, fmt.Sprintf("cannot determine whether the servers fsync their logs: %v", err))
	}
	return alone, nil
}

// declareGrantedTimeout records that all servers replace the default session timeout with the same one. It rejects
// servers that disagree, or that replace the user's timeout.
func declareGrantedTimeout(g *driver.Guarantees, members []member, asked time.Duration) error {
	i := slices.IndexFunc(members, func(m member) bool { return m.sessionID != 0 && m.granted != asked })
	if i < 0 {
		return nil
	}
	granted := members[i].granted
	clamped := fmt.Sprintf("%s grants a session timeout of %v instead of %v (minSessionTimeout, maxSessionTimeout)", members[i].endpoint, granted, asked)
	disagree := slices.ContainsFunc(members, func(m member) bool { return m.sessionID != 0 && m.granted != granted })
	if disagree || asked != defaultSessionTimeout {
		return fmt.Errorf("%s: set zookeeper.session-timeout=%v", clamped, granted)
	}
	g.SessionTimeout = granted
	g.Notes = append(g.Notes, clamped)
	return nil
}

// members queries the role of every endpoint, and opens a trial session on each.
func (s *store) members(ctx context.Context) []member {
	ctx, cancel := context.WithTimeout(ctx, driver.AskWithin/2)
	defer cancel()
	members := make([]member, len(s.setup.Endpoints))
	var asking sync.WaitGroup
	for i, endpoint := range s.setup.Endpoints {
		asking.Go(func() {
			status, err := s.status(ctx, endpoint)
			members[i] = member{endpoint: endpoint, mode: mode(status), keeper: fromKeeper(status), err: err}
			if err != nil || members[i].mode == "" {
				return
			}
			only := &store{setup: s.setup, tls: s.tls}
			only.setup.Endpoints = []string{endpoint}
			if trial, err := only.session(ctx, 0); err == nil { // Open reports why it fails
				members[i].sessionID, members[i].granted = trial.zk().SessionID(), time.Duration(trial.granted.Load())
				trial.Close()
			}
		})
	}
	asking.Wait()
	return members
}

// checkMembers returns an error if all endpoints are unusable, or if they do not belong to
// the same ensemble.
func checkMembers(members []member) error {
	var endpoints []string
	var causes []error
	for _, m := range members {
		endpoints, causes = append(endpoints, m.endpoint), append(causes, m.err)
		for _, other := range members {
			// Two addresses of the same server are allowed. They are recognised by session
			// IDs that are close together: a server's IDs count up from a base, and the
			// bits of that base above the lowest 16 hold the server's start time.
			farApart := max(m.sessionID-other.sessionID, other.sessionID-m.sessionID) >= 1<<15
			if m.mode == "standalone" && m.sessionID != 0 && other.sessionID != 0 && farApart {
				return fmt.Errorf("%s is a standalone server and shares no data with %s: name the servers of one ensemble", m.endpoint, other.endpoint)
			}
		}
	}
	if err := allRefused(endpoints, causes); err != nil {
		return fmt.Errorf("%s at %s: %w", name, strings.Join(endpoints, ", "), err)
	}
	return nil
}

// configuredDetection reads the failure detection settings with the conf command. It
// returns "" if conf is not whitelisted, because the admin server does not report
// syncLimit.
func (s *store) configuredDetection(ctx context.Context, endpoint string) string {
	resp, _ := s.ask(ctx, endpoint, "conf")
	settings := fields(resp)
	ticks, _ := strconv.Atoi(settings["syncLimit"])
	tick, _ := strconv.Atoi(settings["tickTime"])
	if ticks <= 0 || tick <= 0 {
		return ""
	}
	return failureDetection(ticks, time.Duration(tick)*time.Millisecond)
}
