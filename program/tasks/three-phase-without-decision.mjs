// Three-phase commit whose elected leader never decides. Complete `endRound`.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

/** @type {Record<string, string>} The outcome that a participant reports in each decided state. */
const OUTCOMES = { UNKNOWN: 'ABORT', ABORTED: 'ABORT', COMMITTED: 'COMMIT' };

class Coordinator extends Process {
  static states = {
    INITIAL: 'not involved',
    WAIT: 'undecided',
    PRECOMMIT: 'undecided',
    COMMIT: 'decided commit, keeps',
    ABORT: 'decided abort, keeps',
    END: 'not involved',
  };
  static timers = { replies: 1 };

  /** @type {Set<string>} Participants that have not replied yet. */
  missing = new Set();

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1)?.type;
    if (last === 'end') {
      this.state = 'END';
    } else if (last === 'commit' || last === 'abort') {
      this.state = last.toUpperCase();
      this.missing = new Set(this.participants);
      this.repeatDecision();
    }
  }

  onStart() {
    this.beginRound('WAIT', 'VOTE-REQ');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'YES' && this.state === 'WAIT') {
      this.missing.delete(src);
      if (this.missing.size === 0) this.beginRound('PRECOMMIT', 'PRE-COMMIT');
    } else if (type === 'NO' && this.state === 'WAIT') {
      this.decide('ABORT');
    } else if (type === 'ACK' && this.state === 'PRECOMMIT') {
      this.missing.delete(src);
      if (this.missing.size === 0) this.decide('COMMIT');
    } else if (type === 'DONE' && ['COMMIT', 'ABORT'].includes(this.state)) {
      this.missing.delete(src);
      if (this.missing.size === 0) {
        this.disarm('replies');
        this.append('end');
        this.state = 'END';
      }
    } else if ((type === 'COMMIT' || type === 'ABORT') && ['WAIT', 'PRECOMMIT'].includes(this.state)) {
      this.decide(type); // an elected leader has decided
    } else if (type === 'INQUIRY' && ['COMMIT', 'ABORT'].includes(this.state)) {
      this.send(src, this.state);
    }
  }

  onTimeout() {
    if (this.state === 'WAIT') this.decide('ABORT');
    else if (this.state === 'PRECOMMIT') this.decide('COMMIT'); // the silent participants have voted YES
    else if (['COMMIT', 'ABORT'].includes(this.state)) this.repeatDecision();
  }

  awaits() {
    return this.missing;
  }

  /** @param {string} outcome */
  decide(outcome) {
    this.force(outcome.toLowerCase());
    this.beginRound(outcome, outcome);
  }

  /** @param {string} state @param {string} message */
  beginRound(state, message) {
    this.state = state;
    this.missing = new Set(this.participants);
    this.send(this.participants, message);
    this.arm('replies');
  }

  repeatDecision() {
    this.resend(this.missing, this.state);
    this.arm('replies', true);
  }
}

class Participant extends Process {
  static states = {
    UNKNOWN: 'decided abort', // has no work, because it has not started or has crashed
    INITIAL: 'undecided, locks',
    READY: 'in doubt, locks',
    PRECOMMITTED: 'in doubt, locks',
    COLLECTING: 'in doubt, locks', // elected, and waiting for the others' states
    SETTLING: 'in doubt, locks', // elected, and waiting for their ACKs
    ASKING: 'in doubt, locks', // restarted, so it stays out of elections
    COMMITTED: 'decided commit',
    ABORTED: 'decided abort',
  };
  static timers = { silence: 2 };

