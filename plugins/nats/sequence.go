package nats

import (
	"context"
	"fmt"
	"strconv"

	"github.com/nats-io/nats.go"
)

// counters is the stream of counters, one for each prefix. They are apart, as a
// stream of counters takes nothing else.
const (
	counters        = "benchctl-sequences"
	counterSubjects = "benchctl.sequences."
	increment       = "Nats-Incr" // header of a message that counts
)

// counterSubject returns the subject of a key in the stream of counters.
func counterSubject(key []byte) string { return counterSubjects + subject(key)[len(subjects):] }

// CreateSequential counts, and then creates the key of that number: two requests, as
// no batch can use a number that it makes.
func (s *session) CreateSequential(ctx context.Context, prefix, value []byte) (key string, err error) {
	err = s.do(ctx, func(ctx context.Context) error {
		// A prefix may end in a slash, and a subject in no dot.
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
