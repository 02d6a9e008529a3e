package postgres

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/benchctl/benchctl/core/driver"
)

// farewellWithin bounds the last messages of a connection, and the cancellation of its statement.
const farewellWithin = 500 * time.Millisecond

var binaryFormat = []int16{1}

// conn is a connection that is opened again after a failure. It exchanges pgx's protocol messages
// directly, because the layers above them allocate and start a timer for each statement.
type conn struct {
	store   *store
	standby int  // for stale reads, the index of the preferred standby; otherwise toPrimary
	moves   int  // failures so far, each of which moves stale reads to the next server
	reports bool // it executes operations, so its losses are incidents
	lost    bool

	link
}

const toPrimary = -1

// link is the state that ends with a network connection.
type link struct {
	pg     *pgconn.PgConn // nil while there is no connection
	server *server
	bind   pgproto3.Bind

	prepared, preparing uint64 // bit sets of the statements that are prepared, and that the request in flight prepares
	unanswered          int    // transactions whose end the server has not reported
	inTransaction       bool
	matched             bool            // the last statement returned or changed a row
	notifications       []string        // payloads that have not been handled
	locks               map[string]bool // prefixes of the advisory locks that are held
}

// connect opens the connection unless it is open. Stale reads try every server once.
func (c *conn) connect(ctx context.Context) error {
	if c.pg != nil && c.standby == toPrimary && c.server != c.store.current.Load() {
		c.drop()
	}
	if c.pg != nil {
		return nil
	}
	settings := ownSettings
	if c.reports {
		settings = c.store.settings
	}
	var err error
	candidates := c.store.candidates(c.standby)
	for range candidates {
		c.server = candidates[c.moves%len(candidates)]
		c.pg, err = c.server.connect(ctx, c.standby == toPrimary, settings)
		if err == nil {
			break
		}
		c.moves++
		if ctx.Err() != nil {
			break
		}
	}
	if err == nil && c.lost {
		c.lost = false
		c.store.Tell(driver.SessionResumed, c.server.endpoint, "")
	}
	return err
}

// queue adds a statement to the next request. Its first use prepares it, in the same round trip.
func (c *conn) queue(s statement, parameters ...[]byte) {
	frontend := c.pg.Frontend()
	c.bind.PreparedStatement = strconv.Itoa(int(s)) // small numbers do not allocate
	if (c.prepared|c.preparing)&(1<<s) == 0 {
		c.preparing |= 1 << s
		frontend.SendClose(&pgproto3.Close{ObjectType: 'S', Name: c.bind.PreparedStatement}) // a failed request may have prepared it
		frontend.SendParse(&pgproto3.Parse{Name: c.bind.PreparedStatement, Query: c.store.statements[s]})
	}
	c.bind.ParameterFormatCodes = binaryFormat
	c.bind.ResultFormatCodes = binaryFormat
	c.bind.Parameters = c.bind.Parameters[:0]
	for _, parameter := range parameters {
		if parameter == nil { // it would mean NULL
			parameter = []byte{}
		}
		c.bind.Parameters = append(c.bind.Parameters, parameter)
	}
	frontend.SendBind(&c.bind)
	frontend.SendExecute(executeAll)
	clear(c.bind.Parameters)
}

var executeAll = &pgproto3.Execute{}

// commit ends the implicit transaction of the statements queued so far.
func (c *conn) commit() {
	c.pg.Frontend().SendSync(&pgproto3.Sync{})
	c.unanswered++
}

// send commits and sends the queued statements.
func (c *conn) send() error {
	c.commit()
	return c.pg.Frontend().Flush()
}

// rowFunc receives the columns of a row, which are valid only during the call.
type rowFunc func(columns [][]byte)

// roundTrip sends the queued statements and receives their results. The function `row` may be nil.
func (c *conn) roundTrip(row rowFunc) error {
	err := c.send()
	if err != nil {
		return err
	}
	return c.receive(row)
}

// receive reads the results of all that was sent, and returns the first error. It can be called again after
// an interruption.
func (c *conn) receive(row rowFunc) error {
	var failure error
	for c.unanswered > 0 {
		reported, err := c.receiveMessage(row)
		failure = cmp.Or(failure, reported)
		if err != nil {
			return cmp.Or(failure, err)
		}
	}
	if failure == nil {
		c.prepared |= c.preparing
	}
	c.preparing = 0
	return failure
}

// receiveMessage handles one message. It returns a failure that the server reported, or that of the connection.
func (c *conn) receiveMessage(row rowFunc) (reported, err error) {
	message, err := c.pg.Frontend().Receive()
	switch m := message.(type) {
	case *pgproto3.DataRow:
		if row != nil {
			row(m.Values)
		}
	case *pgproto3.CommandComplete:
		c.matched = !bytes.HasSuffix(m.CommandTag, []byte(" 0")) // a tag ends with the number of rows
	case *pgproto3.ReadyForQuery:
		c.unanswered--
		c.inTransaction = m.TxStatus != 'I' // I stands for idle
	case *pgproto3.NotificationResponse:
		c.notifications = append(c.notifications, m.Payload)
	case *pgproto3.ErrorResponse:
		reported = pgconn.ErrorResponseToPgError(m)
	case *pgproto3.NoticeResponse:
		if m.Routine == standbyWaitRoutine {
			reported = errNotReplicated
		}
	}
	return reported, err
}

// drop gives up a connection in an unknown state. It cancels the statement in flight, which could otherwise
// wait for a lock or a standby indefinitely, and occupy one of the server's connections.
func (c *conn) drop() {
	if c.reports {
		c.lost = true
		c.store.Tell(driver.SessionLost, c.server.endpoint, "")
	}
	if len(c.locks) > 0 {
		c.store.Tell(driver.SessionExpired, c.server.endpoint, "advisory locks are gone")
	}
	pg := c.pg
	c.sever()
	c.moves++
	c.store.cancelling.RLock()
	go func() {
		defer c.store.cancelling.RUnlock()
		ctx, cancel := context.WithTimeout(context.Background(), 2*farewellWithin)
		defer cancel()
		_ = pg.CancelRequest(ctx) // the operation's outcome is reported as unknown in any case
	}()
}

// sever closes the socket without a message, as a crash would.
func (c *conn) sever() {
	if c.pg == nil {
		return
	}
	socket := c.pg.Conn()
	if secured, ok := socket.(*tls.Conn); ok {
		socket = secured.NetConn()
	}
	_ = socket.Close()
	c.link = link{}
}

// close logs out. The server first executes the statements that were sent.
func (c *conn) close() {
	if c.pg == nil {
		return
	}
	_ = c.pg.Conn().SetDeadline(time.Now().Add(farewellWithin))
	_ = c.pg.Close(context.Background())
	c.link = link{}
}
