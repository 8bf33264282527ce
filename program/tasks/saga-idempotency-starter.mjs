// A saga whose services receive repeated and late commands.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

/** @type {Record<string, string>} */
const COMMANDS = { EXECUTING: 'DO', COMPENSATING: 'UNDO' };

/** Complete. It retries step 0 and every compensation forever, and any other step once. */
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
    if (this.state === 'EXECUTING' && again && this.step > 0) {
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
    // TODO: restore the state from the log.
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, step }) {
    // TODO: answer a repeated command without repeating its work.
    // TODO: handle an UNDO for a step that has not run, and a DO that arrives after it.
    this.perform(type === 'DO' ? 'step' : 'compensate', step);
  }

  /** @param {string} work @param {string} outcome @param {number} step */
  onFinished(work, outcome, step) {
    // TODO: handle the outcome 'failed', and keep track of the state.
    if (work === 'compensate') {
      this.force('undid', { step });
      this.send(this.orchestrator, 'UNDONE', { step });
    } else if (outcome === 'refused') {
      this.send(this.orchestrator, 'REFUSED', { step });
    } else {
      this.force('did', { step });
      this.send(this.orchestrator, 'DONE', { step });
    }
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
