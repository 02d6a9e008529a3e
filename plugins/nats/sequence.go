package nats

import (
	"context"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
)

// counters is the stream that holds one sequence counter per prefix. It is separate from
// the bucket, because a counter stream accepts no other messages.
const (
	counters        = "benchctl-sequences"
	counterSubjects = "benchctl.sequences."
	increment       = "Nats-Incr" // header that increments a counter
)

// counterSubject returns the subject of a key in the stream of counters.
func counterSubject(key []byte) string { return counterSubjects + subject(key)[len(subjects):] }

// CreateSequential increments the prefix's counter and then creates the key. This takes
// two requests, because a batch cannot use the result of its own increment.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	err = s.do(ctx, func(ctx context.Context) error {
		// A prefix may end in a slash, but a subject must not end in a dot.
		counter := counterSubject(prefix) + "n"
		counted, err := s.publish(ctx, &nats.Msg{Subject: counter, Header: nats.Header{increment: {"+1"}}})
		if err != nil {
			return err
		}
		number, err := strconv.ParseInt(counted.Value, 10, 64)
		if err != nil {
			return err
		}
		key = fmt.Sprintf("%s%010d", prefix, number)
		_, err = s.write(ctx, &nats.Msg{Subject: subject([]byte(key)), Data: value})
		return err
	})
	return key, err
}
