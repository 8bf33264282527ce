// Two-phase commit with the declarations of three-phase commit. Add the PRE-COMMIT round.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

class Coordinator extends Process {
  static states = {
    INITIAL: 'not involved, presumes abort',
    WAIT: 'undecided',
    PRECOMMIT: 'undecided',
    COMMIT: 'decided commit, keeps',
    ABORT: 'decided abort, keeps',
    END: 'not involved, presumes abort',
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
      if (this.missing.size === 0) this.decide('COMMIT'); // Begin the PRE-COMMIT round instead.
    } else if (type === 'NO' && this.state === 'WAIT') {
      this.decide('ABORT');
    } else if (type === 'ACK' && this.state === 'PRECOMMIT') {
      // Count the ACK, and commit after the last one.
    } else if (type === 'DONE' && ['COMMIT', 'ABORT'].includes(this.state)) {
      this.missing.delete(src);
      if (this.missing.size === 0) {
        this.disarm('replies');
        this.append('end');
        this.state = 'END';
      }
    } else if (type === 'INQUIRY' && this.state !== 'WAIT') {
      // There is no decision in PRECOMMIT either.
      this.send(src, this.state === 'COMMIT' ? 'COMMIT' : 'ABORT');
    }
  }

  onTimeout() {
    // In PRECOMMIT, commit without the missing ACKs.
    if (this.state === 'WAIT') this.decide('ABORT');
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
    COMMITTED: 'decided commit',
    ABORTED: 'decided abort',
  };
  static timers = { silence: 2 };

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1)?.type;
    if (last === 'commit') {
      this.state = 'COMMITTED';
    } else if (last === 'abort') {
      this.state = 'ABORTED';
    } else if (last === 'prepare') { // Recover from a pre-commit record too.
      this.state = 'READY';
      this.ask();
    }
  }

  onStart() {
    this.state = 'INITIAL';
    this.arm('silence');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'VOTE-REQ' && this.state === 'INITIAL') {
      this.perform('prepare');
    } else if (type === 'VOTE-REQ' && ['UNKNOWN', 'ABORTED'].includes(this.state)) {
      this.send(src, 'NO');
    } else if (type === 'PRE-COMMIT' && this.state === 'READY') {
      // Log it, enter PRECOMMITTED and reply ACK.
    } else if (type === 'COMMIT' || type === 'ABORT') {
      if (['INITIAL', 'READY'].includes(this.state)) this.finish(type); // Also in PRECOMMITTED.
      this.send(src, 'DONE');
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
    if (this.state === 'INITIAL') this.finish('ABORT');
    else if (this.state === 'READY') this.ask(); // Also in PRECOMMITTED.
  }

  awaits() {
    return [this.coordinator];
  }

  ask() {
    this.send(this.coordinator, 'INQUIRY');
    this.arm('silence', true);
  }

  /** @param {string} outcome */
  finish(outcome) {
    this.disarm('silence');
    this.force(outcome.toLowerCase());
    this.state = outcome === 'COMMIT' ? 'COMMITTED' : 'ABORTED';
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
  },
  records: { prepare: 'prepare', 'pre-commit': 'pre-commit', commit: 'decision', abort: 'decision', end: 'end' },
});
