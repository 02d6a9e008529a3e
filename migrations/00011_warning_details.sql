-- +goose Up
-- The structured forms of a run's warnings: an array of objects with a code, a severity, a scope
-- and values. The member "text" of each equals an element of runs.warnings. Null: the run has no
-- warnings, or only their texts are known.
alter table runs add column warning_details text check (warning_details is null or json_valid(warning_details));
