// Two-phase commit, presumed nothing: the coordinator logs its decision and resends it until every
// participant has acknowledged it.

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
  static timers = { votes: 1, acknowledgements: 1 };

  yes = new Set();
  no = new Set();
  silent = new Set(); // participants that have not acknowledged the decision

  /** After a crash, resumes from the last log record. @param {Body[]} log */
  onBoot(log) {
    const logged = log.map((record) => record.type);
    if (logged.includes('end')) {
      this.state = 'END';
    } else if (logged.length > 0) {
      this.state = logged.includes('commit') ? 'COMMIT' : 'ABORT';
      this.silent = new Set(this.participants);
      this.resend(this.silent, this.state);
      this.arm('acknowledgements');
    }
  }

  onStart() {
    this.state = 'WAIT';
    this.send(this.participants, 'VOTE-REQ');
    this.arm('votes');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if ((type === 'YES' || type === 'NO') && this.state === 'WAIT') {
      (type === 'YES' ? this.yes : this.no).add(src);
      if (this.missingVotes().length === 0) this.decide();
    } else if (type === 'ACK' && ['COMMIT', 'ABORT'].includes(this.state)) {
      this.silent.delete(src);
      if (this.silent.size === 0) this.end();
    } else if (type === 'INQUIRY' && this.state !== 'WAIT') {
      this.send(src, this.state === 'COMMIT' ? 'COMMIT' : 'ABORT');
    }
  }

  /** @param {string} timer */
  onTimeout(timer) {
    if (timer === 'votes' && this.state === 'WAIT') {
      this.decide();
    } else if (timer === 'acknowledgements' && ['COMMIT', 'ABORT'].includes(this.state)) {
      this.resend(this.silent, this.state);
      this.arm('acknowledgements', true);
    }
  }

  /** @param {string} timer */
  awaits(timer) {
    return timer === 'votes' ? this.missingVotes() : this.silent;
  }

  missingVotes() {
    return this.participants.filter((p) => !this.yes.has(p) && !this.no.has(p));
  }

  decide() {
    this.disarm('votes');
    // NO voters have already aborted.
    this.silent = new Set(this.participants.filter((p) => !this.no.has(p)));
    if (this.participants.every((p) => this.yes.has(p))) {
      this.force('commit');
      this.state = 'COMMIT';
    } else {
      this.force('abort');
      this.state = 'ABORT';
    }
    this.send(this.silent, this.state);
    if (this.silent.size > 0) this.arm('acknowledgements');
    else this.end();
  }

  end() {
    this.disarm('acknowledgements');
    this.append('end');
    this.state = 'END';
  }
}

class Participant extends Process {
  static states = {
    UNKNOWN: 'decided abort', // has not voted YES, so its work is rolled back
    INITIAL: 'undecided, locks',
    PREPARING: 'undecided, locks',
    READY: 'in doubt, locks',
    COMMITTED: 'decided commit',
    ABORTED: 'decided abort',
  };
  static timers = { request: 1, decision: 1 };

  /** @param {Body[]} log */
  onBoot(log) {
    const logged = log.map((record) => record.type);
    if (logged.includes('commit')) {
      this.state = 'COMMITTED';
    } else if (logged.includes('abort')) {
      this.state = 'ABORTED';
    } else if (logged.includes('prepare')) {
      this.state = 'READY';
      this.inquire(false);
    }
  }

  onStart() {
    this.state = 'INITIAL';
    this.arm('request');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'VOTE-REQ') this.onVoteRequest();
    else if (type === 'COMMIT') this.onCommit();
    else if (type === 'ABORT') this.onAbort();
  }

  onVoteRequest() {
    if (this.state === 'INITIAL') {
      this.disarm('request');
      this.state = 'PREPARING';
      this.perform('prepare');
    } else if (this.state === 'UNKNOWN') {
      this.send(this.coordinator, 'NO');
    } else if (this.state === 'READY' || this.state === 'ABORTED') {
      // The first vote may have been lost.
      this.resend(this.coordinator, this.state === 'READY' ? 'YES' : 'NO');
    }
  }

  /** @param {string} work @param {string} outcome */
  onFinished(work, outcome) {
    if (this.state !== 'PREPARING') return;
    if (outcome === 'yes') {
      this.force('prepare');
      this.send(this.coordinator, 'YES');
      this.state = 'READY';
      this.arm('decision');
    } else {
      this.abort();
      this.send(this.coordinator, 'NO');
    }
  }

  onCommit() {
    if (this.state === 'READY') {
      this.disarm('decision');
      this.force('commit');
      this.state = 'COMMITTED';
      this.send(this.coordinator, 'ACK');
    } else if (this.state === 'COMMITTED') {
      this.resend(this.coordinator, 'ACK');
    }
  }

  onAbort() {
    if (['INITIAL', 'PREPARING', 'READY'].includes(this.state)) {
      this.abort();
      this.send(this.coordinator, 'ACK');
    } else if (this.state === 'UNKNOWN') {
      this.send(this.coordinator, 'ACK');
    } else if (this.state === 'ABORTED') {
      this.resend(this.coordinator, 'ACK');
    }
  }

  /** @param {string} timer @param {boolean} again */
  onTimeout(timer, again) {
    if (timer === 'request' && this.state === 'INITIAL') this.abort();
    else if (timer === 'decision' && this.state === 'READY') this.inquire(again);
  }

  awaits() {
    return [this.coordinator];
  }

  abort() {
    this.disarm('request');
    this.disarm('decision');
    this.force('abort');
    this.state = 'ABORTED';
  }

  /** @param {boolean} again */
  inquire(again) {
    if (again) this.resend(this.coordinator, 'INQUIRY');
    else this.send(this.coordinator, 'INQUIRY');
    this.arm('decision', true);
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
