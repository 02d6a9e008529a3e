package protocol

import "github.com/benchctl/benchctl/internal/text/escape"

// Line sanitizes arbitrary text from a store or driver. The result is one short line of
// valid UTF-8 without control characters.
func Line(text string) string { return escape.Line(text) }
