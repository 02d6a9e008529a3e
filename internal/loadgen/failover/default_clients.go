package failover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/benchctl/benchctl/core/driver"
	"github.com/benchctl/benchctl/internal/model/load"
)

// The load of a library's clients is small and fixed, so that it does not disturb the failover. They take
// turns, which lets a single client that is stuck show within [load.FailoverCalm].
const (
	fewestClients = 50
	maxClients    = 200
	requestEvery  = 5 * time.Millisecond
	writeEvery    = 11 // requests
	valueSize     = 100
	openingTime   = 500 * time.Millisecond // over which the clients connect, and over which they join
)

const (
	// LongestJoin limits the time over which the members create their keys.
	LongestJoin = 10 * time.Second
	// LongestSettling limits the wait until the connected clients are served without a stall.
	LongestSettling = 10 * time.Second
)

// Library is a group of clients of the store's own library. They share no key and no connection with the load.
type Library struct {
	about   driver.Library
	timeout time.Duration
	key     string // that all clients write and read
	value   []byte
	clients []driver.LibraryClient
	members []driver.LibraryMember // the first clients
	silent  bool                   // the leader will go silent

	remedied      *Library // a second group with the driver's remedy, or nil
	remedyError   error    // why that group could not be opened
	leaderAccepts atomic.Bool

	began   time.Time       // when the first request was due
	life    context.Context // ends with Close
	stop    context.CancelFunc
	sending sync.WaitGroup

	mu       sync.Mutex
	outcomes []outcome     // of each request so far
	paused   time.Duration // the longest time for which this process could not send
}

type outcome struct {
	latency       time.Duration // from the intended start
	ended, served bool
	err           error
}

// OpenLibrary connects the clients to a healthy cluster, starts their requests, and lets the members among
// them create their ephemeral keys. If the driver knows a remedy, a second group has it. OpenLibrary returns
// once the clients have settled. It leaves keys behind, so it rejects an existing cluster.
func OpenLibrary(ctx context.Context, d driver.LibraryOpener, setup driver.Setup, r LibraryRequest) (*Library, error) {
	if setup.External {
		return nil, errors.New("the cluster is external")
	}
	var remedied *Library
	var remedyError error
	var opening sync.WaitGroup
	remedy := d.Library(setup).RemedyOption
	if remedy != "" {
		opening.Go(func() { remedied, remedyError = openGroup(ctx, d, withOptions(setup, remedy), r, "remedy") })
	}
	l, err := openGroup(ctx, d, setup, r, "library")
	opening.Wait()
	opened := time.Now()
	if err == nil {
		err = l.settle(ctx, opened)
	}
	if err != nil {
		l.Close()
		remedied.Close()
		return nil, err
	}
	if remedyError == nil && remedied != nil {
		remedyError = remedied.settle(ctx, opened)
	}
	if remedyError != nil {
		remedied.Close()
		l.remedyError = remedyError
		return l, nil
	}
	l.remedied = remedied
	return l, nil
}

var errUnsettled = fmt.Errorf("requests to the healthy cluster still failed or stalled after %v", LongestSettling)

// settle waits until the clients have kept their rate for as long as a recovery requires. Otherwise the backlog
// of their connecting would count as an effect of the failure.
func (l *Library) settle(ctx context.Context, opened time.Time) error {
	for {
		_, disrupted := l.lastDisruption(opened)
		waited := time.Since(opened)
		if waited >= disrupted+load.FailoverCalm {
			return nil
		}
		if waited >= LongestSettling {
			return errUnsettled
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(observeEvery):
		}
	}
}

// withOptions applies options in the form of [driver.Library.RemedyOption].
func withOptions(setup driver.Setup, options string) driver.Setup {
	applied := map[string]string{}
	maps.Copy(applied, setup.Options)
	for option := range strings.FieldsSeq(options) {
		name, value := splitOption(option)
		applied[name] = value
	}
	setup.Options = applied
	return setup
}

func splitOption(option string) (name, value string) {
	_, option, _ = strings.Cut(option, ".")
	name, value, _ = strings.Cut(option, "=")
	return name, value
}

// NameRemedy returns a short name, such as "keepalive", for a [driver.Library.RemedyOption].
func NameRemedy(options string) string {
	var names []string
	for option := range strings.FieldsSeq(options) {
		name, _ := splitOption(option)
		names = append(names, strings.TrimPrefix(name, "client-"))
	}
	return strings.Join(names, " and ")
}

func openGroup(ctx context.Context, d driver.LibraryOpener, setup driver.Setup, r LibraryRequest, name string) (*Library, error) {
	l := newGroup(d.Library(setup), setup, r, name)
	err := l.begin(ctx, d, setup)
	if err == nil {
		err = l.join(ctx, r)
	}
	if err != nil {
		l.Close()
		return nil, err
	}
	return l, nil
}

