package doozer

import (
	"bytes"
	"encoding/binary"
	"encoding/hex"
	"io"
	"net"
	"os"
	"strings"
	"sync"
	"testing"

	"github.com/benchctl/benchctl/core/driver"
)

// tape is the recording of the messages between the driver and a doozerd. For each
// connection, it lists the requests and responses in hexadecimal.
const tape = "testdata/conversation.txt"

// exchange is a request and its response, which is nil if none arrived.
type exchange struct{ request, response []byte }

func readTape(t testing.TB) (connections [][]exchange) {
	t.Helper()
	text, err := os.ReadFile(tape)
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		kind, digits, _ := strings.Cut(strings.TrimSpace(line), " ")
		message, err := hex.DecodeString(digits)
		if err != nil {
			t.Fatal(err)
		}
		last := len(connections) - 1
		switch kind {
		case "connection":
			connections = append(connections, nil)
		case ">":
			connections[last] = append(connections[last], exchange{request: message})
		case "<":
			connections[last][len(connections[last])-1].response = message
		}
	}
	return connections
}

// listen serves connections until the test ends, numbering them in order of arrival.
func listen(t *testing.T, serve func(number int, client net.Conn)) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var serving sync.WaitGroup
	serving.Go(func() {
		for number := 0; ; number++ {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			serving.Go(func() {
				defer client.Close()
				serve(number, client)
			})
		}
	})
	t.Cleanup(func() {
		listener.Close()
		serving.Wait()
	})
	return listener.Addr().String()
}

// replay serves the recorded responses, and fails the test if a request differs from the
// recording.
func replay(t *testing.T) string {
	connections := readTape(t)
	return listen(t, func(number int, client net.Conn) {
		if number >= len(connections) {
			t.Errorf("got more than the %d recorded connections", len(connections))
			return
		}
		for i, recorded := range connections[number] {
			request, err := receive(client)
			if err != nil {
				return
			}
			if bytes.Equal(recorded.request, syncAt(never)) { // the recording has this file at the top level, not below the key prefix
				recorded.request = syncAt(driver.DefaultKeyPrefix + never)
			}
			if !bytes.Equal(request, recorded.request) {
				t.Errorf("connection %d, request %d: got %x, want %x", number, i, request, recorded.request)
				return
			}
			if recorded.response != nil && send(client, recorded.response) != nil {
				return
			}
		}
		_, _ = io.Copy(io.Discard, client) // wait until the client closes the connection
	})
}

// syncAt returns the request that catchUp sends for path.
func syncAt(path string) []byte {
	return request{verb: verbDel, path: []byte(path), rev: clobber}.append(nil)
}

// record proxies messages to a doozerd, and writes the recording when the test ends.
func record(t *testing.T, node string) string {
	var mu sync.Mutex
	connections := map[int]*strings.Builder{}
	t.Cleanup(func() {
		var text strings.Builder
		for number := range len(connections) {
			text.WriteString("connection\n" + connections[number].String())
		}
		if err := os.WriteFile(tape, []byte(text.String()), 0o644); err != nil {
			t.Error(err)
		}
	})
	return listen(t, func(number int, client net.Conn) {
		server, err := net.Dial("tcp", node)
		if err != nil {
			t.Error(err)
			return
		}
		messages := &strings.Builder{}
		mu.Lock()
		connections[number] = messages
		mu.Unlock()
		pass := func(sign string, from, to net.Conn) {
			defer to.Close()
			for {
				message, err := receive(from)
				if err != nil {
					return
				}
				mu.Lock()
				messages.WriteString(sign + " " + hex.EncodeToString(message) + "\n")
				mu.Unlock()
				if send(to, message) != nil {
					return
				}
			}
		}
		var answering sync.WaitGroup
		answering.Go(func() { pass("<", server, client) })
		pass(">", client, server)
		answering.Wait()
	})
}

func receive(from io.Reader) ([]byte, error) {
	var length [4]byte
	if _, err := io.ReadFull(from, length[:]); err != nil {
		return nil, err
	}
	message := make([]byte, binary.BigEndian.Uint32(length[:]))
	_, err := io.ReadFull(from, message)
	return message, err
}

func send(to io.Writer, message []byte) error {
	_, err := to.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(message))), message...))
	return err
}
