-----------------------------------------------------------------------------
\* The processes, the network and the possible faults.

VARIABLES
    node,   \* each process's volatile state, which a crash resets
    disk,   \* each process's log, and how many of its records survive a crash
    msgs,   \* the messages in flight
    faults, \* current and past crashes, links that lost a message, and the remaining fault budget
    seen    \* votes, local work and decisions so far, and whether any failure occurred or was suspected

vars == <<node, disk, msgs, faults, seen>>

HasUnwritten(s) == \E place \in DOMAIN s.todo : s.todo[place][1] \in {"force", "append"}

SendsRead(s) == \E place \in DOMAIN s.todo : s.todo[place][1] = "send" /\ "read" \in Vote(s.todo[place][2][1])

\* A reader has no part in the outcome, from the handler that sends its READ on.
Decided(p, s, votes) ==
    IF HasUnwritten(s) \/ <<p, "read">> \in votes \/ (p \in Reading /\ SendsRead(s))
    THEN {}
    ELSE {<<p, outcome>> : outcome \in Outcome(p, s.state) \cup s.passed}

\* If a handler ends in a state that is not involved, its last decided state counts, unless it votes READ.
Passed(p, s) ==
    LET decided == {place \in DOMAIN s.entered : Outcome(p, s.entered[place]) # {}}
    IN  IF decided = {} \/ s.state \notin Uninvolved(p) \/ SendsRead(s)
        THEN {}
        ELSE Outcome(p, s.entered[CHOOSE place \in decided : \A other \in decided : other <= place])

\* Updates a process's state. A decision counts once every record before it is written.
Becomes(p, s, history) ==
    /\ node' = [node EXCEPT ![p] = IF HasUnwritten(s) THEN s ELSE [s EXCEPT !.passed = {}]]
    /\ seen' = [history EXCEPT !.decisions = @ \cup Decided(p, s, history.votes)]

\* The handlers treat all attempts from a timer's horizon on alike, so counting stops there.
Capped(p, armed) ==
    IF armed[2] > Horizon(p, armed[1]) THEN <<armed[1], Horizon(p, armed[1])>> ELSE armed

Answer(p, s, input, from, data) ==
    LET after == On(p, s, input, from, data)
    IN  [after EXCEPT !.fired = 0, !.timers = {Capped(p, armed) : armed \in @},
                      !.entered = <<>>, !.passed = Passed(p, after)]

Init ==
    /\ node = [p \in Processes |-> Answer(p, New(p), "start", p, <<>>)]
    /\ disk = [p \in Processes |-> [log |-> <<>>, kept |-> 0]]
    /\ msgs = {}
    /\ faults = [down |-> {}, crashed |-> {}, lost |-> {},
                 crashes |-> Crashes, restarts |-> Restarts, losses |-> Losses]
    /\ seen = [votes |-> {}, failed |-> FALSE, work |-> [p \in Processes |-> "none"],
               decisions |-> UNION {Decided(p, node[p], {}) : p \in Processes}]

Busy(p) == node[p].todo # <<>>

\* Successful work is "prepared", then "appended" once a record follows it, and "durable" once that is on disk.
Logged(p, stage) == [seen.work EXCEPT ![p] = IF @ \in {"prepared", "appended"} THEN stage ELSE @]

\* A process executes its next pending effect.
Advance(p) ==
    LET next == Head(node[p].todo)
        s == [node[p] EXCEPT !.todo = Tail(@)]
    IN  \/ /\ next[1] = "send"
           /\ msgs' = msgs \cup {[from |-> p, to |-> next[3], what |-> next[2]]}
           /\ Becomes(p, s, [seen EXCEPT !.votes = @ \cup {<<p, vote>> : vote \in Vote(next[2][1])}])
           /\ UNCHANGED <<disk, faults>>
        \/ /\ next[1] = "force"
           /\ disk' = [disk EXCEPT ![p] = [log |-> Append(@.log, next[2]), kept |-> Len(@.log) + 1]]
           /\ Becomes(p, s, [seen EXCEPT !.work = Logged(p, "durable")])
           /\ UNCHANGED <<msgs, faults>>
        \/ /\ next[1] = "append"
           /\ disk' = [disk EXCEPT ![p].log = Append(@, next[2])]
           /\ Becomes(p, s, [seen EXCEPT !.work = Logged(p, "appended")])
           /\ UNCHANGED <<msgs, faults>>
        \/ /\ next[1] = "prepare"
           /\ Becomes(p, [s EXCEPT !.prepares = TRUE], seen)
           /\ UNCHANGED <<disk, msgs, faults>>

\* A message is lost. Its sender and receiver matter only under synchronous timing.
Vanishes(m, left) ==
    /\ msgs' = msgs \ {m}
    /\ faults' = [left EXCEPT !.lost = IF Synchronous THEN @ \cup {<<m.from, m.to>>} ELSE {}]
    /\ seen' = [seen EXCEPT !.failed = TRUE]
    /\ UNCHANGED <<node, disk>>

Deliver(m) ==
    \/ m.to \in faults.down /\ Vanishes(m, faults)
    \/ /\ m.to \notin faults.down
       /\ msgs' = msgs \ {m}
       /\ faults' = [faults EXCEPT !.lost = @ \ {<<m.from, m.to>>}]
       /\ Becomes(m.to, Answer(m.to, node[m.to], m.what[1], m.from, m.what), seen)
       /\ UNCHANGED disk

Lose(m) ==
    /\ faults.losses > 0 /\ m.from # m.to
    /\ Vanishes(m, [faults EXCEPT !.losses = @ - 1])

\* The constants determine the result of local work. A refusal counts as a NO vote.
Finish(p) ==
    LET vote == IF p \in Refusing THEN "no" ELSE IF p \in Reading THEN "read" ELSE "yes"
        s == [node[p] EXCEPT !.prepares = FALSE]
        votes == IF vote = "no" THEN seen.votes \cup {<<p, vote>>} ELSE seen.votes
        stage == IF vote = "read" THEN "durable" \* a reader has nothing to lose
                 ELSE IF vote = "yes" /\ seen.work[p] = "none" THEN "prepared"
                 ELSE seen.work[p]
    IN  /\ node[p].prepares
        /\ Becomes(p, Answer(p, s, "prepare " \o vote, p, <<>>), [seen EXCEPT !.votes = votes, !.work[p] = stage])
        /\ UNCHANGED <<disk, msgs, faults>>

\* No message is in flight from one process to the other, and the sender is down or a message was lost.
Misses(p, other) ==
    /\ other \in faults.down \/ {<<p, other>>, <<other, p>>} \cap faults.lost # {}
    /\ \A m \in msgs : m.from # other \/ m.to # p

Quiet == (\A p \in Processes : ~ node[p].prepares /\ ~ Busy(p)) /\ \A m \in msgs : m.to \in faults.down

\* A message in flight could still reach its crashed receiver after a restart.
MessageAwaitsRestart == faults.restarts > 0 /\ \E m \in msgs : m.to \in faults.down

\* Under synchronous timing, a timer fires if every awaited message is missing or nothing else can happen.
\* No delay spans a whole timeout, so a message that could still arrive after a restart is lost first.
MayFire(p, timer) ==
    \/ ~ Synchronous
    \/ /\ ~ MessageAwaitsRestart
       /\ \/ Quiet
          \/ LET awaited == Awaits(p, node[p], timer)
             IN  awaited # {} /\ \A other \in awaited : Misses(p, other)

Fire(p) ==
    \E armed \in node[p].timers :
        /\ MayFire(p, armed[1])
        /\ LET s == [node[p] EXCEPT !.timers = @ \ {armed}, !.fired = armed[2]]
           IN  Becomes(p, Answer(p, s, "timeout " \o armed[1], p, <<>>), [seen EXCEPT !.failed = TRUE])
        /\ UNCHANGED <<disk, msgs, faults>>

\* A crash rolls back the work that no record on disk holds.
Survived(stage, isFlushed) == IF stage = "durable" \/ (stage = "appended" /\ isFlushed) THEN "durable" ELSE "none"

\* Unforced records are either all lost or all kept. One process never crashes.
Crash(p) ==
    /\ faults.crashes > 0 /\ p \notin faults.down
    /\ Processes \ (faults.crashed \cup {p}) # {}
    /\ \E kept \in {disk[p].kept, Len(disk[p].log)} :
           /\ disk' = [disk EXCEPT ![p] = [log |-> SubSeq(@.log, 1, kept), kept |-> kept]]
           /\ seen' = [seen EXCEPT !.failed = TRUE, !.work[p] = Survived(@, kept = Len(disk[p].log))]
    /\ node' = [node EXCEPT ![p] = New(p)]
    /\ faults' = [faults EXCEPT !.down = @ \cup {p}, !.crashed = @ \cup {p}, !.crashes = @ - 1]
    /\ UNCHANGED msgs

\* A process with an empty log restarts in its initial state, without starting the transaction again.
Restart(p) ==
    LET log == disk[p].log
    IN  /\ faults.restarts > 0 /\ p \in faults.down
        /\ faults' = [faults EXCEPT !.down = @ \ {p}, !.restarts = @ - 1]
        /\ Becomes(p, Answer(p, New(p), IF log = <<>> THEN "empty boot" ELSE "boot", p, log), seen)
        /\ UNCHANGED <<disk, msgs>>

\* A process with pending effects takes no input, but others may act between any two of them.
Next ==
    \/ \E p \in Processes : Busy(p) /\ Advance(p)
    \/ \E p \in Processes : ~ Busy(p) /\ (Finish(p) \/ Fire(p))
    \/ \E m \in msgs : (~ Busy(m.to) /\ Deliver(m)) \/ Lose(m)
    \/ \E p \in Processes : Crash(p) \/ Restart(p)

Spec == Init /\ [][Next]_vars

-----------------------------------------------------------------------------
\* Invariants.

TypeOK ==
    /\ \A p \in Processes : NodeOK(p, node[p])
    /\ \A p \in Processes : disk[p].kept \in 0..Len(disk[p].log)
    /\ \A m \in msgs : {m.from, m.to} \subseteq Processes
    /\ faults.down \subseteq faults.crashed

\* No two processes reach different decisions.
AC1 == \A one, other \in seen.decisions : one[2] = other[2]

\* No process reverses its decision.
AC2 == \A p \in Processes : ~ {<<p, "commit">>, <<p, "abort">>} \subseteq seen.decisions

\* A participant's own commit is its vote, if no crash can lose its work or it is the last resource.
VotesByCommitting(p) == <<p, "commit">> \in seen.decisions /\ (seen.work[p] = "durable" \/ p \in LastResource)

\* Commit is decided only if every participant has voted YES or is read-only.
AC3 ==
    (\E made \in seen.decisions : made[2] = "commit")
        => \A p \in Participants : {<<p, "yes">>, <<p, "read">>} \cap seen.votes # {} \/ VotesByCommitting(p)

\* If nothing fails and no participant votes NO, none aborts.
AC4 ==
    (\E made \in seen.decisions : made[2] = "abort")
        => seen.failed \/ \E vote \in seen.votes : vote[2] = "no"

=============================================================================
