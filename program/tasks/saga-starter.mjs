// A saga that runs its steps in order and undoes them after a refusal.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

/** @type {Record<string, string>} */
const STATE_AFTER = { did: 'DONE', refused: 'REFUSED', undid: 'UNDONE', tombstone: 'CANCELLED' };

class Orchestrator extends Process {
  static states = {
    PENDING: 'undecided',
    EXECUTING: 'undecided',
    COMPENSATING: 'undecided',
    COMPLETED: 'decided commit',
    COMPENSATED: 'decided abort',
  };

  /** The step whose reply is awaited. */
  step = 0;

  onStart() {
    this.state = 'EXECUTING';
    this.send(this.services[0], 'DO', { step: 0 });
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, step }) {
    // TODO: after DONE, request the next step. After the last step, enter COMPLETED.
    // TODO: after REFUSED, undo the earlier steps, newest first. Then enter COMPENSATED.
  }
}

/** Complete. It runs one step, and handles repeated and late commands. */
class Service extends Process {
  static states = {
    IDLE: 'not involved',
    WORKING: 'not involved',
    DONE: 'not involved',
    REFUSED: 'not involved',
    UNDOING: 'not involved',
    UNDONE: 'not involved',
    CANCELLED: 'not involved', // UNDO arrived before the step ran
  };

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1);
    if (last) this.state = STATE_AFTER[last.type];
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, step }) {
    // A busy service ignores commands. The orchestrator will retry.
    if (type === 'DO') this.do(step);
    else if (type === 'UNDO') this.undo(step);
  }

  /** @param {number} step */
  do(step) {
    if (this.state === 'IDLE') {
      this.state = 'WORKING';
      this.perform('step', step);
    } else if (this.state === 'DONE') {
      this.resend(this.orchestrator, 'DONE', { step });
    } else if (['REFUSED', 'UNDONE', 'CANCELLED'].includes(this.state)) {
      this.resend(this.orchestrator, 'REFUSED', { step });
    }
  }

  /** @param {number} step */
  undo(step) {
    if (this.state === 'DONE') {
      this.state = 'UNDOING';
      this.perform('compensate', step);
    } else if (this.state === 'IDLE') {
      this.saveAndReply('tombstone', 'UNDONE', step); // stops a late DO
    } else if (['REFUSED', 'UNDONE', 'CANCELLED'].includes(this.state)) {
      this.resend(this.orchestrator, 'UNDONE', { step });
    }
  }

  /** @param {string} work @param {string} outcome @param {number} step */
  onFinished(work, outcome, step) {
    if (outcome === 'failed') this.state = work === 'step' ? 'IDLE' : 'DONE';
    else if (work === 'compensate') this.saveAndReply('undid', 'UNDONE', step);
    else if (outcome === 'refused') this.saveAndReply('refused', 'REFUSED', step);
    else this.saveAndReply('did', 'DONE', step);
  }

  /** @param {string} record @param {string} reply @param {number} step */
  saveAndReply(record, reply, step) {
    this.force(record, { step });
    this.state = STATE_AFTER[record];
    this.send(this.orchestrator, reply, { step });
  }
}

serve([Orchestrator, Service], {
  name: 'Orchestrated saga',
  judge: 'saga',
  messages: {
    DO: 'forward',
    DONE: 'forward',
    REFUSED: 'forward',
    UNDO: 'compensation',
    UNDONE: 'compensation',
  },
  records: {
    did: 'applies',
    refused: 'refuses',
    undid: 'compensates',
    tombstone: 'settles',
  },
});
