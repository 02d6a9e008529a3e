package raftstore

import (
	"context"
	"errors"
	"fmt"
)

// Class is the outcome of a command. The numbers are part of the protocol.
type Class byte

// Success, and the classes of failures.
const (
	OK          Class = iota
	Exists            // the key exists, but the command requires it to be absent
	NotFound          // the key is absent, but the command requires it to exist
	Timeout           // timed out; the command may or may not have taken effect
	Unavailable       // no node could execute the command, or the connection was lost
	Conflict          // the key's version does not match
	Malformed         // the command is invalid
)

// classMoved is the response to a forwarded command that reached a node which is not the
// leader.
const classMoved Class = 99

func (c Class) String() string {
	switch c {
	case OK:
		return "ok"
	case Exists:
		return "exists"
	case NotFound:
		return "not-found"
	case Timeout:
		return "timeout"
	case Unavailable:
		return "unavailable"
	case Conflict:
		return "conflict"
	case Malformed:
		return "malformed"
	case classMoved:
		return "moved"
	}
	return fmt.Sprintf("class %d", byte(c))
}

// Error describes a failed command.
type Error struct {
	Class  Class
	Detail string // the cause; empty if the class is explanation enough
}

func (e *Error) Error() string {
	if e.Detail == "" {
		return e.Class.String()
	}
	return e.Detail
}

// These errors are common in normal operation, so they are preallocated.
var (
	errExists   = &Error{Class: Exists}
	errNotFound = &Error{Class: NotFound}
	errConflict = &Error{Class: Conflict}
)

// errNotLeader means that this node definitely did not execute the command.
var errNotLeader = errors.New("not the leader")

// classify converts a command's error to a result.
func classify(err error) result {
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return result{class: Timeout, detail: "no answer in time"}
	case errors.Is(err, errFrame):
		return result{class: Malformed, detail: "the server does not speak raftembed's protocol: " + err.Error()}
	case errors.Is(err, errNotLeader):
		return result{class: Unavailable, detail: "there is no leader"}
	}
	return result{class: Unavailable, detail: err.Error()}
}

// failure returns the result's error, or nil on success.
func (r *result) failure() error {
	switch {
	case r.class == OK:
		return nil
	case r.detail != "":
		return &Error{r.class, r.detail}
	}
	switch r.class {
	case Exists:
		return errExists
	case NotFound:
		return errNotFound
	case Conflict:
		return errConflict
	}
	return &Error{Class: r.class}
}
