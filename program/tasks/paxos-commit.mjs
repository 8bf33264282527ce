//: version starter-10 = paxos-commit-starter
//: version answer-10 = paxos-commit
// Paxos Commit with three acceptors. Each ballot covers the votes of all participants at once.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */
/** @typedef {{ballot: number, vote: string}} Accepted The vote is 'prepared' or 'aborted'. */

const MAJORITY = 2;

/**
 * Returns the vote to propose for a participant, given what each of a majority has accepted.
 * @param {(Accepted | null)[]} reports
 */
function chooseVote(reports) {
  //: in starter-10 | // TODO: a vote that one of these acceptors reports may already be chosen.
  //: in starter-10 | return 'aborted';
  //: in answer-10
  const found = reports.filter((report) => report !== null);
  if (found.length === 0) return 'aborted';
  return found.reduce((best, report) => (report.ballot > best.ballot ? report : best)).vote;
}

class Acceptor extends Process {
  static states = { ACCEPTING: 'not involved' };

  /** Lower ballots are ignored. */
  promised = 0;
  /** @type {Record<string, Accepted>} By participant. */
  accepted = {};

  /** @param {Body[]} log */
  onBoot(log) {
    //: in starter-10 | // TODO: restore both from the log.
    for (const record of log) this.remember(record.ballot, record.votes ?? {}); //: in answer-10
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, ballot, votes }) {
    //: in starter-10 | // TODO: answer 1a with 1b.
    //: in starter-10 | // TODO: answer VOTE and 2a with 2b. The reply to VOTE goes to this.coordinator.
    //: in answer-10
    if (type === '1a' && ballot > this.promised) {
      this.remember(ballot, {});
      this.force('promise', { ballot });
      this.send(src, '1b', { ballot, accepted: this.accepted });
    } else if ((type === 'VOTE' || type === '2a') && ballot >= this.promised) {
      const leader = type === 'VOTE' ? this.coordinator : src;
      this.remember(ballot, votes);
      this.force('accept', { ballot, votes });
      this.send(leader, '2b', { ballot, votes });
    }
  }

  //: in answer-10
  /** @param {number} ballot @param {Record<string, string>} votes */
  remember(ballot, votes) {
    this.promised = ballot;
    for (const [participant, vote] of Object.entries(votes)) this.accepted[participant] = { ballot, vote };
  }
}

//: in starter-10 | // The rest of this file is complete.
//: in starter-10 |
/** Leads one ballot after a timeout. The coordinator owns ballot 1, p1 ballot 2, and so on. */
class Leader extends Process {
  static timers = { outcome: 1 };

  /** @type {number | null} */
  ballot = null;
  /** @type {Record<string, Record<string, Accepted>>} The 1b replies, by acceptor. */
  promises = {};
  /** @type {Record<string, Set<string>>} The acceptors that sent 2b, by participant. */
  stored = {};

  get leaders() {
    return [this.coordinator, ...this.participants];
  }

  get peers() {
    return this.leaders.filter((leader) => leader !== this.me);
  }

  get decided() {
    return this.state === 'COMMIT' || this.state === 'ABORT';
  }

  /** @param {number | null} ballot */
  begin(ballot) {
    this.ballot = ballot;
    this.promises = {};
    this.stored = {};
  }

  onTimeout() {
    this.begin(this.leaders.indexOf(this.me) + 1);
    this.state = 'READING';
    this.send(this.acceptors, '1a', { ballot: this.ballot });
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, ballot, accepted, votes }) {
    if (this.decided) {
      if (type === 'INQUIRY') this.send(src, this.state);
    } else if (type === 'COMMIT' || type === 'ABORT') {
      this.decide(type);
    } else if (type === 'NO') {
      this.announce('ABORT');
    } else if (type === '1b' && ballot === this.ballot && this.state === 'READING') {
      this.promises[src] = accepted;
      if (Object.keys(this.promises).length === MAJORITY) this.propose();
    } else if (type === '2b' && ballot === this.ballot) {
      for (const participant of Object.keys(votes)) (this.stored[participant] ??= new Set()).add(src);
      if (this.participants.every((p) => this.stored[p]?.size >= MAJORITY)) {
        // Ballot 0 holds only 'prepared', and a later ballot's 2b holds every vote.
        this.announce(Object.values(votes).includes('aborted') ? 'ABORT' : 'COMMIT');
      }
    }
  }

  propose() {
    const replies = Object.values(this.promises);
    const votes = this.participants.map((p) => [p, chooseVote(replies.map((reply) => reply[p] ?? null))]);
    this.send(Object.keys(this.promises).sort(), '2a', { ballot: this.ballot, votes: Object.fromEntries(votes) });
    this.promises = {};
    this.state = 'WRITING';
  }

  /** @param {string} outcome */
  announce(outcome) {
    this.decide(outcome);
    this.send(this.peers, outcome);
  }

  /** @param {string} outcome */
  decide(outcome) {
    this.begin(null);
    this.state = outcome;
    this.disarm('outcome');
  }
}

/** Requests the votes. It needs no log, because it never leads after a restart. */
class Coordinator extends Leader {
  static states = {
    IDLE: 'not involved',
    WAIT: 'undecided',
    READING: 'undecided',
    WRITING: 'undecided',
    COMMIT: 'decided commit',
    ABORT: 'decided abort',
  };

  onStart() {
    this.begin(0);
    this.state = 'WAIT';
    this.send(this.participants, 'PREPARE');
    this.arm('outcome');
  }

  awaits() {
    return this.acceptors;
  }
}

class Participant extends Leader {
  static states = {
    IDLE: 'not involved',
    WORKING: 'undecided, locks',
    READY: 'in doubt, locks',
    READING: 'in doubt, locks',
    WRITING: 'in doubt, locks',
    COMMIT: 'decided commit',
    ABORT: 'decided abort',
  };

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1);
    if (last?.type === 'decision') {
      this.state = last.outcome;
    } else if (last) {
      this.state = 'READY';
      this.send(this.peers, 'INQUIRY');
      if (last.type !== 'lead') this.arm('outcome'); // a ballot must never be used twice
    }
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, body) {
    if (body.type === 'PREPARE' && this.state === 'IDLE') {
      this.state = 'WORKING';
      this.perform('prepare');
    } else {
      super.onMessage(src, body);
    }
  }

  /** @param {string} work @param {string} outcome */
  onFinished(work, outcome) {
    if (this.decided) return;
    if (outcome === 'yes') {
      this.force('prepare');
      this.state = 'READY';
      this.send(this.acceptors.slice(0, MAJORITY), 'VOTE', { ballot: 0, votes: { [this.me]: 'prepared' } });
      this.arm('outcome');
    } else {
      this.decide('ABORT');
      this.send(this.coordinator, 'NO');
    }
  }

  onTimeout() {
    this.force('lead');
    super.onTimeout();
  }

  awaits() {
    return [this.coordinator];
  }

  /** @param {string} outcome */
  decide(outcome) {
    this.force('decision', { outcome });
    super.decide(outcome);
  }
}

serve([Coordinator, Participant, Acceptor], {
  name: 'Paxos Commit',
  judge: 'commit',
  messages: {
    PREPARE: 'voting',
    VOTE: 'vote yes',
    NO: 'vote no',
    '1a': 'recovery',
    '1b': 'recovery',
    '2a': 'recovery',
    '2b': 'voting',
    COMMIT: 'decision',
    ABORT: 'decision',
    INQUIRY: 'recovery',
  },
  records: { promise: 'promise', accept: 'accept', prepare: 'prepare', lead: 'progress', decision: 'decision' },
});
