package archive

import (
	"github.com/mattn/go-sqlite3"

	"github.com/benchctl/benchctl/internal/text/limits"
)

// longest is the size limit in bytes for one value or row of a query. The largest value
// that benchctl writes is a chunk of about 2 MB.
var longest = limits.SQLValueSize.Int()

// confine restricts a connection to reading this archive. SQLite rejects any other
// statement before executing it.
func confine(c *sqlite3.SQLiteConn) error {
	if _, err := c.Exec("pragma query_only = true", nil); err != nil {
		return err
	}
	c.SetLimit(sqlite3.SQLITE_LIMIT_ATTACHED, 0)
	c.SetLimit(sqlite3.SQLITE_LIMIT_LENGTH, longest)
	c.RegisterAuthorizer(allow)
	return nil
}

// recursive is the authorizer code SQLITE_RECURSIVE, for recursive common table
// expressions. The driver does not define it.
const recursive = 33

// allow is the SQLite authorizer callback.
func allow(action int, object, argument, _ string) int {
	switch action {
	case sqlite3.SQLITE_SELECT, sqlite3.SQLITE_READ, recursive:
		return sqlite3.SQLITE_OK
	case sqlite3.SQLITE_FUNCTION:
		if argument != "load_extension" && argument != "fts3_tokenizer" {
			return sqlite3.SQLITE_OK
		}
	case sqlite3.SQLITE_PRAGMA:
		if takes, known := pragmas[object]; known && (takes || argument == "") {
			return sqlite3.SQLITE_OK
		}
	}
	return sqlite3.SQLITE_DENY
}

// pragmas lists the allowed read-only pragmas. The value is true if the pragma may take an
// argument (a table, an index or a row limit). For the other pragmas, an argument would
// change a setting.
var pragmas = map[string]bool{
	"application_id": false, "collation_list": false, "compile_options": false, "data_version": false, "database_list": false,
	"encoding": false, "freelist_count": false, "function_list": false, "journal_mode": false, "module_list": false,
	"page_count": false, "page_size": false, "pragma_list": false, "schema_version": false, "user_version": false,
	"foreign_key_check": true, "foreign_key_list": true, "index_info": true, "index_list": true, "index_xinfo": true,
	"integrity_check": true, "quick_check": true, "table_info": true, "table_list": true, "table_xinfo": true,
}
