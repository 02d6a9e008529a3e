#ifndef BENCHCTL_SQLITE_H
#define BENCHCTL_SQLITE_H

#include <stdint.h>

// The parts of the SQLite API that the virtual tables use. The functions come from the
// go-sqlite3 package when the program is linked.
typedef struct sqlite3 sqlite3;
typedef struct sqlite3_stmt sqlite3_stmt;
typedef struct sqlite3_value sqlite3_value;
typedef struct sqlite3_context sqlite3_context;
typedef struct sqlite3_module sqlite3_module;

typedef struct {
    const sqlite3_module *module;
    int references;
    char *message;
} sqlite3_vtab;

typedef struct {
    sqlite3_vtab *vtab;
} sqlite3_vtab_cursor;

typedef struct {
    int column;
    unsigned char op;
    unsigned char usable;
    int term;
} index_constraint;

typedef struct {
    int column;
    unsigned char desc;
} index_order;

typedef struct {
    int argument;
    unsigned char omit;
} index_usage;

typedef struct {
    int constraints;
    index_constraint *constraint;
    int orders;
    index_order *order;
    index_usage *usage;
    int number;
    char *text;
    int free_text;
    int ordered;
    double cost;
    int64_t rows;
    int flags;
    uint64_t used;
} sqlite3_index_info;

struct sqlite3_module {
    int version;
    int (*create)(sqlite3 *, void *, int, const char *const *, sqlite3_vtab **, char **);
    int (*connect)(sqlite3 *, void *, int, const char *const *, sqlite3_vtab **, char **);
    int (*best_index)(sqlite3_vtab *, sqlite3_index_info *);
    int (*disconnect)(sqlite3_vtab *);
    int (*destroy)(sqlite3_vtab *);
    int (*open)(sqlite3_vtab *, sqlite3_vtab_cursor **);
    int (*close)(sqlite3_vtab_cursor *);
    int (*filter)(sqlite3_vtab_cursor *, int, const char *, int, sqlite3_value **);
    int (*next)(sqlite3_vtab_cursor *);
    int (*eof)(sqlite3_vtab_cursor *);
    int (*column)(sqlite3_vtab_cursor *, sqlite3_context *, int);
    int (*rowid)(sqlite3_vtab_cursor *, int64_t *);
    void *later[16]; // callbacks that a read-only table leaves null
};

// The symbols are weak because cgo first links this package on its own.
#define API extern __attribute__((weak))
API int sqlite3_auto_extension(void (*)(void));
API int sqlite3_create_module(sqlite3 *, const char *, const sqlite3_module *, void *);
API int sqlite3_declare_vtab(sqlite3 *, const char *);
API const char *sqlite3_vtab_collation(sqlite3_index_info *, int);
API int sqlite3_prepare_v2(sqlite3 *, const char *, int, sqlite3_stmt **, const char **);
API int sqlite3_bind_value(sqlite3_stmt *, int, const sqlite3_value *);
API int sqlite3_step(sqlite3_stmt *);
API int sqlite3_finalize(sqlite3_stmt *);
API int64_t sqlite3_column_int64(sqlite3_stmt *, int);
API const void *sqlite3_column_blob(sqlite3_stmt *, int);
API const unsigned char *sqlite3_column_text(sqlite3_stmt *, int);
API int sqlite3_column_bytes(sqlite3_stmt *, int);
API void sqlite3_result_int64(sqlite3_context *, int64_t);
API void sqlite3_result_text(sqlite3_context *, const char *, int, void (*)(void *));
API int sqlite3_bind_text(sqlite3_stmt *, int, const char *, int, void (*)(void *));
API int sqlite3_stmt_readonly(sqlite3_stmt *);
API int sqlite3_column_count(sqlite3_stmt *);
API const char *sqlite3_column_name(sqlite3_stmt *, int);
API sqlite3_value *sqlite3_column_value(sqlite3_stmt *, int);
API int sqlite3_value_type(sqlite3_value *);
API int64_t sqlite3_value_int64(sqlite3_value *);
API double sqlite3_value_double(sqlite3_value *);
API const void *sqlite3_value_blob(sqlite3_value *);
API const unsigned char *sqlite3_value_text(sqlite3_value *);
API int sqlite3_value_bytes(sqlite3_value *);
API void sqlite3_result_blob64(sqlite3_context *, const void *, uint64_t, void (*)(void *));
API const char *sqlite3_errmsg(sqlite3 *);
API char *sqlite3_mprintf(const char *, ...);
API void *sqlite3_malloc64(uint64_t);
API void *sqlite3_realloc64(void *, uint64_t);
API void sqlite3_free(void *);
API int sqlite3_stricmp(const char *, const char *);

enum {
    SQLITE_OK = 0,
    SQLITE_ERROR = 1,
    SQLITE_NOMEM = 7,
    SQLITE_EMPTY = 16, // unused by SQLite; here it means pruned samples
    SQLITE_CONSTRAINT = 19,
    SQLITE_ROW = 100,
    SQLITE_DONE = 101,
    SQLITE_CORRUPT_VTAB = 11 | 1 << 8,
    SQLITE_INDEX_CONSTRAINT_EQ = 2
};

enum { SQLITE_INTEGER = 1, SQLITE_FLOAT, SQLITE_TEXT, SQLITE_BLOB, SQLITE_NULL };

#endif
