// The virtual table `samples` has one row per sample. It iterates over the chunks
// with an ordinary statement on the same connection (the "walk"), calls Go to decode
// one chunk at a time, and serves the columns from the decoded array.
//
// A query that reads the hidden columns gets one row of latency totals per chunk
// instead, because stepping SQLite to a sample costs more than decoding the sample.
//
// A corrupt index can silently omit chunks. The walk therefore visits every chunk of
// a run, including those that the query filters out, which is cheap because they are
// not decoded. It checks that the chunks are contiguous, that their counts match the
// phases table, and that no phase is missing.

#include "table.h"
#include "sqlite.h"
#include "_cgo_export.h"

#include <stdlib.h>
#include <string.h>

// The columns of the table.
enum { RUN, PHASE, THREAD, SEQ, OP, STATUS, INTENDED, START, LATENCY, WARMUP, COUNT, LEAST, MOST, SUM };

// Column sets, in the format of SQLite's mask of used columns.
#define OF_SAMPLES ((uint64_t)(1 << SEQ | 1 << OP | 1 << STATUS | 1 << INTENDED | 1 << START | 1 << LATENCY))
#define OF_CHUNKS ((uint64_t)(1 << COUNT | 1 << LEAST | 1 << MOST | 1 << SUM))

// The columns of the walk over the chunks.
enum {
    CHUNK_ID, CHUNK_RUN, CHUNK_PHASE, CHUNK_THREAD, CHUNK_FIRST, CHUNK_COUNT, CHUNK_DATA,
    PHASE_NAME, PHASE_WARMUP, PHASE_SAMPLES, RUN_ENDED, WANTED
};

#define WALK \
    "select c.id, c.run_id, c.phase, c.thread, c.first, c.count, c.data, p.name, p.warmup, p.samples, r.ended_at is not null"

#define CHUNKS \
    " from chunks c left join phases p on p.run_id = c.run_id and p.phase = c.phase left join runs r on r.id = c.run_id"

#define ORDER " order by c.run_id, c.phase, c.thread, c.first"

// Selects the number of phases that have samples, and the first run that was pruned.
#define PHASES \
    "select count(iif(r.pruned_at is null, 1, null)), min(r.pruned_at), r.id" \
    " from phases p join runs r on r.id = p.run_id where r.ended_at is not null and p.samples > 0"

// The conditions that are pushed down to the walk, one per bit of the index number.
static const struct {
    int column;
    const char *condition;
    double share; // estimated fraction of chunks that match
} pushed[] = {
    {RUN, "c.run_id = ?", 0.01},
    {PHASE, "p.name = ?", 0.3},
    {THREAD, "c.thread = ?", 0.1},
};
enum { PUSHED = sizeof pushed / sizeof pushed[0], WHOLE_CHUNKS = 1 << PUSHED };

typedef struct {
    sqlite3_vtab base;
    sqlite3 *db;
} table;

typedef struct {
    sqlite3_vtab_cursor base;
    sqlite3_stmt *walk;
    sqlite3_stmt *phases; // counts the phases with samples that the walk should visit
    int done;
    int64_t chunk, run, thread, first;
    int64_t phase_number, next; // expected position of the next chunk
    int64_t counted, said;      // samples seen and expected in the phase; said is -1 if unknown
    int64_t met;                // phases with samples visited so far
    char *phase; // copied, because rows outlive the walk's current step
    int phase_size;
    int64_t warmup;
    int at, count, room; // position, length and capacity of samples
    benchctl_sample *samples;
    int whole; // return one row per chunk
    benchctl_latencies latencies;
} cursor;

char *benchctl_op_names[256];
char *benchctl_status_names[256];

static int table_connect(sqlite3 *db, void *aux, int argc, const char *const *argv,
                         sqlite3_vtab **out, char **message) {
    (void)aux, (void)argc, (void)argv, (void)message;
    int rc = sqlite3_declare_vtab(db,
        "create table samples(run_id integer, phase text, thread integer, seq integer,"
        " op text, status text, intended_ns integer, start_ns integer, latency_ns integer, warmup integer,"
        " chunk_count integer hidden, chunk_min integer hidden, chunk_max integer hidden, chunk_sum integer hidden)");
    if (rc != SQLITE_OK) return rc;
    table *t = sqlite3_malloc64(sizeof *t);
    if (!t) return SQLITE_NOMEM;
    memset(t, 0, sizeof *t);
    t->db = db;
    *out = &t->base;
    return SQLITE_OK;
}

