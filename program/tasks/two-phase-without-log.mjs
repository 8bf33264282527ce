// Two-phase commit that forgets everything in a crash. Add the log and the timeouts.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

class Coordinator extends Process {
  static states = {
    INITIAL: 'not involved, presumes abort',
    WAIT: 'undecided',
    COMMIT: 'decided commit, keeps',
    ABORT: 'decided abort, keeps',
    END: 'not involved, presumes abort',
  };
  static timers = { replies: 1 };

  /** @type {Set<string>} Participants that have not replied yet. */
  missing = new Set();

  /** @param {Body[]} log */
  onBoot(log) {
    // Restore the state from the log, and resend a decision that may not have arrived.
  }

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
      if (this.missing.size === 0) {
        // Log that the transaction is finished, and stop the timer.
        this.state = 'END';
      }
    }
    // Answer INQUIRY, unless the votes are still being collected.
  }

  onTimeout() {
    // Abort if a vote is missing. Resend the decision if an ACK is missing.
  }

  awaits() {
    return this.missing;
  }

  /** @param {string} outcome */
  decide(outcome) {
    // Log the decision.
    this.beginRound(outcome, outcome);
  }

  /** @param {string} state @param {string} message */
  beginRound(state, message) {
    this.state = state;
    this.missing = new Set(this.participants);
    this.send(this.participants, message);
    // Start the timer.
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
  static timers = { silence: 2 };

  /** @param {Body[]} log */
  onBoot(log) {
    // Restore the state from the log. If it is READY, ask for the outcome.
  }

  onStart() {
    this.state = 'INITIAL';
    // Start the timer.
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
      // Log the vote.
      this.send(this.coordinator, 'YES');
      this.state = 'READY';
      // Restart the timer.
    } else {
      this.finish('ABORT');
      this.send(this.coordinator, 'NO');
    }
  }

  onTimeout() {
    // Abort in INITIAL. In READY, ask for the outcome and restart the timer.
  }

  awaits() {
    return [this.coordinator];
  }

  /** @param {string} outcome */
  finish(outcome) {
    // Stop the timer and log the outcome.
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
    INQUIRY: 'recovery',
  },
  records: { prepare: 'prepare', commit: 'decision', abort: 'decision', end: 'end' },
});
