//: version starter-4 = saga-starter
//: version answer-4 = saga-in-order
//: version starter-11 = saga-timeouts-starter
//: version answer-11 = saga-timeouts
//: version starter-13 = saga-log-starter
//: version answer-13 = saga-log
//: version starter-14 = saga-idempotency-starter
//: version answer-14 = saga-idempotency
//: version starter-15 = checkout-starter
//: version answer-15 = checkout
//: before starter-11 | // A saga that runs its steps in order and undoes them after a refusal.
//: in starter-11 answer-11 | // A saga that also undoes a step whose outcome is unknown.
//: in starter-13 answer-13 | // A saga whose orchestrator recovers from its log.
//: in starter-14 answer-14 | // A saga whose services receive repeated and late commands.
// A checkout. Inventory (s1) reserves an item, Payment (s2) charges, and Shipping (s3) ships. //: from starter-15

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

const INVENTORY = 0; // the step that reserves the item //: from answer-15
/** @type {Record<string, string>} */ //: from answer-4
//: from answer-4, before answer-15 | const COMMANDS = { EXECUTING: 'DO', COMPENSATING: 'UNDO' };
const COMMANDS = { EXECUTING: 'DO', CONFIRMING: 'CONFIRM', COMPENSATING: 'UNDO' }; //: from answer-15
//: not starter-14
/** @type {Record<string, string>} */
//: before answer-15 | const STATE_AFTER = { did: 'DONE', refused: 'REFUSED', undid: 'UNDONE', tombstone: 'CANCELLED' };
//: from answer-15
const STATE_AFTER = {
  reserved: 'RESERVED',
  released: 'RELEASED',
  did: 'DONE',
  refused: 'REFUSED',
  undid: 'UNDONE',
  tombstone: 'CANCELLED',
};

//: in starter-14 | /** Complete. It retries step 0 and every compensation forever, and any other step once. */
class Orchestrator extends Process {
  static states = {
    PENDING: 'undecided',
    EXECUTING: 'undecided',
    CONFIRMING: 'undecided', //: from starter-15
    COMPENSATING: 'undecided',
    COMPLETED: 'decided commit',
    COMPENSATED: 'decided abort',
  };
  static timers = { reply: 1 }; //: from starter-11

  /** The step whose reply is awaited. */
  step = 0;

  //: from starter-13
  /** @param {Body[]} log */
  onBoot(log) {
    //: in starter-13 | // TODO: if the log is not empty, continue from its last record.
    //: from answer-13
    const last = log.at(-1);
    if (!last) return;
    if (last.type === 'executing') this.command('EXECUTING', last.step);
    else if (last.type === 'confirming') this.command('CONFIRMING', INVENTORY); //: from answer-15
    else if (last.type === 'compensating') this.command('COMPENSATING', last.step);
    else this.state = last.type === 'completed' ? 'COMPLETED' : 'COMPENSATED';
  }

