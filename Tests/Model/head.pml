/* The history of an owner: its machine, a second one with the same key that runs an old copy of the catalog, two
   honest holders, and a broker that loses, delays, reorders and repeats. docs/contributing/simulation.md tells
   what was searched; scripts/model searches. Nobody else can sign a head, so there is no stranger here. */

/* Cures. Each can be switched off on the command line, as with -DHEADS_EXTEND=0, and must then be missed. */
#ifndef HEADS_EXTEND
#define HEADS_EXTEND 1          /* a holder takes a head only if it extends its own; a higher number is not enough */
#endif
#ifndef REFUSAL_STOPS
#define REFUSAL_STOPS 1         /* an owner whose head is refused stops: its history is another's */
#endif

/* Bounds. */
#ifndef HEADS
#define HEADS 3                 /* that are made in all, 15 at most */
#endif

/* The promises, each by its name. */
hidden byte extended, findable;
#define promise(name, condition) name = (condition); assert(name)

/* --- Heads, from 1. */

typedef Head {
    byte number;
    short behind;               /* the heads that it extends, which it names: a bit for each */
    bool isReported             /* an owner said of its snapshot that it is protected */
};
Head heads[HEADS + 1];
byte made;
#define bit(head)            (1 << (head))
#define with(head)           (heads[head].behind | bit(head))
#define extends(head, other) ((other) == 0 || (with(head) & bit(other)) != 0)

/* --- Holders, and what the broker may deliver to them at any time, as often as it likes. */

byte keeps[2];
short underWay[2];
bool quiet;                     /* from here on nothing is lost or repeated any more */

#define is_newer(head, other) (heads[head].number > heads[other].number || head == other)
#define accepts(h, head)      (HEADS_EXTEND -> extends(head, keeps[h]) : is_newer(head, keeps[h]))

inline offer(h, head) {
    if
    :: accepts(h, head) -> promise(extended, extends(head, keeps[h])); keeps[h] = head
    :: else
    fi
}

active [2] proctype Holder() {
    byte head;
    do
    :: atomic { underWay[_pid] != 0 && !quiet ->
            select(head : 1 .. HEADS);
            if
            :: (underWay[_pid] & bit(head)) != 0 -> offer(_pid, head)
            :: else
            fi;
            head = 0
        }
    od
}

/* --- Owners: 0 is the machine, 1 the one with the copy, once that was made. */

byte catalog[2];                /* the newest head that it knows */
bool works[2];
bool noticed;                   /* one of them stopped, and told why */

/* What the guard concludes from the holder's head. Lower numbers and silence mean nothing. */
#define is_foreign(me, head) (heads[head].number > heads[catalog[me]].number || \
    heads[head].number == heads[catalog[me]].number && head != catalog[me])

inline stop(me) { works[me] = false; noticed = true }

inline guard(me, h) {
    if
    :: works[me] && is_foreign(me, keeps[h]) -> stop(me)
    :: !works[me] || !is_foreign(me, keeps[h]) || !quiet       /* the last: no answer in time */
    fi
}

/* The snapshot and its head are in the catalog before any holder hears of them. */
inline back_up(me) {
    if
    :: works[me] && made < HEADS ->
        made++;
        heads[made].number = heads[catalog[me]].number + 1;
        heads[made].behind = (catalog[me] -> with(catalog[me]) : 0);
        catalog[me] = made
    :: else
    fi
}

/* Offers the head to a holder: it may hear of it now or later, and its answer may come or not. */
inline spread(me, h) {
    if
    :: works[me] && catalog[me] ->
        underWay[h] = (quiet -> underWay[h] : underWay[h] | bit(catalog[me]));
        if
        :: true ->
            offer(h, catalog[me]);
            if
            :: keeps[h] == catalog[me] -> kept = true
            :: keeps[h] != catalog[me] && !REFUSAL_STOPS
            :: keeps[h] != catalog[me] && REFUSAL_STOPS -> stop(me)
            :: !quiet
            fi
        :: !quiet
        fi
    :: else
    fi
}

active [2] proctype Owner() {
    bool kept;
#define me (_pid - 2)
    works[0] = true;
    do
    :: works[me] ->
        atomic { guard(me, 0) };
        atomic { guard(me, 1) };
        d_step { back_up(me) };
        atomic { spread(me, 0) };
        atomic { spread(me, 1) };
        d_step {
            if
            :: works[me] && kept -> heads[catalog[me]].isReported = true
            :: else
            fi;
            kept = false
        }
    od
}

/* A disk image is taken to another machine, once, and used there for a while. */
active proctype World() {
    d_step { catalog[1] = catalog[0]; works[1] = true };
    if
    :: true
    :: works[1] = false
    fi;
    quiet = true
}

/* What was reported as protected can be found from the words: a holder keeps its head, or one that extends it. */
#define is_findable(head) (!heads[head].isReported || keeps[0] != 0 && extends(keeps[0], head) || \
    keeps[1] != 0 && extends(keeps[1], head))

active proctype Observer() {
    byte head;
    do
    :: atomic { made > 0 ->
            select(head : 1 .. HEADS);
            if
            :: !is_findable(head) -> promise(findable, false)
            :: else
            fi;
            head = 0
        }
    od
}

/* Two histories at holders do not stay unnoticed. */
#define forked (keeps[0] && keeps[1] && !extends(keeps[0], keeps[1]) && !extends(keeps[1], keeps[0]))
ltl no_silent_fork { [] (forked -> <> noticed) }
