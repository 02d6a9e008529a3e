package main

import (
	"bytes"
	"fmt"
	"io"

	"github.com/benchctl/benchctl/cmd/benchctl/internal/ownfile"
	"github.com/benchctl/benchctl/core/report"
)

// fileWriter writes a file and returns its path. It is [writeNamed] or [app.writeOwn].
type fileWriter func(path string, write func(io.Writer) error) (written string, err error)

// writeNamed writes a file whose name the user gave, and so replaces any file of that name.
func writeNamed(path string, write func(io.Writer) error) (string, error) {
	return path, create(path, write)
}

// writeOwn writes a file whose name benchctl chose. If a user's file has that name, it warns and
// uses another name.
func (a *app) writeOwn(path string, write func(io.Writer) error) (string, error) {
	var content bytes.Buffer
	err := write(&content)
	if err != nil {
		return "", fmt.Errorf("write %s: %w", path, err)
	}
	buffered := writing(content.Bytes())
	path, err = a.claim(path, buffered)
	if err != nil {
		return "", err
	}
	return path, create(path, buffered)
}

// streamOwn is like [app.writeOwn], but calls write twice instead of buffering the content.
func (a *app) streamOwn(path string, write func(io.Writer) error) (string, error) {
	path, err := a.claim(path, write)
	if err != nil {
		return "", err
	}
	return path, stream(path, write)
}

// writerFor returns the writer for a file that has a default name unless a flag gives one.
func (a *app) writerFor(given string) fileWriter {
	if given == "" {
		return a.writeOwn
	}
	return writeNamed
}

// claim chooses the path for the content that write produces, and lists it as benchctl's own.
func (a *app) claim(path string, write func(io.Writer) error) (string, error) {
	sum, err := ownfile.Checksum(write)
	if err != nil {
		return "", fmt.Errorf("write %s: %w", path, err)
	}
	var notes []string
	destination := ownfile.Destination(path, sum)
	if destination != path {
		notes = append(notes, fmt.Sprintf("kept %s, which is not benchctl's file or was edited: the new file is %s", path, destination))
	}
	err = ownfile.Record(destination, sum)
	if err != nil {
		notes = append(notes, fmt.Sprintf("cannot list %s as benchctl's own file: %v", destination, err))
	}
	report.Notes(a.stderr, "!", notes)
	return destination, nil
}

// writing returns a function that writes content.
func writing(content []byte) func(io.Writer) error {
	return func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	}
}
