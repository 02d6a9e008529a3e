// The table-valued function benchctl_row_batches(query, arguments) runs a query on the same
// connection, and returns its rows in blobs. table.h describes their encoding. `arguments` is
// a sequence of texts, each preceded by its length in 4 bytes.

#include "table.h"
#include "../sqlext/sqlite.h"

#include <stdlib.h>
#include <string.h>

enum { DATA, QUERY, ARGUMENTS };

enum {
    BATCH_SIZE = 16 << 10, // a batch ends with the row that exceeds this size
    LONGEST_STORED = 4096,
    LONGEST_HEADER = 9 // of a value, before the bytes of a text
};

typedef struct {
    sqlite3_vtab base;
    sqlite3 *db;
} table;

typedef struct {
    char *text;
    uint32_t size;
} slot;

typedef struct {
    sqlite3_vtab_cursor base;
    sqlite3_stmt *query; // null after its last row
    int columns;
    slot *slots; // BATCH_SLOTS for each column
    unsigned char *data;
    size_t size, capacity;
    int64_t number;
} cursor;

// Set while this thread steps a query. A query that called the function again could
// overflow the stack.
static __thread int stepping;

static int table_connect(sqlite3 *db, void *aux, int argc, const char *const *argv, sqlite3_vtab **out, char **message) {
    (void)aux, (void)argc, (void)argv, (void)message;
    int rc = sqlite3_declare_vtab(db, "create table x (data, query hidden, arguments hidden)");
    if (rc != SQLITE_OK) return rc;
    table *t = calloc(1, sizeof *t);
    if (!t) return SQLITE_NOMEM;
    t->db = db;
    *out = &t->base;
    return SQLITE_OK;
}

static int table_disconnect(sqlite3_vtab *t) {
    free(t);
    return SQLITE_OK;
}

static int table_best_index(sqlite3_vtab *t, sqlite3_index_info *info) {
    (void)t;
    int given = 0;
    for (int i = 0; i < info->constraints; i++) {
        index_constraint *c = &info->constraint[i];
        if (c->usable && c->op == SQLITE_INDEX_CONSTRAINT_EQ && c->column > DATA && !(given & 1 << c->column)) {
            given |= 1 << c->column;
            info->usage[i] = (index_usage){.argument = c->column, .omit = 1};
        }
    }
    return given == (1 << QUERY | 1 << ARGUMENTS) ? SQLITE_OK : SQLITE_CONSTRAINT;
}

static int table_open(sqlite3_vtab *t, sqlite3_vtab_cursor **out) {
    (void)t;
    *out = calloc(1, sizeof(cursor));
    return *out ? SQLITE_OK : SQLITE_NOMEM;
}

static void reset(cursor *c) {
    sqlite3_finalize(c->query);
    for (int i = 0; c->slots && i < c->columns * BATCH_SLOTS; i++) free(c->slots[i].text);
    free(c->slots);
    free(c->data);
    *c = (cursor){.base = c->base};
}

static int table_close(sqlite3_vtab_cursor *base) {
    reset((cursor *)base);
    free(base);
    return SQLITE_OK;
}

// fail returns rc with a message, which defaults to the connection's last error.
static int fail(cursor *c, int rc, const char *message) {
    table *t = (table *)c->base.vtab;
    sqlite3_free(t->base.message);
    t->base.message = sqlite3_mprintf("%s", message ? message : sqlite3_errmsg(t->db));
    return rc;
}

// reserve makes room for a value with a text of the given size.
static inline int reserve(cursor *c, size_t size) {
    size_t needed = c->size + LONGEST_HEADER + size;
    if (needed <= c->capacity) return 1;
    unsigned char *data = realloc(c->data, needed + 2 * BATCH_SIZE);
    if (!data) return 0;
    c->data = data;
    c->capacity = needed + 2 * BATCH_SIZE;
    return 1;
}

static inline void put(cursor *c, const void *bytes, size_t size) {
    if (size) memcpy(c->data + c->size, bytes, size);
    c->size += size;
}

static inline void put_byte(cursor *c, unsigned char byte) { c->data[c->size++] = byte; }

static int put_bytes(cursor *c, int tag, const void *bytes, uint32_t size) {
    if (!reserve(c, size)) return 0;
    put_byte(c, tag);
    put(c, &size, 4);
    put(c, bytes, size);
    return 1;
}

static inline unsigned char slot_of(const char *text, uint32_t size) {
    const uint64_t odd = 0x9e3779b97f4a7c15;
    uint64_t hash = size, word;
    uint32_t i = 0;
    for (; i + 8 <= size; i += 8) {
        memcpy(&word, text + i, 8);
        hash = (hash ^ hash >> 32 ^ word) * odd;
    }
    for (word = 0; i < size; i++) word = word << 8 | (unsigned char)text[i];
    return (hash ^ hash >> 32 ^ word) * odd >> 56;
}

static int put_text(cursor *c, int column, const char *text, uint32_t size) {
    if (!text) return 0;
    if (size > LONGEST_STORED) return put_bytes(c, BATCH_TEXT, text, size);
    unsigned char at = slot_of(text, size);
    slot *s = &c->slots[column * BATCH_SLOTS + at];
    if (s->text && s->size == size && memcmp(s->text, text, size) == 0) {
        put_byte(c, BATCH_STORED);
        put_byte(c, at);
        return 1;
    }
    char *copy = s->text && s->size >= size ? s->text : realloc(s->text, size + 1);
    if (!copy) return 0;
    *s = (slot){memcpy(copy, text, size), size};
    put_byte(c, BATCH_STORE);
    return put_bytes(c, at, text, size);
}