  leader = this.coordinator;
  /** Whether it knows that every vote was YES. */
  committable = false;
  /** @type {Set<string>} As leader: participants that have not replied yet. */
  missing = new Set();

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1)?.type;
    if (last === 'commit') {
      this.state = 'COMMITTED';
    } else if (last === 'abort') {
      this.state = 'ABORTED';
    } else if (last === 'prepare' || last === 'pre-commit') {
      this.ask();
    }
  }

  onStart() {
    this.state = 'INITIAL';
    this.arm('silence');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    const isQuestion = type === 'STATE-REQ' || type === 'INQUIRY';
    if (type === 'VOTE-REQ' && this.state === 'INITIAL') {
      this.perform('prepare');
    } else if (type === 'VOTE-REQ' && ['UNKNOWN', 'ABORTED'].includes(this.state)) {
      this.send(src, 'NO');
    } else if (type === 'COMMIT' || type === 'ABORT') {
      if (!(this.state in OUTCOMES)) this.finish(type);
      if (src === this.coordinator) this.send(src, 'DONE');
    } else if (isQuestion && this.state === 'INITIAL') {
      this.finish('ABORT');
      this.send(src, 'ABORT');
    } else if (isQuestion && this.state in OUTCOMES) {
      this.send(src, OUTCOMES[this.state]);
    } else if (['READY', 'PRECOMMITTED', 'COLLECTING', 'SETTLING'].includes(this.state)) {
      this.onMessageInDoubt(src, type);
    }
  }

  /** @param {string} src @param {string} type */
  onMessageInDoubt(src, type) {
    // The view rule: ignore a leader that has been replaced.
    const current = this.rank(src) >= this.rank(this.leader);
    if (type === 'PRE-COMMIT' && current) {
      this.preCommit();
      this.follow(src);
      this.send(src, 'ACK');
    } else if (type === 'STATE-REQ' && current) {
      this.follow(src);
      this.send(src, this.committable ? 'COMMITTABLE' : 'UNCERTAIN');
    } else if ((type === 'UNCERTAIN' || type === 'COMMITTABLE') && this.state === 'COLLECTING') {
      if (type === 'COMMITTABLE') this.preCommit();
      this.countReply(src);
    } else if (type === 'ACK' && this.state === 'SETTLING') {
      this.countReply(src);
    }
  }

  /** @param {string} work @param {string} outcome */
  onFinished(work, outcome) {
    if (this.state !== 'INITIAL') return; // aborted while preparing
    if (outcome === 'yes') {
      this.force('prepare');
      this.send(this.coordinator, 'YES');
      this.state = 'READY';
      this.arm('silence');
    } else {
      this.finish('ABORT');
      this.send(this.coordinator, 'NO');
    }
  }

  onTimeout() {
    if (this.state === 'INITIAL') {
      this.finish('ABORT');
    } else if (['READY', 'PRECOMMITTED'].includes(this.state)) {
      this.elect();
    } else if (['COLLECTING', 'SETTLING'].includes(this.state)) {
      this.endRound(); // the silent participants have crashed
    } else if (this.state === 'ASKING') {
      this.ask();
    }
  }

  awaits() {
    if (this.state === 'ASKING') return [this.coordinator, ...this.peers()];
    return this.leader === this.me ? this.missing : [this.leader];
  }

  peers() {
    return this.participants.filter((p) => p !== this.me);
  }

  /** @param {string} process */
  rank(process) {
    return [this.coordinator, ...this.participants].indexOf(process);
  }

  elect() {
    const rank = this.rank(this.leader) + 1;
    if (rank < this.rank(this.me)) {
      this.follow(this.participants[rank - 1]);
    } else {
      this.leader = this.me;
      this.beginRound('COLLECTING', 'STATE-REQ');
    }
  }

  /** @param {string} leader */
  follow(leader) {
    this.leader = leader;
    this.missing.clear();
    this.state = this.committable ? 'PRECOMMITTED' : 'READY';
    this.arm('silence');
  }

  /** @param {string} state @param {string} message */
  beginRound(state, message) {
    this.state = state;
    this.missing = new Set(this.peers());
    this.send(this.missing, message);
    this.arm('silence');
  }

  /** @param {string} src */
  countReply(src) {
    this.missing.delete(src);
    if (this.missing.size === 0) this.endRound();
  }

  endRound() {
    // Every running participant has replied to this leader.
    // In COLLECTING, begin the SETTLING round if `this.committable`, and abort otherwise.
    // In SETTLING, commit.
    this.ask(); // Replace this line, which only waits for someone else to decide.
  }

  preCommit() {
    if (this.committable) return;
    this.force('pre-commit');
    this.committable = true;
  }

  ask() {
    this.state = 'ASKING';
    this.send([this.coordinator, ...this.peers()], 'INQUIRY');
    this.arm('silence', true);
  }

  /** @param {string} outcome */
  finish(outcome) {
    this.disarm('silence');
    this.force(outcome.toLowerCase());
    this.state = outcome === 'COMMIT' ? 'COMMITTED' : 'ABORTED';
    if (this.leader === this.me) this.send([this.coordinator, ...this.peers()], outcome);
    // Clearing the variables leaves the checker fewer states to search.
    this.leader = this.coordinator;
    this.committable = false;
    this.missing.clear();
  }
}

serve([Coordinator, Participant], {
  name: 'Three-phase commit',
  judge: 'commit',
  messages: {
    'VOTE-REQ': 'voting',
    YES: 'vote yes',
    NO: 'vote no',
    'PRE-COMMIT': 'pre-commit',
    ACK: 'pre-commit',
    COMMIT: 'decision',
    ABORT: 'decision',
    DONE: 'acknowledgement',
    INQUIRY: 'recovery',
    'STATE-REQ': 'recovery',
    UNCERTAIN: 'recovery',
    COMMITTABLE: 'recovery',
  },
  records: { prepare: 'prepare', 'pre-commit': 'pre-commit', commit: 'decision', abort: 'decision', end: 'end' },
});
