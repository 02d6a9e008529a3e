-- Everything that the driver keeps in a database. {schema} stands for the quoted schemaName.
-- Deleting a prefix's rows from keys and sequences removes all that a run has stored for good.

-- The collation "C" is byte order, so a list is a range scan of the primary key.
CREATE TABLE {schema}.leases (id bigint PRIMARY KEY, expires timestamptz NOT NULL);
CREATE TABLE {schema}.keys (
    key     text COLLATE "C" PRIMARY KEY,
    value   bytea NOT NULL,
    version bigint NOT NULL DEFAULT 1,
    lease   bigint REFERENCES {schema}.leases ON DELETE CASCADE, -- of an ephemeral key
    expires timestamptz                                          -- of a key with a TTL
);
CREATE INDEX ON {schema}.keys (lease) WHERE lease IS NOT NULL;
CREATE INDEX ON {schema}.keys (expires) WHERE expires IS NOT NULL;

-- The order of nextval is not that of the commits. A counter's row stays locked until its key commits.
CREATE TABLE {schema}.sequences (prefix text COLLATE "C" PRIMARY KEY, last bigint NOT NULL);

-- The backend with this pid listens for a target, which is a prefix or a key. No listener survives a crash.
CREATE UNLOGGED TABLE {schema}.watches (target text COLLATE "C", pid int, PRIMARY KEY (target, pid));
