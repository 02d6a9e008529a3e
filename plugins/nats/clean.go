package nats

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
)

// Clean purges the keys below prefix, with their deletion markers and sequence counters.
// It also deletes a stream that benchctl created, once that stream is empty.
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
		found, err := opened.js.Stream(ctx, name)
		if errors.Is(err, jetstream.ErrStreamNotFound) {
			continue
		}
		if err == nil {
			err = found.Purge(ctx, jetstream.WithPurgeSubject(subjectOf(prefix)+">"))
		}
		if err != nil {
			return classify(err)
		}
		root := s.setup.Root()
		if found.CachedInfo().Config.Metadata[createdFor] != root {
			continue
		}
		// Other keys below the root belong to another run, which will clean up later.
		ours := root + "/"
		if !strings.HasPrefix(string(prefix), ours) {
			ours = "/"
		}
		if err := opened.removeEmpty(ctx, found, subjectOf([]byte(ours))+">"); err != nil {
			left = append(left, fmt.Errorf("the stream %s, which benchctl created, is left behind: %w", name, err))
		}
	}
	if len(left) > 0 {
		return driver.LeftBehind(errors.Join(left...))
	}
	return nil
}

// removeEmpty deletes a stream if it is empty. It returns an error if the stream holds
// only foreign messages, that is, messages whose subjects do not match the filter `ours`.
func (s *session) removeEmpty(ctx context.Context, found jetstream.Stream, ours string) error {
	info, err := found.Info(ctx, jetstream.WithSubjectFilter(ours))
	switch {
	case err != nil || len(info.State.Subjects) > 0:
	case info.State.Msgs > 0:
		return errors.New("the stream holds messages outside the key prefix")
	default:
		within, cancel := context.WithTimeout(ctx, max(controlTimeout, s.store.setup.Timeout))
		defer cancel()
		if err = s.js.DeleteStream(within, info.Config.Name); err != nil {
			err = errors.Join(err, s.conn.LastError()) // a missing permission would otherwise look like a timeout
		}
	}
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return nil
	}
	return err
}

// removeUnused deletes each named stream that benchctl created and that was never written
// to.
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
		found, err := opened.js.Stream(context.Background(), name)
		if err == nil && found.CachedInfo().State.LastSeq == 0 && found.CachedInfo().Config.Metadata[createdFor] == s.setup.Root() {
			err = opened.js.DeleteStream(context.Background(), name)
		}
		if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
			left = append(left, fmt.Errorf("the stream %s may be left behind: %w", name, err))
		}
	}
	return errors.Join(left...)
}
