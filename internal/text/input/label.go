package input

import (
	"errors"
	"fmt"
	"unicode/utf8"

	"golang.org/x/text/unicode/norm"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// Label validates a label and returns it in normal form. The key is a name. The
// value is free text, which may have several lines, such as a commit message.
func Label(key, value string) (string, string, error) {
	key, err := Name("label key", key)
	if err != nil {
		return "", "", err
	}
	if key == "" {
		return "", "", errors.New("label key is empty")
	}
	if err := Value(value); err != nil {
		return "", "", fmt.Errorf("label %s: %w", Quote(key), err)
	}
	return key, norm.NFC.String(Trim(value)), nil
}

// Value validates free text that will be archived as JSON. JSON encoding replaces invalid
// bytes, which would make different values equal.
func Value(s string) error {
	if err := limits.ValueLength.Check(int64(len(s))); err != nil {
		return err
	}
	if !utf8.ValidString(s) {
		return fmt.Errorf("value %s is not valid UTF-8", Quote(s))
	}
	return nil
}
