package adapter

import (
	"context"
	"strconv"
	"time"

	"github.com/benchctl/benchctl/core/driver"
)

// longestClose is short, because a library that is stuck never closes.
const longestClose = 500 * time.Millisecond

// Library returns the name and the settings from the adapter's greeting.
func (a *Adapter) Library(driver.Setup) driver.Library { return a.about }

// OpenLibraryClient opens a client with the setup that the adapter was started with.
func (a *Adapter) OpenLibraryClient(ctx context.Context, _ driver.Setup) (driver.LibraryClient, error) {
	number := strconv.FormatInt(a.clients.Add(1)-1, 10)
	err := a.call(ctx, "open", number)
	if err != nil {
		return nil, err
	}
	return client{adapter: a, number: number}, nil
}

// client forwards its calls. Keys and values must be single words.
type client struct {
	adapter *Adapter
	number  string
}

var _ driver.LibraryMember = client{}

func (c client) Put(ctx context.Context, key string, value []byte) error {
	return c.adapter.call(ctx, "put", c.number, key, string(value))
}

func (c client) Get(ctx context.Context, key string) error {
	return c.adapter.call(ctx, "get", c.number, key)
}

func (c client) Join(ctx context.Context, key string) error {
	return c.adapter.call(ctx, "join", c.number, key)
}

// Expired is false because some libraries never notice. Only the store knows which keys are lost.
func (client) Expired() bool { return false }

func (c client) Close() error {
	ctx, cancel := context.WithTimeout(context.Background(), longestClose)
	defer cancel()
	return c.adapter.call(ctx, "close", c.number)
}
