// Package migrations holds the archive's schema: SQL files, embedded, each
// applied once and in the order of their numbers. One that has been released
// is never edited; README.md describes the result. Runs are sealed by what
// their rows hold: a column that is added is null in those that are there, and values
// that were archived stay as they are. A file is executed whole, in the transaction of the
// upgrade, so it has no Down section.
//
// Users add their own objects to archives. A new table, index, view or trigger therefore has
// a name that begins with benchctl_, and no table or view of schema 23 gains a column.
package migrations

import "embed"

// FS holds the migrations, named NNNNN_name.sql.
//
//go:embed *.sql
var FS embed.FS
