-----------------------------------------------------------------------------
\* The effects that a process can request, which are executed in order. `s` holds its state, its variables,
\* its armed timers (each with its `attempt`) and whether it is preparing.

Goto(s, state) == [s EXCEPT !.state = state, !.entered = Append(@, state)]

Arm(s, timer, fired) ==
    [s EXCEPT !.timers = {armed \in @ : armed[1] # timer} \cup {<<timer, fired>>}]

Disarm(s, timer) == [s EXCEPT !.timers = {armed \in @ : armed[1] # timer}]

Force(s, record) == [s EXCEPT !.todo = Append(@, <<"force", record>>)]

Write(s, record) == [s EXCEPT !.todo = Append(@, <<"append", record>>)]

Prepare(s) == [s EXCEPT !.todo = Append(@, <<"prepare">>)]

\* The members of a set before or after a process, and the member at a zero-based index.
Before(p, set) == {q \in set : q < p}

After(p, set) == {q \in set : q > p}

Nth(set, place) == CHOOSE p \in set : Cardinality(Before(p, set)) = place

First(set) == Nth(set, 0)

Last(set) == Nth(set, Cardinality(set) - 1)

Send(s, message, to) ==
    LET each == [place \in 1..Cardinality(to) |-> <<"send", message, Nth(to, place - 1)>>]
    IN  [s EXCEPT !.todo = @ \o each]

\* Whether a log contains or ends with a record of this name, and the latest such record.
Has(log, name) == \E place \in DOMAIN log : log[place][1] = name

EndsWith(log, name) == log # <<>> /\ log[Len(log)][1] = name

Latest(log, name) ==
    log[CHOOSE place \in DOMAIN log :
            /\ log[place][1] = name
            /\ \A later \in DOMAIN log : later > place => log[later][1] # name]

