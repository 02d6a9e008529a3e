-- +goose Up
-- The counts that verdicts need from a run's samples. A row can be added after its run was sealed, so
-- it has a checksum of its own. No row means that the evidence has not been collected.
create table evidence (
    run_id   integer primary key references runs (id) on delete cascade,
    checksum integer not null, -- CRC-32C of the run's uid, followed by the data
    data     blob    not null
) strict;
