package nats

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// Clean removes the keys with their deletion markers and their counters. It also removes a
// stream that benchctl created, once that is empty.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	opened, err := s.control()
	if err != nil {
		return err
	}
	defer opened.Close()
	subjectsOf := map[string]func([]byte) string{stream: subject}
	if s.layout.counters != nil {
		subjectsOf[counters] = counterSubject
	}
	var left []error
	for name, subjectOf := range subjectsOf {
		of, err := opened.js.Stream(ctx, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			continue
		}
		if err == nil {
			err = of.Purge(ctx, jetstream.WithPurgeSubject(subjectOf(prefix)+">"))
		}
		if err != nil {
			return classify(err)
		}
		root := s.setup.Root()
		if of.CachedInfo().Config.Metadata[createdFor] != root {
			continue
		}
		// Keys below the root, or next to the prefix, belong to a run that cleans up later.
		ours := root + "/"
		if !strings.HasPrefix(string(prefix), ours) {
			ours = "/"
		}
		if err := opened.removeEmpty(ctx, of, subjectOf([]byte(ours))+">"); err != nil {
			left = append(left, fmt.Errorf("the stream %s, which benchctl created, is left behind: %w", name, err))
		}
	}
	if len(left) > 0 {
		return driver.LeftBehind(errors.Join(left...))
	}
	return nil
}

// removeEmpty deletes a stream if it is empty. It fails if only foreign messages, whose
// subjects do not match ours, keep the stream from being empty.
func (s *session) removeEmpty(ctx context.Context, of jetstream.Stream, ours string) error {
	info, err := of.Info(ctx, jetstream.WithSubjectFilter(ours))
	switch {
	case err != nil || len(info.State.Subjects) > 0:
	case info.State.Msgs > 0:
		return errors.New("it holds messages outside the key prefix")
	default:
		within, cancel := context.WithTimeout(ctx, max(askWithin, s.store.setup.Timeout))
		defer cancel()
		if err = s.js.DeleteStream(within, info.Config.Name); err != nil {
			err = errors.Join(err, s.conn.LastError()) // without the permission it only times out
		}
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil
	}
	return err
}

// removeUnused deletes those of the streams that benchctl created and nobody has written to.
func (s *store) removeUnused(names []string) error {
	if len(names) == 0 {
		return nil
	}
	opened, err := s.control()
	if err != nil {
		return fmt.Errorf("the streams %s are left behind: %w", strings.Join(names, " and "), err)
	}
	defer opened.Close()
	var left []error
	for _, name := range names {
		of, err := opened.js.Stream(context.Background(), name)
		if err == nil && of.CachedInfo().State.LastSeq == 0 && of.CachedInfo().Config.Metadata[createdFor] == s.setup.Root() {
			err = opened.js.DeleteStream(context.Background(), name)
		}
		if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
			left = append(left, fmt.Errorf("the stream %s may be left behind: %w", name, err))
		}
	}
	return errors.Join(left...)
}
