-- Everything that the driver keeps in a database. {schema}.NAME stands for the full name of an object: see placeOf.
-- Deleting a prefix's rows from keys and sequences removes all that a run has stored for good.

CREATE TABLE {schema}.leases (id bigint PRIMARY KEY, expires timestamptz NOT NULL);

-- The collation "C" is byte order, so a list is a range scan of the primary key.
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

-- Unlike a subquery, a volatile function sees the write that has just made a conditional write fail.
CREATE FUNCTION {schema}.version_of(wanted text) RETURNS bigint LANGUAGE plpgsql AS $$
BEGIN
    RETURN (SELECT version FROM {schema}.keys WHERE key = wanted);
END $$;

-- This aborts a transaction without a further round trip.
CREATE FUNCTION {schema}.not_found() RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    RAISE no_data_found;
END $$;

-- Channels belong to the whole database, and their names have at most 63 bytes.
CREATE FUNCTION {schema}.channel(target text) RETURNS text LANGUAGE sql STABLE AS $$
    SELECT 'benchctl_' || left(encode(sha256(convert_to('{schema}{prefix}' || target, 'UTF8')), 'hex'), 32)
$$;

-- A write that has found no listener may commit after a watch has started. So a writer holds a gate, which is an
-- advisory lock, in shared mode from before it looks until it commits. A new listener first commits its row, and
-- then waits for the gate. Prefixes have one gate. Keys are spread over more, because waits start much more often.
CREATE FUNCTION {schema}.gate(target text) RETURNS int LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN right(target, 1) = '/' THEN -1 ELSE hashtext(target) & 255 END
$$;

-- A payload is the operation's initial, the key, the value's length, an offset, and the value from that offset in
-- base64. A long value takes several payloads, because each must be shorter than 8,000 bytes. The key and the offset
-- make the payloads of a transaction distinct, so that the server folds none of them.
CREATE FUNCTION {schema}.notify() RETURNS trigger LANGUAGE plpgsql AS $$
DECLARE
    changed text := coalesce(NEW.key, OLD.key);
    -- A writer never waits at a gate. If a listener is passing it, the writer notifies without looking.
    -- So does a writer at a stricter isolation level, whose snapshot may be older than the listener.
    sees_listeners boolean := current_setting('transaction_isolation') = 'read committed';
    prefix_gate boolean := sees_listeners AND pg_try_advisory_xact_lock_shared({gateSpace}, {schema}.gate('/'));
    key_gate boolean := sees_listeners AND pg_try_advisory_xact_lock_shared({gateSpace}, {schema}.gate(changed));
    segments text[] := string_to_array(changed, '/');
    targets text[] := ARRAY[changed];
    watched text;
    content bytea;
BEGIN
    FOR depth IN 1 .. cardinality(segments) - 1 LOOP
        targets := targets || (array_to_string(segments[:depth], '/') || '/');
    END LOOP;
    FOR watched IN
        SELECT t FROM unnest(targets) t
        WHERE NOT CASE WHEN t = changed THEN key_gate ELSE prefix_gate END
            OR (SELECT true FROM {schema}.watches WHERE target = t LIMIT 1)
    LOOP
        content := coalesce(NEW.value, '') || ''::bytea; -- decompresses the value once
        FOR start IN 0 .. greatest(length(content) - 1, 0) BY 5400 LOOP
            PERFORM pg_notify({schema}.channel(watched),
                concat_ws(' ', left(TG_OP, 1), changed, length(content), start, encode(substr(content, start + 1, 5400), 'base64')));
        END LOOP;
    END LOOP;
    RETURN NULL;
END $$;

-- The first listener creates the trigger, so a run without watches does not even look for listeners.
CREATE FUNCTION {schema}.subscribe(wanted text) RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    IF NOT EXISTS (SELECT FROM pg_trigger WHERE tgrelid = '{schema}.keys'::regclass AND tgname = 'notify') THEN
        BEGIN
            CREATE TRIGGER notify AFTER INSERT OR UPDATE OR DELETE ON {schema}.keys FOR EACH ROW EXECUTE FUNCTION {schema}.notify();
        EXCEPTION WHEN duplicate_object THEN -- another listener was faster
        END;
    END IF;
    INSERT INTO {schema}.watches VALUES (wanted, pg_backend_pid()) ON CONFLICT DO NOTHING;
    EXECUTE format('LISTEN %I', {schema}.channel(wanted));
END $$;
