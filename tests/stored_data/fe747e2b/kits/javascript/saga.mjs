// A saga whose orchestrator recovers from its log.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

/** @type {Record<string, string>} */
const COMMANDS = { EXECUTING: 'DO', COMPENSATING: 'UNDO' };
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
  static timers = { reply: 1 };

  /** The step whose reply is awaited. */
  step = 0;

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1);
    if (!last) return;
    if (last.type === 'executing') this.command('EXECUTING', last.step);
    else if (last.type === 'compensating') this.command('COMPENSATING', last.step);
    else this.state = last.type === 'completed' ? 'COMPLETED' : 'COMPENSATED';
  }

  onStart() {
    this.execute(0);
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, step }) {
    if (step !== this.step) return; // a late reply to an earlier command
    if (this.state === 'EXECUTING' && type === 'DONE') this.execute(step + 1);
    else if (this.state === 'EXECUTING' && type === 'REFUSED') this.compensate(step - 1);
    else if (this.state === 'COMPENSATING' && type === 'UNDONE') this.compensate(step - 1);
  }

  /** @param {string} timer @param {boolean} again */
  onTimeout(timer, again) {
    if (this.state === 'EXECUTING' && again) {
      this.compensate(this.step); // the step may have run even though no reply arrived
    } else {
      this.resend(this.services[this.step], COMMANDS[this.state], { step: this.step });
      this.arm('reply', true);
    }
  }

  awaits() {
    return [this.services[this.step]];
  }

  /** @param {number} step */
  execute(step) {
    if (step === this.services.length) {
      this.force('completed');
      this.finish('COMPLETED');
    } else {
      this.force('executing', { step });
      this.command('EXECUTING', step);
    }
  }

  /** Undoes a step, or ends the saga if no step is left. @param {number} step */
  compensate(step) {
    if (step < 0) {
      this.force('compensated');
      this.finish('COMPENSATED');
    } else {
      this.force('compensating', { step });
      this.command('COMPENSATING', step);
    }
  }

  /** @param {string} state @param {number} step */
  command(state, step) {
    this.state = state;
    this.step = step;
    this.send(this.services[step], COMMANDS[state], { step });
    this.arm('reply');
  }

  /** @param {string} state */
  finish(state) {
    this.state = state;
    this.disarm('reply');
  }
}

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
    executing: 'progress',
    compensating: 'progress',
    completed: 'progress',
    compensated: 'progress',
    did: 'applies',
    refused: 'refuses',
    undid: 'compensates',
    tombstone: 'settles',
  },
});
