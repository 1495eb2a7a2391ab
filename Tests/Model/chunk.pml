/* The life of one chunk: an owner, two honest holders, a broker that forgets, reorders, duplicates and swaps, a
   hostile member, and clocks that jump. docs/contributing/simulation.md tells what was searched;
   scripts/model searches.

   The unit of time is a day: leases and the trash last for days, while tickets, questions and what the broker holds
   back of them are refused for their age on the next. Receipts are not. */

/* Cures. Each can be switched off on the command line, as with -DOWNER_IN_RECEIPT=0, and must then be missed. */
#ifndef OWNER_IN_RECEIPT
#define OWNER_IN_RECEIPT 1      /* a receipt names whose chunk it is for, and counts for nobody else */
#endif
#ifndef NODE_IN_TICKET
#define NODE_IN_TICKET 1        /* a ticket names the node that is asked, and is good for nobody else */
#endif
#ifndef MAILBOX_PER_RUN
#define MAILBOX_PER_RUN 1       /* a receipt counts in the run that it was made for, and in no later one */
#endif
#ifndef LEASE_IN_ANSWER
#define LEASE_IN_ANSWER 1       /* the answer to a renewal says which lease is granted, and the owner records that */
#endif
#ifndef RENEWAL_FROM_TRASH
#define RENEWAL_FROM_TRASH 1    /* a renewal takes the chunk out of the trash */
#endif
#ifndef LOSS_NEEDS_WITNESS
#define LOSS_NEEDS_WITNESS 1    /* a lease that ended by the owner's clock is no loss until the holder says so */
#endif
#ifndef SILENCE_IN_REAL_TIME
#define SILENCE_IN_REAL_TIME 1  /* silence is measured by questions in vain, not by the owner's clock */
#endif
#ifndef COMMIT_TRASHES
#define COMMIT_TRASHES 1        /* what is let go of lies in the trash first */
#endif
#ifndef COMMIT_NAMES_RUN
#define COMMIT_NAMES_RUN 1      /* the word to let go names the run, and is not about what was stored in a later one */
#endif

/* Bounds. All times are counted from now: what has ended is at 0. So the story has no end, and there is no clock to
   read. */
#ifndef QUORUM
#define QUORUM 1
#endif
#ifndef LEASE
#define LEASE 3                 /* days that the owner asks for */
#endif
#ifndef MOST
#define MOST 1                  /* days that a holder grants */
#endif
#ifndef TRASH
#define TRASH 1                 /* days in the trash */
#endif
#ifndef GRACE
#define GRACE 2                 /* questions in vain, one retry apart, until a silent node is given up */
#endif
#ifndef JUMPS
#define JUMPS 1                 /* whether clocks jump */
#endif
#ifndef HARMS
#define HARMS 1                 /* whether disks lose the chunk */
#endif
#ifndef QUIET
#define QUIET 0                 /* whether trouble ends at some time: for what has to come true in the end */
#endif

/* The promises, each by its name. */
hidden byte kept, named, asked, witnessed, recoverable;
#define promise(name, condition) name = (condition); assert(name)

/* --- Holders: what each of them keeps of this chunk for this owner. */

mtype = { none, stored, trashed };
mtype state[2] = none;
byte left[2];                   /* days until the lease ends, or the time in the trash */
bool dead[2];                   /* will not come back */
#define has(h) (state[h] != none)

/* --- The broker, and what is under way. */

bool quiet;                     /* from here on nothing goes wrong any more */
bool ticket[2];                 /* the owner's store request to the node */
bool receipt[2];                /* from the node, to the mailbox of the owner's run */
byte lease[2];                  /* that it names */
bool old[2];                    /* it is from an earlier run */
bool late[2];                   /* the word to let go: held back, and delivered some time today */

/* --- The owner. */

bool wanted = true;
bool counts[2];                 /* it counts a replica there, */
byte book[2];                   /* and knows of a lease of so many days */
byte vain[2];                   /* questions in a row without an answer */
mtype = { granted, denied, silence };
mtype answer;                   /* to a renewal, under way: with the lease that is granted */
byte days;
bool open, seen[2];             /* a run is under way, and has counted a receipt of the node */
bool ahead;                     /* the owner's clock is days ahead */
#define counted (counts[0] + counts[1])
#define copies  (has(0) + has(1))

/* --- What only the observer knows, of each holder. */

