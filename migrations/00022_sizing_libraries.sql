-- +goose Up
-- What the clients of each library went through in a sizing's failovers.
alter table sizings add column library_rows text;

-- The view holds no data, so a user's table or view of this name can stay in its place.
create view if not exists sizing_libraries as
select s.experiment, s.started_at, s.workload, s.candidate, s.store, s.version, s.nodes,
       l.value ->> 'failure' as failure,
       l.value ->> 'adapter' as adapter,
       l.value ->> 'remedy' as remedy,
       l.value ->> 'library' as library,
       l.value ->> 'settings' as settings,
       l.value ->> 'repeats' as repeats,
       l.value ->> 'back_ns' as back_ns,
       l.value ->> 'at_least' as at_least,
       l.value ->> 'failed' as failed,
       l.value ->> 'members' as members,
       l.value ->> 'members_lost' as members_lost,
       l.value ->> 'error' as error
from sizings s, json_each(s.library_rows) l;

-- The command that upgrades the archive then derives these rows again.
delete from derivations where experiment in (select experiment from sizings);
