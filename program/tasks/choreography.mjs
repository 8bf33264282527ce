//: version starter-12 = choreography-starter
//: version answer-12 = choreography
// A saga without an orchestrator: each service reacts to its neighbours' events.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

//: in answer-12
/** @type {Record<string, string>} */
const STATE_AFTER = { did: 'DONE', refused: 'REFUSED', undid: 'UNDONE' };

class Service extends Process {
  static states = {
    IDLE: 'not involved',
    WORKING: 'not involved',
    DONE: 'not involved',
    REFUSED: 'not involved',
    UNDOING: 'not involved',
    UNDONE: 'not involved',
  };
  static timers = { relay: 1 };

  /** @type {string | null} The event that has no receipt yet. */
  outbox = null;

  get step() {
    return this.services.indexOf(this.me);
  }

  get previous() {
    return this.services[this.step - 1] ?? this.bus;
  }

  get next() {
    return this.services[this.step + 1] ?? this.bus;
  }

  /** @param {string} event */
  subscriber(event) {
    return event === 'DONE' ? this.next : this.previous;
  }

  /** @param {Body[]} log */
  onBoot(log) {
    //: in starter-12 | // TODO: restore the state and the outbox from the log, and publish the event again.
    //: in answer-12
    for (const record of log) {
      if (record.type === 'sent') {
        this.outbox = null;
      } else {
        this.state = STATE_AFTER[record.type];
        this.outbox = record.event;
      }
    }
    this.relay();
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    //: in starter-12 | // TODO: compensate after FAILED or UNDONE.
    //: in starter-12 | // TODO: handle RECEIPT, and events that arrive twice.
    //: in starter-12 | if (type === 'ORDERED' || type === 'DONE') this.perform('step', this.step);
    //: in answer-12
    if (type === 'RECEIPT') {
      if (this.outbox && src === this.subscriber(this.outbox)) {
        this.append('sent'); // losing this record only causes a duplicate
        this.outbox = null;
        this.disarm('relay');
      }
    } else if (type === 'ORDERED' || type === 'DONE') {
      if (this.state === 'IDLE') {
        this.state = 'WORKING';
        this.perform('step', this.step);
      } else if (this.state !== 'WORKING') {
        this.resend(src, 'RECEIPT');
      }
    } else if (this.state === 'DONE') {
      this.state = 'UNDOING';
      this.perform('compensate', this.step);
    } else if (this.state === 'UNDONE') {
      this.resend(src, 'RECEIPT');
    }
  }

  /** @param {string} work @param {string} outcome */
  onFinished(work, outcome) {
    //: in starter-12 | // TODO: handle the other outcomes, and keep the event in the outbox.
    //: in starter-12 | if (outcome === 'done') {
    //: in starter-12 |   this.force('did', { step: this.step });
    //: in starter-12 |   this.send(this.previous, 'RECEIPT');
    //: in starter-12 |   this.send(this.next, 'DONE');
    //: in starter-12 | }
    //: in answer-12
    if (outcome === 'failed') this.state = work === 'step' ? 'IDLE' : 'DONE'; // the sender will retry
    else if (work === 'compensate') this.commit('undid', 'UNDONE', this.next);
    else if (outcome === 'refused') this.commit('refused', 'FAILED', this.previous);
    else this.commit('did', 'DONE', this.previous);
  }

  //: in answer-12
  /**
   * Saves the result and its event in one record, then acknowledges the event that caused it.
   * @param {string} record @param {string} event @param {string} sender
   */
  commit(record, event, sender) {
    this.force(record, { step: this.step, event });
    this.send(sender, 'RECEIPT');
    this.state = STATE_AFTER[record];
    this.outbox = event;
    this.relay();
  }

  //: in answer-12
  relay(again = false) {
    if (!this.outbox) return;
    if (again) this.resend(this.subscriber(this.outbox), this.outbox);
    else this.send(this.subscriber(this.outbox), this.outbox);
    this.arm('relay', again);
  }

  onTimeout() {
    //: in starter-12 | // TODO: resend the event in the outbox.
    this.relay(true); //: in answer-12
  }

  awaits() {
    return this.outbox ? [this.subscriber(this.outbox)] : [];
  }
}

//: in starter-12 | /** Complete. It publishes the order and records how the saga ends. */
/** Publishes the order and records how the saga ends. */ //: in answer-12
class Bus extends Process {
  static states = { OPEN: 'undecided', COMPLETED: 'decided commit', COMPENSATED: 'decided abort' };
  static timers = { order: 1 };

  hasReceipt = false;
  /** @type {{event: string, sender: string} | null} The event that ends the saga. */
  last = null;

  /** @param {Body[]} log */
  onBoot(log) {
    const record = log.at(-1);
    if (record?.type === 'ended') this.state = record.outcome;
    else if (record) this.onTimeout();
  }

  onStart() {
    this.force('ordered');
    this.send(this.services[0], 'ORDERED');
    this.arm('order');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'RECEIPT') {
      this.hasReceipt = true;
      this.disarm('order');
    } else {
      this.last = { event: type, sender: src };
    }
    if (!this.last || (this.state === 'OPEN' && !this.hasReceipt)) return;
    const outcome = this.last.event === 'DONE' ? 'COMPLETED' : 'COMPENSATED';
    if (this.state !== outcome) {
      this.force('ended', { outcome });
      this.state = outcome;
    }
    this.send(this.last.sender, 'RECEIPT');
    this.last = null;
  }

  onTimeout() {
    this.resend(this.services[0], 'ORDERED');
    this.arm('order', true);
  }

  awaits() {
    return [this.services[0]];
  }
}

serve([Bus, Service], {
  name: 'Choreographed saga',
  judge: 'saga',
  messages: {
    ORDERED: 'request',
    DONE: 'forward',
    FAILED: 'compensation',
    UNDONE: 'compensation',
    RECEIPT: 'receipt',
  },
  records: {
    did: 'applies',
    refused: 'refuses',
    undid: 'compensates',
    sent: 'receipt',
    ordered: 'begin',
    ended: 'decision',
  },
});