bool harmed[2];                 /* its disk lost the chunk, and it was not stored anew since */
bool lacked[2];                 /* it did not have the chunk at some time since it was asked */
bool fresh[2];                  /* the owner let go of it, and no day has passed */

/* --- What holders do with messages. */

inline grant(h) {
    left[h] = (state[h] == stored && left[h] > MOST -> left[h] : MOST);
    state[h] = stored;
    fresh[h] = false
}

inline remove(h) { state[h] = none; left[h] = 0; lacked[h] = true; fresh[h] = false }

inline let_go(h) {
    if
    :: has(h) -> state[h] = trashed; left[h] = (COMMIT_TRASHES -> TRASH : 0); fresh[h] = true
    :: else
    fi
}

/* The ticket of `node` comes to holder h, which makes the chunk durable and sends the receipt. The broker may deliver
   it again. */
inline store(h, node) {
    d_step { ticket[node] && !dead[h] && (node == h || !NODE_IN_TICKET) ->
        promise(asked, has(h) || ticket[h]);
        ticket[node] = !quiet;
        grant(h);
        late[h] = late[h] && !(old[h] && COMMIT_NAMES_RUN);
        old[h] = old[h] && late[h];
        harmed[h] = false;
        receipt[h] = true;
        lease[h] = left[h]
    }
}

#define me _pid

active [2] proctype Holder() {
    do
    :: store(me, 0)
    :: store(me, 1)
    :: d_step { late[me] && !dead[me] -> late[me] = false; old[me] = false; let_go(me) }
    :: d_step { state[me] == stored && left[me] == 0 -> state[me] = trashed; left[me] = TRASH }
    :: d_step { state[me] == trashed && left[me] == 0 -> promise(recoverable, !fresh[me]); remove(me) }
    od
}

/* --- The owner asks holders to renew, and judges by what they answer. */

#define renewable(h)   (state[h] == stored || RENEWAL_FROM_TRASH && state[h] == trashed)
#define is_silent(h)   (vain[h] >= GRACE || !SILENCE_IN_REAL_TIME && ahead)
#define is_expired(h)  (!LOSS_NEEDS_WITNESS && (book[h] == 0 || ahead))

/* The holder deals with it now. The answer comes later, or not at all. */
inline ask(h) {
    lacked[h] = !has(h);
    answer = silence;
    if
    :: !dead[h] ->
        if
        :: renewable(h) -> grant(h); days = left[h]; answer = granted
        :: else -> answer = denied
        fi;
        if
        :: true
        :: !quiet -> answer = silence; days = 0
        fi
    :: dead[h] || !quiet
    fi
}

inline give_up(h) { counts[h] = false; book[h] = 0; vain[h] = 0 }

inline judge(h) {
    if
    :: counts[h] && answer == granted -> vain[h] = 0; book[h] = (LEASE_IN_ANSWER -> days : LEASE)
    :: counts[h] && answer == denied -> promise(witnessed, lacked[h]); give_up(h)
    :: counts[h] && answer == silence ->
        vain[h] = (vain[h] < GRACE -> vain[h] + 1 : GRACE);
        if
        :: is_silent(h) || is_expired(h) -> promise(witnessed, vain[h] >= GRACE || lacked[h]); give_up(h)
        :: else
        fi
    :: else
    fi;
    answer = 0; days = 0; lacked[h] = false
}

active proctype Renewing() {
    do
    :: atomic { if :: counts[0] -> ask(0) :: else fi }; d_step { judge(0) };
       atomic { if :: counts[1] -> ask(1) :: else fi }; d_step { judge(1) }
    od
}

/* --- The owner places the chunk, and counts receipts. */

/* What is left of tickets of an earlier run brings receipts to a mailbox that nobody reads. */
inline new_run(h) {
    seen[h] = false;
    if
    :: MAILBOX_PER_RUN -> receipt[h] = false; lease[h] = 0
    :: else
    fi;
    old[h] = late[h];
    ticket[h] = !counts[h]
}

/* The owner may give up on a run at any time. In the end it waits for who is there. */
#define waits(h) (ticket[h] && !dead[h] || receipt[h])
#define settled  (!quiet || !waits(0) && !waits(1))

active proctype Placing() {
    do
    :: d_step { wanted && counted < QUORUM && settled -> open = true; new_run(0); new_run(1) }
    od
}

/* Commit and release: the broker delivers the word, loses it, or holds it back. */
inline tell_to_let_go(h) {
    if
    :: !dead[h] -> let_go(h)
    :: dead[h] || !quiet
    :: !quiet -> late[h] = true; old[h] = false
    fi
}

