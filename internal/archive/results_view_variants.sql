with machines as (
    -- The usable memory differs a little between boots.
    select id, filesystem, min(id) over (partition by cpu, cores, round(memory_bytes / 1073741824.0), kernel, os,
                                                      virtualization, clock_source, cpu_limit, memory_limit_bytes) as machine
    from environments
), processes as (
    -- The machine of a run with remote hosts stands for those of its nodes and its load.
    select run_id, threads is null as node, environment as e,
           coalesce(environment ->> '$.memory_limit_bytes', environment ->> '$.memory_bytes') as memory
    from hosts where run_id in ({remote runs})
), sizes as materialized (
    select distinct memory from processes
), shapes as (
    select run_id, node, count(*) as n, count(*) over (partition by run_id, node) as kinds,
           json_array(json_extract(e, '$.cpu', '$.virtualization', '$.kernel', '$.os', '$.clock_source'),
                      min(e ->> '$.cores', coalesce(e ->> '$.cpu_limit', e ->> '$.cores')),
                      (select min(memory) from sizes where memory * 1.02 >= processes.memory),
                      coalesce(e ->> '$.cpu_limit', e ->> '$.memory_limit_bytes') is null) as shape
    from processes group by run_id, node, shape
), layouts as (
    select distinct run_id, group_concat(node || shape || iif(kinds > 1, n, ''))
        over (partition by run_id order by node, shape rows between unbounded preceding and unbounded following) as layout
    from shapes
), testbeds as (
    select run_id, (select (max(id) / 1000 + 1) * 1000 from environments) + dense_rank() over (order by first_run) as testbed
    from (select run_id, min(run_id) over (partition by layout) as first_run from layouts)
), placed as not materialized (
    select r.*, coalesce(testbed, machine) as machine, machine as controller, filesystem, iif({threads unknown}, null, r.threads) as known_threads
    from runs r join machines on machines.id = r.environment left join testbeds on testbeds.run_id = r.id{experiments}
), planned as materialized (
    -- The patch removes empty settings, which equal absent ones.
    select id, json_array(experiment, store, workload) as peers,
           json_patch('{}', replace(json_object({planned keys}), ':""', ':null')) as document
    from placed r
), documents as materialized (
    select id, 1 as part, peers, document from planned
    union all
    -- What only the execution shows, such as the durability, is named only if nothing else keeps two runs apart.
    select id, 2, json_array(peers, nodes, known_threads, document), json_object({observed keys})
    from planned join placed r using (id) where state = 'complete'
), members as (
    select peers, document, forms, a.key || coalesce('.' || b.key, '') as key, coalesce(iif(a.type = 'object', b.value, a.value), '') as value
    from (select peers, document, count(*) over (partition by peers) as forms from documents group by peers, document),
         json_each(document) a left join json_each(iif(a.type = 'object', a.value, '{}')) b
    where forms > 1
), differences as materialized (
    select peers, document, key, value
    from (select *, count(*) over (partition by peers, key, value) < forms as differs from members)
    where differs and value != ''
), terms as (
    select id, part, key, value from documents join differences using (peers, document)
)
