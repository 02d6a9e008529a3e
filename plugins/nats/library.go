package nats

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/plugins/internal/clientlibrary"
)

// The library leaves a silent server after two unanswered pings, which by default are two minutes apart.
const (
	optionPing   = "client-ping"
	shortestPing = 100 * time.Millisecond
	advisedPing  = 2 * time.Second
)

// Library describes nats.go.
func (natsDriver) Library(setup driver.Setup) driver.Library {
	l := driver.Library{Name: libraryName()}
	if every := setup.Duration(optionPing); every > 0 {
		l.Settings = fmt.Sprintf("pings every %v", every)
		return l
	}
	l.Remedy = fmt.Sprintf("PingInterval %v", advisedPing)
	l.RemedyOption = fmt.Sprintf("%s.%s=%v", name, optionPing, advisedPing)
	return l
}

// OpenLibraryClient opens the run's bucket through a server that the library picks at random.
func (natsDriver) OpenLibraryClient(ctx context.Context, setup driver.Setup) (driver.LibraryClient, error) {
	var options []nats.Option
	if every := setup.Duration(optionPing); every > 0 {
		options = append(options, nats.PingInterval(every))
	}
	conn, err := nats.Connect(strings.Join(setup.Endpoints, ","), options...)
	if err != nil {
		return nil, err
	}
	c := libraryClient{conn: conn}
	js, err := jetstream.New(conn)
	if err == nil {
		c.bucket, err = js.KeyValue(ctx, bucket)
	}
	if err != nil {
		conn.Close()
		return nil, err
	}
	return c, nil
}

type libraryClient struct {
	conn   *nats.Conn
	bucket jetstream.KeyValue
}

func keyInBucket(key string) string { return strings.TrimPrefix(subject([]byte(key)), subjects) }

func (c libraryClient) Put(ctx context.Context, key string, value []byte) error {
	_, err := c.bucket.Put(ctx, keyInBucket(key), value)
	return err
}

func (c libraryClient) Get(ctx context.Context, key string) error {
	_, err := c.bucket.Get(ctx, keyInBucket(key))
	return err
}

func (c libraryClient) Close() error {
	c.conn.Close()
	return nil
}

func libraryName() string { return clientlibrary.Name("nats.go", "github.com/nats-io/nats.go") }