static int table_disconnect(sqlite3_vtab *vtab) {
    sqlite3_free(vtab);
    return SQLITE_OK;
}

static int table_best_index(sqlite3_vtab *vtab, sqlite3_index_info *info) {
    double rows = 1e9;
    int arguments = 0;
    if (info->used & OF_CHUNKS) {
        if (info->used & OF_SAMPLES) {
            sqlite3_free(vtab->message);
            vtab->message = sqlite3_mprintf("a query reads columns of chunks or of samples, not both");
            return SQLITE_ERROR;
        }
        info->number |= WHOLE_CHUNKS;
        rows /= 4096;
    }
    for (int p = 0; p < PUSHED; p++) {
        for (int i = 0; i < info->constraints; i++) {
            const index_constraint *c = &info->constraint[i];
            if (c->column != pushed[p].column || c->op != SQLITE_INDEX_CONSTRAINT_EQ || !c->usable) continue;
            // The walk compares texts byte by byte.
            if (c->column == PHASE && sqlite3_stricmp(sqlite3_vtab_collation(info, i), "BINARY") != 0) continue;
            info->usage[i].argument = ++arguments;
            info->usage[i].omit = 1;
            info->number |= 1 << p;
            rows *= pushed[p].share;
            break;
        }
    }
    info->cost = rows;
    info->rows = (int64_t)rows;
    return SQLITE_OK;
}

static int table_open(sqlite3_vtab *vtab, sqlite3_vtab_cursor **out) {
    (void)vtab;
    cursor *c = sqlite3_malloc64(sizeof *c);
    if (!c) return SQLITE_NOMEM;
    memset(c, 0, sizeof *c);
    c->done = 1;
    *out = &c->base;
    return SQLITE_OK;
}

static int table_close(sqlite3_vtab_cursor *base) {
    cursor *c = (cursor *)base;
    sqlite3_finalize(c->walk);
    sqlite3_finalize(c->phases);
    sqlite3_free(c->samples);
    sqlite3_free(c->phase);
    sqlite3_free(c);
    return SQLITE_OK;
}

static int fail(cursor *c, int rc, char *message) {
    c->done = 1;
    sqlite3_free(c->base.vtab->message);
    c->base.vtab->message = message;
    return rc;
}

static int damaged(cursor *c, char *message) {
    return fail(c, SQLITE_CORRUPT_VTAB, message);
}

// end_phase checks the sample count of the phase that the walk has just left.
static int end_phase(cursor *c) {
    if (c->said > 0) c->met++;
    // A run that was not summarized because of a corrupt chunk has no sample counts.
    if (c->said <= 0 || c->counted == c->said) return SQLITE_OK;
    return damaged(c, sqlite3_mprintf("run %lld, phase %s: the chunks contain %lld samples, but the phase has %lld",
        (long long)c->run, c->phase, (long long)c->counted, (long long)c->said));
}

// end checks that the walk visited every phase.
static int end(cursor *c) {
    int rc = end_phase(c);
    if (rc != SQLITE_OK) return rc;
    c->done = 1;
    table *t = (table *)c->base.vtab;
    rc = sqlite3_step(c->phases);
    if (rc != SQLITE_ROW) return fail(c, rc, sqlite3_mprintf("%s", sqlite3_errmsg(t->db)));
    int64_t have = sqlite3_column_int64(c->phases, 0);
    if (have != c->met) {
        return damaged(c, sqlite3_mprintf("found chunks for %lld phases, but %lld have samples",
            (long long)c->met, (long long)have));
    }
    // Fail on pruned samples, or the result would look as if they had never existed.
    const unsigned char *dropped = sqlite3_column_text(c->phases, 1);
    if (!dropped) return SQLITE_OK;
    return fail(c, SQLITE_EMPTY, sqlite3_mprintf("the samples of run %lld were dropped on %.10s",
        (long long)sqlite3_column_int64(c->phases, 2), dropped));
}

