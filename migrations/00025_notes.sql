-- +goose Up
-- The notes on experiments. An experiment has several rows if merged archives had different notes.
create table benchctl_notes (
    experiment integer not null references experiments (id),
    text       text    not null,
    written_at text    not null,
    primary key (experiment, text)
) strict, without rowid;
