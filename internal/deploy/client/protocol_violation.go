package client

import (
	"errors"
	"fmt"

	"github.com/benchctl/benchctl/core/protocol/driverpb"
)

// violationError is a protocol violation by a plugin.
type violationError struct{ text string }

func (e *violationError) Error() string { return e.text }

func violationf(format string, args ...any) error {
	return &violationError{fmt.Sprintf(format, args...)}
}

// blame converts a protocol violation into an ErrPlugin, and returns other errors
// unchanged.
func (c *Client) blame(err error) error {
	if broken, ok := errors.AsType[*violationError](err); ok {
		return Failf(nil, "plugin %s breaks the protocol: %s: report this to the plugin's author", c.store, broken.text)
	}
	return err
}

func within(name, field, text string, maxBytes int) error {
	if len(text) > maxBytes {
		return violationf("%s has a %s of %d bytes, more than %d", name, field, len(text), maxBytes)
	}
	return nil
}

// nameOf returns the name of an event's protobuf message.
func nameOf(event *driverpb.RunEvent) string {
	fields := event.ProtoReflect()
	set := fields.WhichOneof(fields.Descriptor().Oneofs().Get(0))
	if set == nil {
		return "an unknown event"
	}
	return string(set.Message().Name())
}
