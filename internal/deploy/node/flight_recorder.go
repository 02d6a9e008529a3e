package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// recordingFile is the file in the node's directory that holds the latest flight recording.
const recordingFile = "phase.jfr"

// recordFlight profiles a JVM with Java Flight Recorder. The recording is lost if the JVM
// restarts.
func (m *member) recordFlight(ctx context.Context, end <-chan struct{}) (Capture, error) {
	jvm := m.main()
	if jvm == nil {
		return Capture{}, errDown
	}
	// The JVM drops the oldest data beyond maxsize, in chunks of about 12 MB.
	if err := m.jcmd(ctx, jvm, fmt.Sprintf("JFR.start name=phase settings=profile maxsize=%d", limits.RecordingSize.Max/2), "Started recording"); err != nil {
		return Capture{}, err
	}
	select {
	case <-end:
	case <-ctx.Done():
		return Capture{}, ctx.Err()
	}
	switch now := m.main(); {
	case now == nil:
		return Capture{}, errDown
	case now != jvm:
		return Capture{}, errRestarted
	}
	if err := m.jcmd(ctx, jvm, "JFR.stop name=phase filename="+recordingFile, "Stopped recording"); err != nil {
		return Capture{}, err
	}
	path := filepath.Join(m.place.Dir, recordingFile)
	recording, err := m.host.ReadFile(ctx, path, 0, limits.RecordingSize.Int()+1)
	if err = errors.Join(err, m.host.RemoveFolder(ctx, path)); err != nil {
		return Capture{}, err
	}
	if len(recording) > limits.RecordingSize.Int() {
		return Capture{}, limits.RecordingSize.Exceeded()
	}
	return Capture{Parts: [][]byte{recording}}, nil
}

// attachSocket returns the socket on which a HotSpot JVM accepts commands from its own user.
func attachSocket(jvm *nodeProcess) string { return fmt.Sprintf("/tmp/.java_pid%d", jvm.ID()) }

// jcmd runs a JVM diagnostic command and checks its output. It uses version 1 of the
// attach protocol directly, because a Java runtime does not include the jcmd tool.
func (m *member) jcmd(ctx context.Context, jvm *nodeProcess, command, expect string) error {
	conn, err := m.host.Dial(ctx, "unix", attachSocket(jvm))
	if err != nil {
		return fmt.Errorf("attach to the JVM: %w", err)
	}
	defer conn.Close()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	if _, err := io.WriteString(conn, "1\x00jcmd\x00"+command+"\x00\x00\x00"); err != nil {
		return fmt.Errorf("attach to the JVM: %w", err)
	}
	answer, err := io.ReadAll(io.LimitReader(conn, maxAnswer))
	if err != nil {
		return fmt.Errorf("the JVM did not answer: %w", err)
	}
	if _, output, _ := strings.Cut(string(answer), "\n"); !strings.Contains(output, expect) { // the first line is a status
		return fmt.Errorf("the JVM answered %.200q", output)
	}
	return nil
}

// removeAttachSockets removes the sockets that the node's killed JVMs left behind.
func (m *member) removeAttachSockets(ctx context.Context) {
	m.mu.Lock()
	sockets := m.sockets
	m.mu.Unlock()
	for _, socket := range sockets {
		_ = m.host.RemoveFolder(ctx, socket) // fails if the host is lost
	}
}
