package archive

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"time"

	"github.com/benchctl/benchctl/internal/archive/rowbatch"
	"github.com/benchctl/benchctl/internal/archive/sqlext"
	"github.com/benchctl/benchctl/internal/model/memo"
	"github.com/benchctl/benchctl/internal/model/record"
	"github.com/benchctl/benchctl/internal/text/usererr"
)

// Archive is an open archive. It is safe for concurrent use.
type Archive struct {
	path    string
	writer  *sql.DB // one connection; nil if opened read-only
	reader  *sql.DB
	changes Changes
	schema  int64             // the file's version, which is older than Schema only if opened read-only
	tidy    bool              // readers may have created -wal and -shm files
	tell    func(locked bool) // called when a wait for another writer begins or ends
	alive   io.Closer         // a lock that tells processes in other containers that this process is alive
	writing io.Closer         // a lock that tells other processes that the log has a writer
	lost    string
	watched *watchedFile // nil until WatchFile

	onDamage      func(Problem)
	removedRanges atomic.Int64 // see noticeRemoval

	mu   sync.Mutex
	open map[*RunWriter]struct{}
	left []int64 // corrupt runs that reads skip

	checked    map[string]tableCheck                // by table: see sound
	knownCosts memo.Table[sealedRun, []record.Cost] // see Costs

	// The shared rows that this process has stored for its runs: see restoreShared.
	environments []record.Environment
	workloads    []record.Workload
}

// Changes describes how Open modified an archive.
type Changes struct {
	From    int64   // the previous schema version; 0 for a new archive
	Settled []int64 // runs that were marked as interrupted because their process had died
}

// Open opens the archive at path for reading and writing. It creates the file if
// necessary, migrates its schema, and marks runs whose process has died as interrupted.
// It also stores the [Archive.Evidence] of sizing runs that lack it.
func Open(ctx context.Context, path string) (*Archive, error) {
	a, err := openWriter(ctx, path)
	if err != nil {
		return nil, err
	}
	settling, cancel := context.WithTimeout(ctx, busyTimeout)
	defer cancel()
	if err := a.settleOrphans(settling); err != nil {
		return nil, errors.Join(err, a.Close())
	}
	err = a.addEvidence(ctx)
	if err != nil {
		return nil, errors.Join(err, a.Close())
	}
	return a, nil
}

// registerTables adds the virtual tables and the aggregates in C to every connection opened afterwards.
func registerTables() error {
	return errors.Join(sqlext.RegisterSamplesTable(), rowbatch.Register(), sqlext.RegisterAggregates())
}

func openWriter(ctx context.Context, path string) (*Archive, error) {
	if err := registerTables(); err != nil {
		return nil, err
	}
	if err := checkWritable(path); err != nil {
		return nil, err
	}
	if err := checkLog(ctx, path); err != nil {
		return nil, err
	}
	// The next write destroys the evidence of lost transactions.
	log, err := readLog(path)
	if err != nil {
		return nil, explain(path, "open", err)
	}
	from, err := prepare(ctx, path)
	if err != nil {
		return nil, explain(path, "open", err)
	}
	writer, err := connect(path, fmt.Sprintf("mode=rw&_txlock=immediate&_foreign_keys=true&_busy_timeout=%d", lockPoll.Milliseconds()), 1)
	if err != nil {
		return nil, explain(path, "open", err)
	}
	reader, err := connectReaders(path)
	if err != nil {
		return nil, errors.Join(explain(path, "open", err), writer.Close())
	}
	a := &Archive{
		path:    path,
		writer:  writer,
		reader:  reader,
		schema:  Schema,
		changes: Changes{From: from},
		writing: markWriter(resolveLinks(path)),
		lost:    log.lostSome(),
		open:    map[*RunWriter]struct{}{},
	}
	if me, _, err := self(ctx); err == nil { // BeginRun reports the error
		a.alive = holdLock(filepath.Dir(path), me.key())
	}
	a.noticeRemoval()
	return a, nil
}

