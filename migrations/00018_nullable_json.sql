-- +goose Up
-- Older versions of SQLite, such as 3.40, return 0 for json_valid(null). They therefore report rows
-- with a null in these two columns as corrupt, and reject them when they restore a dump.
--
-- Relaxing a check changes no stored row, so the definitions are edited in place. Rebuilding the
-- tables would copy every run, and lose any column that a user has added.
pragma writable_schema = on;
update sqlite_schema set sql = replace(sql, 'check (json_valid(origin))', 'check (origin is null or json_valid(origin))')
where type = 'table' and name = 'runs';
update sqlite_schema set sql = replace(sql, 'check (json_valid(owner))', 'check (owner is null or json_valid(owner))')
where type = 'table' and name = 'experiments';
pragma writable_schema = reset;

-- Other connections reload the definitions only after an ordinary change of the schema.
drop index if exists experiments_created;
create index experiments_created on experiments (created_at);
