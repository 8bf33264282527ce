// A saga without an orchestrator: each service reacts to its neighbours' events.

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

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
    // TODO: restore the state and the outbox from the log, and publish the event again.
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    // TODO: compensate after FAILED or UNDONE.
    // TODO: handle RECEIPT, and events that arrive twice.
    if (type === 'ORDERED' || type === 'DONE') this.perform('step', this.step);
  }

  /** @param {string} work @param {string} outcome */
  onFinished(work, outcome) {
    // TODO: handle the other outcomes, and keep the event in the outbox.
    if (outcome === 'done') {
      this.force('did', { step: this.step });
      this.send(this.previous, 'RECEIPT');
      this.send(this.next, 'DONE');
    }
  }

  onTimeout() {
    // TODO: resend the event in the outbox.
  }

  awaits() {
    return this.outbox ? [this.subscriber(this.outbox)] : [];
  }
}

/** Complete. It publishes the order and records how the saga ends. */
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