func newGroup(about driver.Library, setup driver.Setup, r LibraryRequest, name string) *Library {
	l := &Library{
		about:   about,
		timeout: setup.Timeout,
		silent:  r.Silent,
		key:     fmt.Sprintf("%s/failover-%s-%d", setup.Root(), name, time.Now().UnixNano()),
		value:   make([]byte, valueSize),
		clients: make([]driver.LibraryClient, min(max(r.Members, fewestClients), maxClients)),
	}
	l.life, l.stop = context.WithCancel(context.Background())
	return l
}

// begin connects the clients, and starts their requests.
func (l *Library) begin(ctx context.Context, d driver.LibraryOpener, setup driver.Setup) error {
	err := spread(ctx, len(l.clients), openingTime, func(ctx context.Context, number int) error { return l.connect(ctx, d, setup, number) })
	if err != nil {
		return err
	}
	l.began = time.Now()
	l.sending.Go(func() { l.send(l.life) })
	return nil
}

// spread starts n calls evenly over a period, and waits for them. It stops at the first error.
func spread(ctx context.Context, n int, over time.Duration, call func(context.Context, int) error) error {
	group, calling := errgroup.WithContext(ctx)
	for i := 0; i < n && calling.Err() == nil; i++ {
		group.Go(func() error { return call(calling, i) })
		time.Sleep(over / time.Duration(n))
	}
	return cmp.Or(group.Wait(), ctx.Err())
}

// connect opens one client and tries it, because a client that never works would look like one that
// never recovers.
func (l *Library) connect(ctx context.Context, d driver.LibraryOpener, setup driver.Setup, number int) error {
	client, err := d.OpenLibraryClient(ctx, setup)
	if err != nil {
		return fmt.Errorf("open a client: %w", err)
	}
	l.clients[number] = client
	err = client.Put(ctx, l.key, l.value)
	if err != nil {
		return fmt.Errorf("write %s: %w", l.key, err)
	}
	// A read may lag behind the first write.
	err = driver.PollRecovery(ctx, func(ctx context.Context) error { return client.Get(ctx, l.key) })
	if err != nil {
		return fmt.Errorf("read %s: %w", l.key, err)
	}
	return nil
}

// join creates the ephemeral keys. Whether a lease outlasts a silent leader depends on when it was last
// renewed, so the members then join over a whole interval of renewals. Fresh leases would flatter the library.
func (l *Library) join(ctx context.Context, r LibraryRequest) error {
	for _, client := range l.clients {
		if member, ok := client.(driver.LibraryMember); ok && len(l.members) < r.Members {
			l.members = append(l.members, member)
		}
	}
	over := openingTime
	if r.Silent {
		over = min(max(over, l.about.RenewalInterval), LongestJoin)
	}
	return spread(ctx, len(l.members), over, func(ctx context.Context, number int) error {
		err := l.members[number].Join(ctx, l.memberKey(number))
		if err != nil {
			return fmt.Errorf("create an ephemeral key: %w", err)
		}
		return nil
	})
}

func (l *Library) memberKey(number int) string { return fmt.Sprintf("%s-%d", l.key, number) }

func (l *Library) due(request int) time.Time {
	return l.began.Add(time.Duration(request) * requestEvery)
}

// send starts each request on time, however many are in flight.
func (l *Library) send(ctx context.Context) {
	for n := 0; ctx.Err() == nil; n++ {
		l.mu.Lock()
		l.outcomes = append(l.outcomes, outcome{})
		l.paused = max(l.paused, time.Since(l.due(n)))
		l.mu.Unlock()
		l.sending.Go(func() { l.request(ctx, n) })
		time.Sleep(time.Until(l.due(n + 1)))
	}
}

func (l *Library) request(ctx context.Context, n int) {
	ctx, cancel := context.WithDeadline(ctx, l.due(n).Add(l.timeout))
	defer cancel()
	client := l.clients[n%len(l.clients)]
	var err error
	if n%writeEvery == 0 {
		err = client.Put(ctx, l.key, l.value)
	} else {
		err = client.Get(ctx, l.key)
	}
	latency := time.Since(l.due(n))
	l.mu.Lock()
	defer l.mu.Unlock()
	l.outcomes[n] = outcome{latency: latency, ended: true, served: err == nil && latency <= l.timeout, err: err}
}

// Close stops the requests and closes the clients. The receiver may be nil.
func (l *Library) Close() {
	if l == nil {
		return
	}
	l.stop()
	var closing sync.WaitGroup
	closing.Go(l.remedied.Close)
	for _, client := range l.clients {
		if client != nil {
			closing.Go(func() { _ = client.Close() }) // a session that cannot be ended expires
		}
	}
	closing.Wait()
	l.sending.Wait()
}
