// A solution of task 1 that reads a clock, so its pass has a caveat.

import { Process, serve } from './coordinator.mjs';

export const STARTED = Date.now();

/** @typedef {import('./coordinator.mjs').Body} Body */

class Coordinator extends Process {
  static states = {
    INITIAL: 'not involved, presumes abort',
    WAIT: 'undecided',
    COMMIT: 'decided commit, keeps',
    ABORT: 'decided abort, keeps',
    END: 'not involved, presumes abort',
  };

  /** @type {Set<string>} Participants that have not replied yet. */
  missing = new Set();

  onStart() {
    this.beginRound('WAIT', 'VOTE-REQ');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'YES' && this.state === 'WAIT') {
      this.missing.delete(src);
      if (this.missing.size === 0) this.decide('COMMIT');
    } else if (type === 'NO' && this.state === 'WAIT') {
      this.decide('ABORT');
    } else if (type === 'ACK' && ['COMMIT', 'ABORT'].includes(this.state)) {
      this.missing.delete(src);
      if (this.missing.size === 0) this.state = 'END';
    }
  }

  /** @param {string} outcome */
  decide(outcome) {
    this.beginRound(outcome, outcome);
  }

  /** @param {string} state @param {string} message */
  beginRound(state, message) {
    this.state = state;
    this.missing = new Set(this.participants);
    this.send(this.participants, message);
  }
}

class Participant extends Process {
  static states = {
    UNKNOWN: 'decided abort', // has no work, because it has not started or has crashed
    INITIAL: 'undecided, locks',
    READY: 'in doubt, locks',
    COMMITTED: 'decided commit',
    ABORTED: 'decided abort',
  };

  onStart() {
    this.state = 'INITIAL';
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'VOTE-REQ' && this.state === 'INITIAL') {
      this.perform('prepare');
    } else if (type === 'VOTE-REQ' && ['UNKNOWN', 'ABORTED'].includes(this.state)) {
      this.send(src, 'NO');
    } else if (type === 'COMMIT' || type === 'ABORT') {
      if (['INITIAL', 'READY'].includes(this.state)) this.finish(type);
      this.send(src, 'ACK');
    }
  }

  /** @param {string} work @param {string} outcome */
  onFinished(work, outcome) {
    if (this.state !== 'INITIAL') return; // aborted while preparing
    if (outcome === 'yes') {
      this.send(this.coordinator, 'YES');
      this.state = 'READY';
    } else {
      this.finish('ABORT');
      this.send(this.coordinator, 'NO');
    }
  }

  /** @param {string} outcome */
  finish(outcome) {
    this.state = outcome === 'COMMIT' ? 'COMMITTED' : 'ABORTED';
  }
}

serve([Coordinator, Participant], {
  name: 'Two-phase commit',
  judge: 'commit',
  messages: {
    'VOTE-REQ': 'voting',
    YES: 'vote yes',
    NO: 'vote no',
    COMMIT: 'decision',
    ABORT: 'decision',
    ACK: 'acknowledgement',
  },
  records: {},
});
