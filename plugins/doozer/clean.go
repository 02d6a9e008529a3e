package doozer

import (
	"context"
	"time"

	"golang.org/x/sync/errgroup"
)

// cleanTimeout limits each request of a cleanup, which is not measured.
const cleanTimeout = 10 * time.Second

// Clean deletes the keys below prefix and their sequence counters. It spreads the deletes
// over all servers, because the servers take turns proposing changes and an idle server
// delays the others.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	var files []string
	timeout := max(cleanTimeout, s.setup.Timeout)
	err := s.withConnection(ctx, 0, func(c *connection) (err error) {
		c.timeout = timeout
		files, _, err = c.files(dirOf(prefix))
		return err
	})
	if err != nil {
		return err
	}
	group, ctx := errgroup.WithContext(ctx)
	for index := range s.setup.Endpoints {
		group.Go(func() error {
			return s.withConnection(ctx, index, func(c *connection) error {
				c.timeout = timeout
				return c.remove(ctx, files, index, len(s.setup.Endpoints))
			})
		})
	}
	return group.Wait()
}
