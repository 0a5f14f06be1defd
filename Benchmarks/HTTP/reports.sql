-- The rows of Gala's report "donations", in three tables. reports.py fills them from Gala's own file.
create table loaded (
    number bigserial, id bigint, at timestamp, event_id bigint, event text, currency text, amount numeric,
    returned numeric, donor text, source text, message text, kind text, net numeric
);
create table events (id bigint primary key, name text not null);
create table donors (id serial primary key, name text not null);
create table gifts (
    number bigint primary key, id bigint not null, at timestamp not null, event bigint not null, currency text not null,
    amount bigint not null, returned bigint not null, donor int, source text not null, message text,
    kind text not null
);

create procedure fill_tables() language sql as $$
    insert into events select distinct event_id, event from loaded;
    insert into donors (name) select distinct donor from loaded where donor is not null;
    insert into gifts
        select number, loaded.id, at, event_id, currency, amount * 100, returned * 100, donors.id, source, message,
            kind
        from loaded left join donors on donors.name = loaded.donor order by number;
    truncate loaded;
$$;

create view report as
    select gifts.id, at, event as "eventId", events.name as event, currency, amount * 0.01 as amount,
        returned * 0.01 as returned, donors.name as donor, source, message, kind, (amount - returned) * 0.01 as net
    from gifts join events on events.id = gifts.event left join donors on donors.id = gifts.donor order by number;
