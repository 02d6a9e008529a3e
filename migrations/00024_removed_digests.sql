-- +goose Up
-- Digests of removed experiments and runs, by which a merge recognizes them.
create table benchctl_removed_digests (
    sha256     text not null primary key,
    removed_at text not null
) strict, without rowid;

-- Earlier removals left no digests. The row with an empty one has the time of the last such removal.
insert into benchctl_removed_digests
select '', removed_at from removed_numbers where cause = 'remove' order by removed_at desc limit 1;