// OpenReadOnly opens the archive at path for reading. It never modifies the file, so it
// neither migrates the schema nor finishes orphaned runs. Queries on an older schema see
// the tables as they are in the current schema.
func OpenReadOnly(ctx context.Context, path string) (*Archive, error) {
	if err := checkFile(path); errors.Is(err, os.ErrNotExist) {
		return nil, missing(path, "")
	} else if err != nil {
		return nil, err
	}
	if err := checkLog(ctx, path); err != nil {
		return nil, err
	}
	a, err := openReader(ctx, path, connectAsAllowed)
	if err != nil {
		return nil, err
	}
	if stampOf(resolveLinks(path)+"-wal").size <= small { // scanning a large log takes too long
		found, err := readLog(path)
		if err != nil {
			return nil, errors.Join(unopened(path, err), a.Close())
		}
		a.lost = found.lostSome()
	}
	return a, nil
}

// openReader opens an archive for reading without checking its log.
func openReader(ctx context.Context, path string, connectPool func(path string) (*sql.DB, error)) (*Archive, error) {
	if err := registerTables(); err != nil {
		return nil, err
	}
	alone := !beside(path, "-wal")
	reader, err := connectPool(path)
	if err != nil {
		return nil, unopened(path, err)
	}
	a := &Archive{path: path, reader: reader, tidy: alone}
	version, err := identify(ctx, path, reader)
	if err == nil && version == 0 {
		err = missing(path, ", only an empty file")
	}
	if err != nil {
		return nil, errors.Join(unopened(path, err), a.Close())
	}
	a.schema = version
	a.noticeRemoval()
	return a, nil
}

// NeedsUpgrade reports whether the archive had an older schema when it was opened read-only,
// so that Open would upgrade it.
func (a *Archive) NeedsUpgrade() bool { return a.schema < Schema }

func missing(path, but string) error {
	return usererr.With(usererr.CreateArchive, archiveErrorf(ErrMissing, "no archive at %s%s", path, but))
}

func beside(path, suffix string) bool {
	_, err := os.Stat(path + suffix)
	return err == nil
}

// Changes returns the modifications that Open made.
func (a *Archive) Changes() Changes { return a.changes }

// Lost describes the committed transactions that were lost because the write-ahead log is
// corrupt. The result is normally empty. Opening the archive for writing destroys the
// evidence, so later opens cannot detect the loss.
func (a *Archive) Lost() string { return a.lost }

// Path returns the path that was used to open the archive.
func (a *Archive) Path() string { return a.path }

// Close closes the archive. Runs that are still being written are archived as
// interrupted. It may be called twice.
func (a *Archive) Close() error {
	var errs []error
	for _, w := range a.unfinished() {
		errs = append(errs, w.Finish(context.Background(), record.Interrupted, "the archive was closed while the run was in progress"))
	}
	moved := a.CheckFile() != nil // check now, while the -wal and -shm files are open and can be identified
	// Close the writer last, because the last connection removes the side files.
	errs = append(errs, a.reader.Close())
	if a.writer != nil {
		if !moved {
			a.checkpoint()
		}
		errs = append(errs, a.writer.Close())
	}
	if (a.tidy || a.writer != nil) && !moved { // the writer may have written nothing
		tidy(a.path)
	}
	for _, lock := range []io.Closer{a.alive, a.writing} {
		if lock != nil {
			errs = append(errs, lock.Close())
		}
	}
	a.alive, a.writing = nil, nil
	return errors.Join(errs...)
}

// checkpoint moves the commits from the write-ahead log to the archive's file, so that a copy of
// that file alone has them. SQLite does that itself only when the last connection closes. If a
// reader holds an older snapshot for longer than the wait, the commits stay safely in the log.
func (a *Archive) checkpoint() {
	const wait, pause = 5 * time.Second, 20 * time.Millisecond
	target := -1 // the frames that other writers add later are theirs to move
	for deadline := time.Now().Add(wait); time.Now().Before(deadline); time.Sleep(pause) {
		var busy, frames, moved int
		if err := a.writer.QueryRow("pragma wal_checkpoint(passive)").Scan(&busy, &frames, &moved); err != nil {
			return
		}
		if target < 0 || busy == 0 && frames < target { // the log is shorter after it has been restarted
			target = frames
		}
		if busy == 0 && moved >= target {
			// An empty log spares later commands checkLog. If the log is in use, it stays.
			_, _ = a.writer.Exec("pragma busy_timeout = 0; pragma wal_checkpoint(truncate)")
			return
		}
	}
}

func (a *Archive) unfinished() []*RunWriter {
	a.mu.Lock()
	defer a.mu.Unlock()
	var writers []*RunWriter
	for w := range a.open {
		writers = append(writers, w)
	}
	return writers
}
