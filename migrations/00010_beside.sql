-- +goose Up
-- What happened beside: to watchers and nodes while a fault was on, on other hosts while a
-- phase was, and between hosts.

-- When a fault began to be undone, from the run's zero: its nodes may serve again only later.
-- Null: it was not undone, or is older than this column.
alter table faults add column lifted_ns integer;

-- What became of the changes that watchers were to be told of, from a fault on; all null if
-- there were no watchers.
alter table faults add column watches_missed integer;
alter table faults add column watches_late integer;
alter table faults add column watch_delay_ns integer;
alter table faults add column watch_delay_before_ns integer;

-- What the other hosts of a run did beside it: an object by the host's name, with the columns
-- that phases has for the machine that benchctl was on. Null: there were none, or it is not known.
alter table phases add column hosts text check (hosts is null or json_valid(hosts));

-- From the host of a process to each node on another: an object by the node's name. Null: there
-- are none, or it is not known.
alter table hosts add column round_trips_ns text check (round_trips_ns is null or json_valid(round_trips_ns));

-- What passed the link of a process that has a host of a network for itself; else null.
alter table node_seconds add column sent_bytes integer;
alter table node_seconds add column received_bytes integer;
