-- +goose Up
-- The targets of a sizing, and what the clients of the store's own library went through.
alter table sizings add column targets text;
alter table sizings add column library text;
alter table sizings add column remedy text;
alter table sizings add column packets_dropped integer;
alter table sizings add column crash_clients_back_ns integer;
alter table sizings add column crash_clients_at_least integer;
alter table sizings add column crash_clients_failed integer;
alter table sizings add column crash_clients_members_lost integer;
alter table sizings add column crash_remedy_back_ns integer;
alter table sizings add column crash_remedy_at_least integer;
alter table sizings add column crash_remedy_failed integer;
alter table sizings add column crash_remedy_members_lost integer;
alter table sizings add column silence_clients_back_ns integer;
alter table sizings add column silence_clients_at_least integer;
alter table sizings add column silence_clients_failed integer;
alter table sizings add column silence_clients_members_lost integer;
alter table sizings add column silence_remedy_back_ns integer;
alter table sizings add column silence_remedy_at_least integer;
alter table sizings add column silence_remedy_failed integer;
alter table sizings add column silence_remedy_members_lost integer;

-- The command that upgrades the archive then derives these rows again.
delete from derivations where experiment in (select experiment from sizings);
