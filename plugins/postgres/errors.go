package postgres

import (
	"errors"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/benchctl/benchctl/core/driver"
)

// standbyWaitRoutine is the server function that warns when a commit's wait for the standbys is cut short.
// The server then reports success. The warning has no code of its own, and its text depends on the locale.
const standbyWaitRoutine = "SyncRepWaitForLSN"

var (
	errNotReplicated = driver.Classed(driver.Unavailable, errors.New("the commit stopped waiting for the standbys, which may not have it"))
	errStandby       = errors.New("the server is a standby")
)

// SQLSTATE codes.
const (
	foreignKeyViolation   = "23503"
	uniqueViolation       = "23505"
	readOnlyTransaction   = "25006"
	loginRejected         = "28000"
	unknownDatabase       = "3D000"
	serializationFailure  = "40001" // also a conflict with a standby's recovery
	insufficientPrivilege = "42501"
	undefinedTable        = "42P01"
	diskFull              = "53100"
	queryCanceled         = "57014"
	noDataFound           = "P0002"
)

// sqlState returns the code of a server's error, or "" for any other error.
func sqlState(err error) string {
	if reported, ok := errors.AsType[*pgconn.PgError](err); ok {
		return reported.Code
	}
	return ""
}

// classify gives an error its class. Only the severity ERROR proves that the transaction was rolled back.
// After any other failure it may have committed.
func classify(err error) error {
	if err == nil {
		return nil
	}
	if _, classed := errors.AsType[*driver.Error](err); classed {
		return err
	}
	reported, ok := errors.AsType[*pgconn.PgError](err)
	if !ok {
		return driver.Classed(driver.Unavailable, err)
	}
	if reported.Code == diskFull {
		err = fmt.Errorf("%w: %w", driver.ErrNoSpace, err)
	}
	if reported.SeverityUnlocalized != "ERROR" {
		return driver.Classed(driver.Unavailable, err)
	}
	switch reported.Code {
	case uniqueViolation:
		return driver.ErrExists
	case noDataFound:
		return driver.ErrNotFound
	case queryCanceled:
		return driver.Classed(driver.Timeout, err)
	case foreignKeyViolation, readOnlyTransaction, serializationFailure: // the first means that the lease has expired
		return driver.Classed(driver.Unavailable, err)
	}
	return driver.Classed(driver.Other, err)
}

// unreachable reports whether an error may go away with another connection.
func unreachable(err error) bool {
	class := driver.Classify(err)
	return class == driver.Unavailable || class == driver.Timeout
}

// markRefusal marks the errors of a login or a permission, which retrying cannot fix.
func markRefusal(err error) error {
	const invalidAuthorization = "28" // a class of codes
	code := sqlState(err)
	if strings.HasPrefix(code, invalidAuthorization) || code == unknownDatabase || code == insufficientPrivilege {
		return driver.Refused(err)
	}
	return err
}
