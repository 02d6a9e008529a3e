package exchange

import (
	"bytes"
	"errors"
)

// ErrIsArchive matches the error for an SQLite database, which is merged and not imported.
var ErrIsArchive = errors.New("this is an SQLite database, such as an archive")

// binaryKinds lists files by their first bytes.
var binaryKinds = []struct{ magic, advice string }{
	{"PK\x03\x04", "a spreadsheet or another ZIP file: save the sheet as CSV, or unpack the file"},
	{"\xd0\xcf\x11\xe0", "an Excel workbook or another Office file: save the sheet as CSV"},
}

// identifyBinary says what a file is, if it is a known kind that is not text.
func identifyBinary(data []byte) error {
	if bytes.HasPrefix(data, []byte("SQLite format 3\x00")) {
		return ErrIsArchive
	}
	for _, k := range binaryKinds {
		if bytes.HasPrefix(data, []byte(k.magic)) {
			return errors.New("this is " + k.advice)
		}
	}
	return nil
}
