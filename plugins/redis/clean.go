package redis

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/redis/rueidis"

	"github.com/benchctl/benchctl/core/driver"
)

// cleanTimeout limits each request of a cleanup, which is not measured.
const cleanTimeout = 10 * time.Second

// Clean removes the keys below a prefix with their owner keys and counters, in batches. Every
// scan visits all keys of the server, so one scan covers everything below the root.
func (s *store) Clean(ctx context.Context, prefix []byte) error {
	scanned := []string{s.setup.Root() + "/"}
	if !strings.HasPrefix(string(prefix), scanned[0]) {
		scanned = append(scanned, string(prefix))
	}
	client := limited{s.shared, max(cleanTimeout, s.setup.Timeout)}
	for _, first := range scanned {
		err := scan(ctx, client, first, func(keys []string) error {
			keys = slices.DeleteFunc(keys, func(key string) bool { return !strings.HasPrefix(s.subjectOf(key), string(prefix)) })
			if len(keys) == 0 {
				return nil
			}
			err := client.Do(ctx, client.B().Unlink().Key(keys...).Build()).Error()
			if err == nil {
				driver.ReportProgress(ctx)
			}
			return err
		})
		if err != nil {
			return classify(err)
		}
	}
	return nil
}

// limited is a client that gives each request a timeout.
type limited struct {
	rueidis.Client
	timeout time.Duration
}

// Do sends one request.
func (l limited) Do(ctx context.Context, command rueidis.Completed) rueidis.RedisResult {
	ctx, cancel := context.WithTimeout(ctx, l.timeout)
	defer cancel()
	return l.Client.Do(ctx, command)
}
