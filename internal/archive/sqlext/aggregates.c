#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "sqlite.h"

API int sqlite3_create_function(sqlite3 *, const char *, int, int, void *, void (*)(sqlite3_context *, int, sqlite3_value **),
                                void (*)(sqlite3_context *, int, sqlite3_value **), void (*)(sqlite3_context *));
API void *sqlite3_aggregate_context(sqlite3_context *, int);
API void sqlite3_result_double(sqlite3_context *, double);
API void sqlite3_result_error(sqlite3_context *, const char *, int);
API void sqlite3_result_error_nomem(sqlite3_context *);

enum { TYPE_INTEGER = 1, TYPE_FLOAT = 2, TYPE_NULL = 5, UTF8_AND_DETERMINISTIC = 1 | 0x800 };

static int is_number(sqlite3_value *v) {
    int type = sqlite3_value_type(v);
    return type == TYPE_INTEGER || type == TYPE_FLOAT;
}

static void fail(sqlite3_context *context, const char *format, sqlite3_value *v) {
    const unsigned char *text = sqlite3_value_text(v);
    char *message = sqlite3_mprintf(format, text ? (const char *)text : "null");
    sqlite3_result_error(context, message ? message : "out of memory", -1);
    sqlite3_free(message);
}

// The keys are the values themselves while all are integers. Otherwise they are integers in the order of the doubles.
typedef struct {
    int64_t *keys;
    int64_t count, room;
    int has_doubles, has_percent;
    double percent;
} values;

// flip turns the bits of a double into its key, and back.
static int64_t flip(int64_t bits) { return bits < 0 ? bits ^ INT64_MAX : bits; }

static int64_t key_of(double x) {
    int64_t bits;
    memcpy(&bits, &x, sizeof bits);
    return flip(bits);
}

static double double_of(int64_t key) {
    int64_t bits = flip(key);
    double x;
    memcpy(&x, &bits, sizeof x);
    return x;
}

static void add(sqlite3_context *context, values *all, sqlite3_value *x) {
    int type = sqlite3_value_type(x);
    if (type == TYPE_NULL) return;
    if (!is_number(x)) {
        fail(context, "percentile: \"%.40s\" is not a number", x);
        return;
    }
    if (all->count == all->room) {
        int64_t room = all->room ? 2 * all->room : 64;
        int64_t *keys = realloc(all->keys, room * sizeof *keys); // SQLite's allocator ends at 2 GiB
        if (!keys) {
            sqlite3_result_error_nomem(context);
            return;
        }
        all->keys = keys;
        all->room = room;
    }
    if (type == TYPE_FLOAT && !all->has_doubles) {
        for (int64_t i = 0; i < all->count; i++) all->keys[i] = key_of((double)all->keys[i]);
        all->has_doubles = 1;
    }
    all->keys[all->count++] = all->has_doubles ? key_of(sqlite3_value_double(x)) : sqlite3_value_int64(x);
}

static int compare(const void *a, const void *b) {
    int64_t x = *(const int64_t *)a;
    int64_t y = *(const int64_t *)b;
    return (x > y) - (x < y);
}

// select_rank returns the key that would be at index k if they were sorted. It sorts if quickselect makes no progress.
static int64_t select_rank(values *all, int64_t k) {
    int64_t *keys = all->keys;
    int64_t low = 0;
    int64_t high = all->count - 1;
    for (int depth = 0; high - low > 16 && depth < 64; depth++) {
        int64_t pivot = keys[low + (high - low) / 2];
        int64_t i = low;
        int64_t j = high;
        while (i <= j) {
            while (keys[i] < pivot) i++;
            while (keys[j] > pivot) j--;
            if (i > j) break;
            int64_t swapped = keys[i];
            keys[i++] = keys[j];
            keys[j--] = swapped;
        }
        if (k > j && k < i) return keys[k];
        if (k <= j) high = j;
        if (k >= i) low = i;
    }
    qsort(keys + low, high - low + 1, sizeof *keys, compare);
    return keys[k];
}

