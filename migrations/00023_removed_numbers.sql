-- +goose Up
-- Ranges of ids whose rows benchctl left out on purpose. New rows get higher ids.
create table removed_numbers (
    table_name text    not null, -- experiments, runs or environments
    first      integer not null,
    last       integer not null check (last >= first),
    cause      text    not null, -- remove, repair or backup
    removed_at text    not null,
    primary key (table_name, last)
) strict, without rowid;