// put_value returns 0 if it runs out of memory.
static int put_value(cursor *c, int column) {
    if (!reserve(c, 0)) return 0;
    sqlite3_value *value = sqlite3_column_value(c->query, column);
    switch (sqlite3_value_type(value)) {
    case SQLITE_INTEGER: {
        int64_t wide = sqlite3_value_int64(value);
        int32_t narrow = (int32_t)wide;
        if (wide >= 0 && wide < 256) put_byte(c, BATCH_BYTE), put_byte(c, wide);
        else if (narrow == wide) put_byte(c, BATCH_INT32), put(c, &narrow, 4);
        else put_byte(c, BATCH_INT64), put(c, &wide, 8);
        return 1;
    }
    case SQLITE_FLOAT: {
        double number = sqlite3_value_double(value);
        put_byte(c, BATCH_FLOAT), put(c, &number, 8);
        return 1;
    }
    case SQLITE_TEXT: {
        const char *text = (const char *)sqlite3_value_text(value);
        return put_text(c, column, text, sqlite3_value_bytes(value));
    }
    case SQLITE_BLOB: {
        const void *bytes = sqlite3_value_blob(value);
        int size = sqlite3_value_bytes(value);
        return (bytes || !size) && put_bytes(c, BATCH_BLOB, bytes, size);
    }
    }
    put_byte(c, BATCH_NULL);
    return 1;
}

// fill adds rows to the batch.
static int fill(cursor *c) {
    while (c->query && c->size < BATCH_SIZE) {
        stepping = 1;
        int rc = sqlite3_step(c->query);
        stepping = 0;
        if (rc == SQLITE_DONE) {
            sqlite3_finalize(c->query);
            c->query = 0;
            break;
        }
        if (rc != SQLITE_ROW) return fail(c, rc, 0);
        for (int i = 0; i < c->columns; i++) {
            if (!put_value(c, i)) return SQLITE_NOMEM;
        }
    }
    return SQLITE_OK;
}

static int bind_arguments(cursor *c, sqlite3_value *arguments) {
    const char *next = sqlite3_value_blob(arguments);
    uint32_t left = sqlite3_value_bytes(arguments), size = 0;
    for (int i = 1; left > 0; i++, next += 4 + size, left -= 4 + size) {
        if (left >= 4) memcpy(&size, next, 4);
        if (left < 4 || size > left - 4) return fail(c, SQLITE_ERROR, "malformed arguments");
        int rc = sqlite3_bind_text(c->query, i, next + 4, size, (void (*)(void *))-1);
        if (rc != SQLITE_OK) return fail(c, rc, 0);
    }
    return SQLITE_OK;
}

static int table_filter(sqlite3_vtab_cursor *base, int plan, const char *unused, int argc, sqlite3_value **argv) {
    (void)plan, (void)unused, (void)argc;
    cursor *c = (cursor *)base;
    reset(c);
    if (stepping) return fail(c, SQLITE_ERROR, "benchctl_row_batches cannot be nested");
    const char *text = (const char *)sqlite3_value_text(argv[0]);
    int rc = sqlite3_prepare_v2(((table *)base->vtab)->db, text ? text : "", -1, &c->query, 0);
    if (rc != SQLITE_OK) return fail(c, rc, 0);
    if (!c->query || !sqlite3_stmt_readonly(c->query) || sqlite3_column_count(c->query) == 0) return fail(c, SQLITE_ERROR, "not a query");
    if ((rc = bind_arguments(c, argv[1])) != SQLITE_OK) return rc;
    c->columns = sqlite3_column_count(c->query);
    if (!(c->slots = calloc(c->columns * BATCH_SLOTS, sizeof(slot))) || !reserve(c, 0)) return SQLITE_NOMEM;
    for (int i = 0; i < c->columns; i++) {
        const char *name = sqlite3_column_name(c->query, i);
        if (!name || !put_bytes(c, BATCH_TEXT, name, strlen(name))) return SQLITE_NOMEM;
    }
    put_byte(c, BATCH_NULL);
    return fill(c);
}

static int table_next(sqlite3_vtab_cursor *base) {
    cursor *c = (cursor *)base;
    c->size = 0;
    c->number++;
    return fill(c);
}

static int table_eof(sqlite3_vtab_cursor *base) { return ((cursor *)base)->size == 0; }

static int table_column(sqlite3_vtab_cursor *base, sqlite3_context *context, int column) {
    cursor *c = (cursor *)base;
    if (column == DATA) sqlite3_result_blob64(context, c->data, c->size, (void (*)(void *))-1);
    return SQLITE_OK;
}

static int table_rowid(sqlite3_vtab_cursor *base, int64_t *rowid) {
    *rowid = ((cursor *)base)->number;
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
    return sqlite3_create_module(db, "benchctl_row_batches", &module, 0);
}

int benchctl_row_batches_register(void) { return sqlite3_auto_extension((void (*)(void))load_into); }