// follow checks a chunk against the previous chunk and against its phase.
static int follow(cursor *c) {
    int64_t run = sqlite3_column_int64(c->walk, CHUNK_RUN), phase = sqlite3_column_int64(c->walk, CHUNK_PHASE);
    int64_t thread = sqlite3_column_int64(c->walk, CHUNK_THREAD), first = sqlite3_column_int64(c->walk, CHUNK_FIRST);
    int64_t count = sqlite3_column_int64(c->walk, CHUNK_COUNT);
    int same = c->phase && run == c->run && phase == c->phase_number;
    if (!same) {
        int rc = end_phase(c);
        if (rc != SQLITE_OK) return rc;
    }
    if (!same || thread != c->thread) c->next = 0;
    c->chunk = sqlite3_column_int64(c->walk, CHUNK_ID);
    c->run = run;
    c->thread = thread;
    c->first = first;
    if (!same) {
        const unsigned char *name = sqlite3_column_text(c->walk, PHASE_NAME);
        if (!name) return damaged(c, sqlite3_mprintf("run %lld, chunk %lld: its phase is missing", (long long)run, (long long)c->chunk));
        sqlite3_free(c->phase);
        c->phase = sqlite3_mprintf("%s", name);
        if (!c->phase) return fail(c, SQLITE_NOMEM, 0);
        c->phase_size = (int)strlen(c->phase);
        c->phase_number = phase;
        c->warmup = sqlite3_column_int64(c->walk, PHASE_WARMUP);
        c->counted = 0;
        c->said = sqlite3_column_int64(c->walk, RUN_ENDED) ? sqlite3_column_int64(c->walk, PHASE_SAMPLES) : -1;
    }
    if (first != c->next) {
        return damaged(c, sqlite3_mprintf("run %lld, thread %lld, chunk %lld: it begins at sample %lld, but the previous chunk ends at sample %lld",
            (long long)run, (long long)thread, (long long)c->chunk, (long long)first, (long long)c->next));
    }
    c->next = first + count;
    c->counted += count;
    return SQLITE_OK;
}

// load advances to the next matching chunk and decodes it.
static int load(cursor *c) {
    table *t = (table *)c->base.vtab;
    do {
        int rc = sqlite3_step(c->walk);
        if (rc == SQLITE_DONE) return end(c);
        if (rc != SQLITE_ROW) return fail(c, rc, sqlite3_mprintf("%s", sqlite3_errmsg(t->db)));
        rc = follow(c);
        if (rc != SQLITE_OK) return rc;
    } while (!sqlite3_column_int64(c->walk, WANTED));

    c->at = 0;
    int64_t count = sqlite3_column_int64(c->walk, CHUNK_COUNT);
    const void *data = sqlite3_column_blob(c->walk, CHUNK_DATA);
    int size = sqlite3_column_bytes(c->walk, CHUNK_DATA);
    char *reason = 0;
    if (count < 1 || count > MAX_COUNT) {
        reason = benchctlImpossible(count);
    } else if (c->whole) {
        c->count = 1;
        reason = benchctlAddUp((void *)data, size, &c->latencies, (int)count);
    } else {
        if (count > c->room) {
            benchctl_sample *grown = sqlite3_realloc64(c->samples, (uint64_t)count * sizeof *grown);
            if (!grown) return fail(c, SQLITE_NOMEM, 0);
            c->samples = grown;
            c->room = (int)count;
        }
        c->count = (int)count;
        reason = benchctlDecode((void *)data, size, c->samples, c->count);
    }
    if (!reason) return SQLITE_OK;
    char *message = sqlite3_mprintf("run %lld, thread %lld, chunk %lld: %s",
        (long long)c->run, (long long)c->thread, (long long)c->chunk, reason);
    free(reason);
    return damaged(c, message);
}