  onStart() {
    //: in starter-4 | this.state = 'EXECUTING';
    //: in starter-4 | this.send(this.services[0], 'DO', { step: 0 });
    this.execute(0); //: from answer-4
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, step }) {
    //: in starter-4 | // TODO: the reply DONE is not handled.
    //: in starter-4 | // TODO: the replies REFUSED and UNDONE are not handled.
    //: from answer-4
    if (step !== this.step) return; // a late reply to an earlier command
    if (this.state === 'EXECUTING' && type === 'DONE') this.execute(step + 1);
    else if (this.state === 'EXECUTING' && type === 'REFUSED') this.compensate(step - 1);
    else if (this.state === 'COMPENSATING' && type === 'UNDONE') this.compensate(step - 1);
    //: from answer-15
    else if (this.state === 'CONFIRMING' && type === 'CONFIRMED') {
      this.force('completed');
      this.finish('COMPLETED');
    }
  }

  //: from starter-11
  /** @param {string} timer @param {boolean} again */
  onTimeout(timer, again) {
    //: in starter-11 | // TODO: give up on a step that gets no reply, and retry a compensation.
    //: from answer-11
    //: in starter-14 answer-14 | if (this.state === 'EXECUTING' && again && this.step > 0) {
    if (this.state === 'EXECUTING' && again) { //: not starter-14 answer-14
      this.compensate(this.step); // the step may have run even though no reply arrived
    } else {
      this.resend(this.services[this.step], COMMANDS[this.state], { step: this.step });
      this.arm('reply', true);
    }
  }

  //: from starter-11
  awaits() {
    return [this.services[this.step]];
  }

  //: from answer-4
  /** @param {number} step */
  execute(step) {
    //: in starter-13 | // TODO: log the saga's progress, here and in compensate.
    if (step === this.services.length) {
      //: before answer-11 | this.state = 'COMPLETED';
      //: in starter-15 | // TODO: confirm the reservation before completing.
      //: from answer-13, before answer-15 | this.force('completed');
      //: from answer-11, before answer-15 | this.finish('COMPLETED');
      this.force('confirming'); // the point of no return //: from answer-15
      this.command('CONFIRMING', INVENTORY); //: from answer-15
    } else {
      this.force('executing', { step }); //: from answer-13
      this.command('EXECUTING', step);
    }
  }

  //: from answer-4
  /** Undoes a step, or ends the saga if no step is left. @param {number} step */
  compensate(step) {
    if (step < 0) {
      //: before answer-11 | this.state = 'COMPENSATED';
      this.force('compensated'); //: from answer-13
      this.finish('COMPENSATED'); //: from answer-11
    } else {
      this.force('compensating', { step }); //: from answer-13
      this.command('COMPENSATING', step);
    }
  }

  //: from answer-4
  /** @param {string} state @param {number} step */
  command(state, step) {
    this.state = state;
    this.step = step;
    this.send(this.services[step], COMMANDS[state], { step });
    //: in starter-11 | // TODO: arm the timer, and disarm it when the saga ends.
    this.arm('reply'); //: from answer-11
  }

  //: from answer-11
  /** @param {string} state */
  finish(state) {
    this.state = state;
    this.disarm('reply');
  }
}

//: in starter-4 starter-11 starter-13 | /** Complete. It runs one step, and handles repeated and late commands. */
class Service extends Process {
  static states = {
    IDLE: 'not involved',
    WORKING: 'not involved',
    RESERVED: 'not involved', //: from starter-15
    RELEASED: 'not involved', //: from starter-15
    DONE: 'not involved',
    REFUSED: 'not involved',
    UNDOING: 'not involved',
    UNDONE: 'not involved',
    CANCELLED: 'not involved', // UNDO arrived before the step ran
  };