#define end_run open = false; seen[0] = false; seen[1] = false

/* A receipt of the node, with a lease of so many days. */
inline take(h, granted_days) {
    if
    :: !counts[h] && open && !seen[h] ->
        promise(named, has(h) || granted_days == 0 || harmed[h]);
        counts[h] = true; seen[h] = true; book[h] = granted_days;
        if
        :: counted >= QUORUM -> end_run
        :: else
        fi
    :: !counts[h] && (!wanted || counted >= QUORUM) -> tell_to_let_go(h)
    :: else
    fi
}

inline take_from_mailbox(h) {
    atomic { receipt[h] ->
        take(h, lease[h]);
        if
        :: true -> receipt[h] = false; lease[h] = 0
        :: !quiet           /* the broker delivers it again */
        fi
    }
}

active proctype Taking() {
    do
    :: take_from_mailbox(0)
    :: take_from_mailbox(1)
    od
}

/* Snapshots come and go, and the chunk with them. */
inline release(h) {
    if
    :: counts[h] -> give_up(h); tell_to_let_go(h)
    :: else
    fi
}

active proctype Wishing() {
    do
    :: atomic { wanted && !quiet -> wanted = false; end_run; release(0); release(1) }
    :: d_step { !wanted && !quiet -> wanted = true }
    od
}

/* --- A hostile member. It sees the tickets of a run, and has holders store the same chunk for itself, in the name of
   the owner's mailbox: their receipts are true, but for another. What it sends to other nodes' queues is in `store`.
   */

active proctype Stranger() {
    do
    :: atomic { open && !quiet && !OWNER_IN_RECEIPT -> take(0, MOST) }
    :: atomic { open && !quiet && !OWNER_IN_RECEIPT -> take(1, MOST) }
    od
}

/* --- Time, and what goes wrong. */

#define less(days) days = (days > 0 -> days - 1 : 0)

inline day_passes(h) {
    less(left[h]); less(lease[h]); less(book[h]);
    ticket[h] = false; late[h] = false; old[h] = false; fresh[h] = false
}

/* A holder's clock jumps so far ahead that everything has ended by it. */
inline jump(h) { left[h] = 0; lease[h] = 0; book[h] = 0; days = 0; fresh[h] = false }

/* It jumps back, and the holder keeps the chunk for longer. */
inline jump_back(h) { left[h]++ }

inline lose(h) { harmed[h] = true; remove(h) }

#define storm(what) (!quiet && (what))

active proctype World() {
    do
    :: d_step { storm(true) -> day_passes(0); day_passes(1); answer = (answer -> silence : 0); days = 0 }
    :: d_step { storm(JUMPS) -> jump(0) }
    :: d_step { storm(JUMPS) -> jump(1) }
    :: d_step { storm(JUMPS && has(0) && left[0] <= MOST) -> jump_back(0) }
    :: d_step { storm(JUMPS && has(1) && left[1] <= MOST) -> jump_back(1) }
    :: d_step { storm(JUMPS && !(LOSS_NEEDS_WITNESS && SILENCE_IN_REAL_TIME)) -> ahead = !ahead }
    :: d_step { storm(HARMS && has(0)) -> lose(0) }
    :: d_step { storm(HARMS && has(1)) -> lose(1) }
    :: d_step { storm(ticket[0]) -> ticket[0] = false }
    :: d_step { storm(ticket[1]) -> ticket[1] = false }
    :: atomic { QUIET -> quiet = true; if :: true :: dead[0] = true :: dead[1] = true fi; break }
    od
}

/* What the owner counts is held there for this owner, in the store or in the trash, until its lease ended by the
   holder's clock or the owner let go of it. */
#define is_kept(h) (!counts[h] || has(h) || book[h] == 0 || harmed[h])

active proctype Observer() {
    do
    :: atomic { !is_kept(0) || !is_kept(1) -> promise(kept, false) }
    od
}

/* Once nothing goes wrong any more, the chunk has its replicas, or the owner knows that it has not; and if enough
   holders are there, it has them, and the owner knows it. */
#define told       (copies >= QUORUM || counted < QUORUM)
#define replicated (copies >= QUORUM && counted >= QUORUM)
#define enough     (2 - dead[0] - dead[1] >= QUORUM)
ltl converges { <> quiet -> <> [] (!wanted || told && (!enough || replicated)) }