static void result_key(sqlite3_context *context, values *all, int64_t key) {
    if (all->has_doubles) {
        sqlite3_result_double(context, double_of(key));
    } else {
        sqlite3_result_int64(context, key);
    }
}

static void percentile_step(sqlite3_context *context, int count, sqlite3_value **arguments) {
    (void)count;
    values *all = sqlite3_aggregate_context(context, sizeof *all);
    if (!all) return;
    double percent = is_number(arguments[1]) ? sqlite3_value_double(arguments[1]) : -1;
    if (percent < 0 || percent > 100) {
        fail(context, "percentile: %.40s is not between 0 and 100", arguments[1]);
        return;
    }
    if (all->has_percent && percent != all->percent) {
        sqlite3_result_error(context, "percentile: the second argument must be the same in all rows", -1);
        return;
    }
    all->percent = percent;
    all->has_percent = 1;
    add(context, all, arguments[0]);
}

// The rank is n·p/100, rounded to the nearest integer, as in thread-seconds and summaries.
static void percentile_final(sqlite3_context *context) {
    values *all = sqlite3_aggregate_context(context, 0);
    if (!all || !all->count) return;
    int64_t rank = (int64_t)(all->percent / 100 * (double)all->count + 0.5);
    if (rank < 1) rank = 1;
    if (rank > all->count) rank = all->count;
    result_key(context, all, select_rank(all, rank - 1));
    free(all->keys);
}

static void median_step(sqlite3_context *context, int count, sqlite3_value **arguments) {
    (void)count;
    values *all = sqlite3_aggregate_context(context, sizeof *all);
    if (all) add(context, all, arguments[0]);
}

// The median of an even number of values is the mean of the middle two, as in comparisons.
static void median_final(sqlite3_context *context) {
    values *all = sqlite3_aggregate_context(context, 0);
    if (!all || !all->count) return;
    int64_t low = select_rank(all, (all->count - 1) / 2);
    int64_t high = select_rank(all, all->count / 2);
    uint64_t apart = (uint64_t)high - (uint64_t)low;
    if (apart == 0) {
        result_key(context, all, low);
    } else if (all->has_doubles) {
        sqlite3_result_double(context, (double_of(low) + double_of(high)) / 2);
    } else if (apart % 2 == 0) {
        sqlite3_result_int64(context, low + (int64_t)(apart / 2));
    } else {
        sqlite3_result_double(context, (double)low + (double)apart / 2);
    }
    free(all->keys);
}

// This is the state of Welford's algorithm.
typedef struct {
    int64_t count;
    double mean, squares;
} moments;

static void stddev_step(sqlite3_context *context, int count, sqlite3_value **arguments) {
    (void)count;
    moments *m = sqlite3_aggregate_context(context, sizeof *m);
    if (!m || sqlite3_value_type(arguments[0]) == TYPE_NULL) return;
    if (!is_number(arguments[0])) {
        fail(context, "stddev: \"%.40s\" is not a number", arguments[0]);
        return;
    }
    double x = sqlite3_value_double(arguments[0]);
    double delta = x - m->mean;
    m->count++;
    m->mean += delta / (double)m->count;
    m->squares += delta * (x - m->mean);
}

static void stddev_final(sqlite3_context *context) {
    moments *m = sqlite3_aggregate_context(context, 0);
    if (!m || m->count < 2) return;
    double deviation = sqrt(m->squares / (double)(m->count - 1));
    if (isfinite(deviation)) sqlite3_result_double(context, deviation);
}

static int load_into(sqlite3 *db, char **message, const void *api) {
    (void)message, (void)api;
    int code = sqlite3_create_function(db, "percentile", 2, UTF8_AND_DETERMINISTIC, 0, 0, percentile_step, percentile_final);
    if (code == SQLITE_OK) code = sqlite3_create_function(db, "median", 1, UTF8_AND_DETERMINISTIC, 0, 0, median_step, median_final);
    if (code == SQLITE_OK) code = sqlite3_create_function(db, "stddev", 1, UTF8_AND_DETERMINISTIC, 0, 0, stddev_step, stddev_final);
    return code;
}

int benchctl_quantiles_register(void) { return sqlite3_auto_extension((void (*)(void))load_into); }
