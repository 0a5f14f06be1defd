-- Adds to donations.sql the work of Gala's jobs: a receipt that each organizer numbers without gaps, a notification, and
-- the organizer's record of the donor, with indexes for searches and for duplicates. Each cause has its own organizer.
\ir donations.sql
create table users (id int primary key, name text not null, email text not null);
create table organizers (id int primary key, name text not null, receipts bigint not null default 0);
create table jobs (donation bigint primary key);
create table receipts (
    organizer int, number bigint, donation bigint not null unique, donor text not null, cause text not null,
    amount bigint not null, at timestamptz not null, primary key (organizer, number)
);
create table notifications (
    recipient int, donation bigint, cause text not null, amount bigint not null, at timestamptz not null,
    primary key (recipient, donation)
);
create table donors (
    donor int, organizer int, name text collate "C" not null, email text collate "C" not null, terms tsvector not null,
    primary key (donor, organizer)
);
create index on donors (organizer, name);
create index on donors (organizer, email);
create index donor_terms on donors using gin (terms);
insert into users select number, 'bench' || number, 'bench' || number || '@example.org' from generate_series(1, :wallets) number;
insert into organizers select number, 'Event ' || number from generate_series(1, :causes) number;

-- As in Gala, a search finds the beginning of any word, and any part of a name.
create function terms(name text, email text) returns setof tsvector language sql immutable as $$
    select array_to_tsvector(
        array(select substr(lower(name), start) from generate_series(1, length(name) - 2) start)
        || string_to_array(translate(lower(email), '@', '.'), '.')
    )
$$;

create function donate_with_job(giver int, receiver int, given bigint) returns bigint language plpgsql as $$
declare
    made bigint;
begin
    update wallets set balance = balance - given where id = giver and balance >= given;
    if not found then
        return null;
    end if;
    insert into donations (wallet, cause, amount) values (giver, receiver, given) returning id into made;
    insert into history (donation, account, delta) values (made, 'w' || giver, -given), (made, 'c' || receiver, given);
    insert into jobs values (made);
    update causes set total = total + given, gifts = gifts + 1 where id = receiver;
    return made;
end
$$;

-- One statement for all waiting gifts is faster than the same writes in each gift's transaction.
create procedure run_jobs() language sql as $$
    with done as (delete from jobs returning donation),
    gifts as (
        select donations.*, users.name, users.email, row_number() over (partition by cause order by donations.id desc) - 1 as later
        from done join donations on donations.id = done.donation join users on users.id = wallet
    ),
    series as (
        update organizers set receipts = receipts + counts.added
        from (select cause, count(*) as added from gifts group by cause) counts where id = counts.cause
        returning id, name, receipts
    ),
    numbered as (
        insert into receipts select cause, receipts - later, gifts.id, gifts.name, series.name, amount, at
        from gifts join series on series.id = cause
    ),
    notified as (
        insert into notifications select wallet, gifts.id, series.name, amount, at from gifts join series on series.id = cause
    )
    insert into donors select wallet, cause, name, email, terms from gifts, terms(name, email) terms
    where not exists (select from donors where donor = wallet and organizer = cause) on conflict do nothing;
    -- Otherwise a later run would pay for these entries.
    select gin_clean_pending_list('donor_terms');
$$;
vacuum analyze;