static int table_filter(sqlite3_vtab_cursor *base, int number, const char *text,
                        int argc, sqlite3_value **argv) {
    (void)text;
    cursor *c = (cursor *)base;
    table *t = (table *)base->vtab;
    sqlite3_finalize(c->walk);
    sqlite3_finalize(c->phases);
    c->walk = c->phases = 0;
    c->done = 0;
    c->whole = number & WHOLE_CHUNKS;
    c->met = c->counted = c->next = 0;
    c->said = -1;
    sqlite3_free(c->phase);
    c->phase = 0;

    // Pushed-down conditions are evaluated in the select list, so that the walk still
    // sees every chunk. Only the run also goes into the where clause.
    char walk[1024] = WALK ", true", phases[512] = PHASES;
    for (int p = 0; p < PUSHED; p++) {
        if (!(number & 1 << p)) continue;
        strcat(walk, " and ");
        strcat(walk, pushed[p].condition);
    }
    strcat(walk, CHUNKS);
    if (number & 1 << RUN) {
        strcat(walk, " where c.run_id = ?1");
        strcat(phases, " and p.run_id = ?1");
    }
    strcat(walk, ORDER);
    int rc = sqlite3_prepare_v2(t->db, walk, -1, &c->walk, 0);
    if (rc == SQLITE_OK) rc = sqlite3_prepare_v2(t->db, phases, -1, &c->phases, 0);
    for (int i = 0; rc == SQLITE_OK && i < argc; i++) rc = sqlite3_bind_value(c->walk, i + 1, argv[i]);
    if (rc == SQLITE_OK && number & 1 << RUN) rc = sqlite3_bind_value(c->phases, 1, argv[0]);
    // These statements are valid in every schema, so the user's query is not at fault.
    if (rc == SQLITE_ERROR) return fail(c, SQLITE_CORRUPT_VTAB, sqlite3_mprintf("invalid schema: %s", sqlite3_errmsg(t->db)));
    if (rc != SQLITE_OK) return fail(c, rc, sqlite3_mprintf("%s", sqlite3_errmsg(t->db)));
    return load(c);
}

static int table_next(sqlite3_vtab_cursor *base) {
    cursor *c = (cursor *)base;
    if (++c->at < c->count) return SQLITE_OK;
    return load(c);
}

static int table_eof(sqlite3_vtab_cursor *base) {
    return ((cursor *)base)->done;
}

static int table_column(sqlite3_vtab_cursor *base, sqlite3_context *context, int column) {
    cursor *c = (cursor *)base;
    const benchctl_sample *s = c->whole ? 0 : &c->samples[c->at];
    switch (column) {
    case RUN: sqlite3_result_int64(context, c->run); break;
    case PHASE: sqlite3_result_text(context, c->phase, c->phase_size, (void (*)(void *))-1); break;
    case THREAD: sqlite3_result_int64(context, c->thread); break;
    case SEQ: sqlite3_result_int64(context, c->first + c->at); break;
    case OP: sqlite3_result_text(context, benchctl_op_names[s->op], -1, 0); break;
    case STATUS: sqlite3_result_text(context, benchctl_status_names[s->status], -1, 0); break;
    case INTENDED: sqlite3_result_int64(context, s->intended); break;
    case START: sqlite3_result_int64(context, s->start); break;
    case LATENCY: sqlite3_result_int64(context, s->latency); break;
    case WARMUP: sqlite3_result_int64(context, c->warmup); break;
    case COUNT: sqlite3_result_int64(context, c->latencies.count); break;
    case LEAST: sqlite3_result_int64(context, c->latencies.least); break;
    case MOST: sqlite3_result_int64(context, c->latencies.most); break;
    case SUM: sqlite3_result_int64(context, c->latencies.sum); break;
    }
    return SQLITE_OK;
}

// A chunk has at most 2^16 samples, so this rowid is unique and stable.
static int table_rowid(sqlite3_vtab_cursor *base, int64_t *rowid) {
    cursor *c = (cursor *)base;
    *rowid = c->chunk << 16 | c->at;
    return SQLITE_OK;
}

// With no create method, this is an eponymous-only virtual table.
static const sqlite3_module module = {
    .connect = table_connect,
    .best_index = table_best_index,
    .disconnect = table_disconnect,
    .open = table_open,
    .close = table_close,
    .filter = table_filter,
    .next = table_next,
    .eof = table_eof,
    .column = table_column,
    .rowid = table_rowid,
};

static int load_into(sqlite3 *db, char **message, const void *api) {
    (void)message, (void)api;
    return sqlite3_create_module(db, "samples", &module, 0);
}

int benchctl_samples_register(void) {
    return sqlite3_auto_extension((void (*)(void))load_into);
}