  /** @param {Body[]} log */
  onBoot(log) {
    //: in starter-14 | // TODO: restore the state from the log.
    const last = log.at(-1); //: not starter-14
    if (last) this.state = STATE_AFTER[last.type]; //: not starter-14
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type, step }) {
    //: in starter-14 | // TODO: answer a repeated command without repeating its work.
    //: in starter-14 | // TODO: handle an UNDO for a step that has not run, and a DO that arrives after it.
    //: in starter-14 | this.perform(type === 'DO' ? 'step' : 'compensate', step);
    //: not starter-14
    // A busy service ignores commands. The orchestrator will retry.
    if (type === 'DO') this.do(step);
    else if (type === 'UNDO') this.undo(step);
    //: in starter-15 | // TODO: handle CONFIRM.
    else if (type === 'CONFIRM') this.confirm(step); //: from answer-15
  }

  //: not starter-14
  /** @param {number} step */
  do(step) {
    if (this.state === 'IDLE') {
      this.state = 'WORKING';
      this.perform('step', step);
    //: before answer-15 | } else if (this.state === 'DONE') {
    } else if (['RESERVED', 'DONE'].includes(this.state)) { //: from answer-15
      this.resend(this.orchestrator, 'DONE', { step });
    //: before answer-15 | } else if (['REFUSED', 'UNDONE', 'CANCELLED'].includes(this.state)) {
    } else if (['REFUSED', 'RELEASED', 'UNDONE', 'CANCELLED'].includes(this.state)) { //: from answer-15
      this.resend(this.orchestrator, 'REFUSED', { step });
    }
  }

  //: not starter-14
  /** @param {number} step */
  undo(step) {
    //: in starter-15 | // TODO: release a reservation.
    if (this.state === 'DONE') {
      this.state = 'UNDOING';
      this.perform('compensate', step);
    } else if (this.state === 'RESERVED') { //: from answer-15
      this.saveAndReply('released', 'UNDONE', step); //: from answer-15
    } else if (this.state === 'IDLE') {
      this.saveAndReply('tombstone', 'UNDONE', step); // stops a late DO
    //: before answer-15 | } else if (['REFUSED', 'UNDONE', 'CANCELLED'].includes(this.state)) {
    } else if (['REFUSED', 'RELEASED', 'UNDONE', 'CANCELLED'].includes(this.state)) { //: from answer-15
      this.resend(this.orchestrator, 'UNDONE', { step });
    }
  }

  //: from answer-15
  /** @param {number} step */
  confirm(step) {
    if (this.state === 'RESERVED') this.saveAndReply('did', 'CONFIRMED', step);
    else if (this.state === 'DONE') this.resend(this.orchestrator, 'CONFIRMED', { step });
  }

  /** @param {string} work @param {string} outcome @param {number} step */
  onFinished(work, outcome, step) {
    //: in starter-14 | // TODO: handle the outcome 'failed', keep track of the state, and let no crash lose a refusal.
    //: in starter-14 | if (work === 'compensate') {
    //: in starter-14 |   this.force('undid', { step });
    //: in starter-14 |   this.send(this.orchestrator, 'UNDONE', { step });
    //: in starter-14 | } else if (outcome === 'refused') {
    //: in starter-14 |   this.send(this.orchestrator, 'REFUSED', { step });
    //: in starter-14 | } else {
    //: in starter-14 |   this.force('did', { step });
    //: in starter-14 |   this.send(this.orchestrator, 'DONE', { step });
    //: in starter-14 | }
    //: in starter-15 | // TODO: Inventory (step 0) must only reserve the item.
    //: not starter-14
    if (outcome === 'failed') this.state = work === 'step' ? 'IDLE' : 'DONE';
    else if (work === 'compensate') this.saveAndReply('undid', 'UNDONE', step);
    else if (outcome === 'refused') this.saveAndReply('refused', 'REFUSED', step);
    else if (step === INVENTORY) this.saveAndReply('reserved', 'DONE', step); //: from answer-15
    else this.saveAndReply('did', 'DONE', step);
  }

  //: not starter-14
  /** @param {string} record @param {string} reply @param {number} step */
  saveAndReply(record, reply, step) {
    this.force(record, { step });
    this.state = STATE_AFTER[record];
    this.send(this.orchestrator, reply, { step });
  }
}

serve([Orchestrator, Service], {
  //: before starter-15 | name: 'Orchestrated saga',
  name: 'Checkout', //: from starter-15
  judge: 'saga',
  messages: {
    DO: 'forward',
    DONE: 'forward',
    REFUSED: 'forward',
    CONFIRM: 'forward', //: from starter-15
    CONFIRMED: 'forward', //: from starter-15
    UNDO: 'compensation',
    UNDONE: 'compensation',
  },
  records: {
    executing: 'progress', //: from starter-13
    confirming: 'progress', //: from starter-15
    compensating: 'progress', //: from starter-13
    completed: 'progress', //: from starter-13
    compensated: 'progress', //: from starter-13
    reserved: 'reserves', //: from starter-15
    released: 'releases', //: from starter-15
    did: 'applies',
    refused: 'refuses',
    undid: 'compensates',
    tombstone: 'settles',
  },
});
