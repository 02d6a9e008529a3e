package redis

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

// probePermissions rejects a user who cannot run any workload. It also records in g the
// capabilities that are unavailable because of the user's permissions or the server's settings.
func (s *store) probePermissions(client rueidis.Client, g *driver.Guarantees) error {
	if err := s.probeKeys(client); err != nil {
		return err
	}
	for _, feature := range []struct {
		name         string
		probe        func(rueidis.Client) error
		capabilities []driver.Capability
	}{
		{"scripts", probeScripts, []driver.Capability{
			driver.CapabilityCompareAndSet, driver.CapabilityTransaction, driver.CapabilityCreateSequential,
			driver.CapabilityCreateEphemeral, driver.CapabilityEphemeralSequential, driver.CapabilityWatch,
		}},
		{"watches and waits", s.probeNotifications, []driver.Capability{driver.CapabilityWatch, driver.CapabilityAwait}},
		{"watches", s.probeWatch, []driver.Capability{driver.CapabilityWatch}},
	} {
		missing := slices.DeleteFunc(feature.capabilities, func(c driver.Capability) bool { return slices.Contains(g.Lacks, c) })
		if len(missing) == 0 {
			continue
		}
		switch err := feature.probe(client); {
		case err == nil:
		case driver.Classify(classify(err)) != driver.Other:
			return err
		default:
			g.Lacks = append(g.Lacks, missing...)
			g.Notes = append(g.Notes, fmt.Sprintf("no %s: %v", feature.name, cmp.Or(errors.Unwrap(err), err)))
		}
	}
	return nil
}

func probeScripts(client rueidis.Client) error {
	return client.Do(background, client.B().Eval().Script("return 0").Numkeys(0).Build()).Error()
}

// probeWatch tries the pattern and the channel that a watch needs.
func (s *store) probeWatch(client rueidis.Client) error {
	conn, release := client.Dedicate()
	defer release()
	channel := s.private("watch") + "/" + newID()
	return cmp.Or(
		conn.Do(background, conn.B().Publish().Channel(channel).Message("").Build()).Error(),
		s.subscribeBelow(background, conn, s.private("probe")+"/"))
}

// firstError returns the first error of a pipeline. A nil reply is not an error.
func firstError(replies []rueidis.RedisResult) error {
	for _, reply := range replies {
		if err := reply.Error(); err != nil && !rueidis.IsRedisNil(err) {
			return err
		}
	}
	return nil
}

// CheckAccess checks that the user may send the commands that every run needs.
func (s *store) CheckAccess(ctx context.Context) error {
	return s.visit(ctx, s.primary(), s.probeKeys)
}

// probeKeys tries the commands of a run on a key that does not exist, and does not create it.
func (s *store) probeKeys(client rueidis.Client) error {
	key := s.private("probe") + "/" + newID()
	err := firstError(client.DoMulti(background,
		client.B().Set().Key(key).Value("").Xx().Build(),
		client.B().Get().Key(key).Build(),
		client.B().Del().Key(key).Build(),
		client.B().Unlink().Key(key).Build(),
		client.B().Scan().Cursor(0).Match(key).Count(1).Build()))
	if err != nil && driver.Classify(classify(err)) == driver.Other {
		return driver.Refused(fmt.Errorf("cannot use keys below %s/: %w", s.setup.Root(), err))
	}
	return err
}
