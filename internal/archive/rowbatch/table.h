#ifndef BENCHCTL_ROW_BATCH_TABLE_H
#define BENCHCTL_ROW_BATCH_TABLE_H

// A batch is a sequence of whole rows. The first batch starts with the column names and a
// null. Each value is a tag and its operands, in the machine's byte order.
enum {
    BATCH_NULL,
    BATCH_BYTE,    // an integer in 1 byte
    BATCH_INT32,   // an integer in 4 bytes
    BATCH_INT64,   // an integer in 8 bytes
    BATCH_FLOAT,   // 8 bytes
    BATCH_TEXT,    // a length in 4 bytes, and the bytes
    BATCH_BLOB,    // like BATCH_TEXT
    BATCH_STORE,   // a slot in 1 byte, then like BATCH_TEXT; the column's slot now holds the text
    BATCH_STORED,  // a slot in 1 byte
};

// The number of texts that each column remembers.
enum { BATCH_SLOTS = 256 };

// Registers the table for every connection opened afterwards.
int benchctl_row_batches_register(void);

#endif
