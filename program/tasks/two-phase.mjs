//: version starter-1 = two-phase-without-decision
//: version answer-1 = two-phase-votes
//: version starter-2 = two-phase-without-log
//: version answer-2 = two-phase-recovery
//: in starter-1 | // Two-phase commit. In task 1, you write only the coordinator.
//: in answer-1 | // Two-phase commit, for a world in which nothing fails.
//: in starter-2 | // Two-phase commit that forgets everything in a crash. Add the log and the timeouts.
// Two-phase commit that recovers from crashes and lost messages. //: from answer-2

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
  static timers = { replies: 1 }; //: from starter-2

  /** @type {Set<string>} Participants that have not replied yet. */
  missing = new Set();

  //: from starter-2
  /** @param {Body[]} log */
  onBoot(log) {
    //: in starter-2 | // A restart is not handled: the log is ignored.
    //: from answer-2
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
    //: in starter-1 | this.state = 'WAIT';
    //: in starter-1 | this.missing = new Set(this.participants);
    //: in starter-1 | this.send(this.participants, 'VOTE-REQ');
    this.beginRound('WAIT', 'VOTE-REQ'); //: from answer-1
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'YES' && this.state === 'WAIT') {
      //: in starter-1 | // Count the vote. Once every participant has voted YES, commit.
      this.missing.delete(src); //: from answer-1
      if (this.missing.size === 0) this.decide('COMMIT'); //: from answer-1
    } else if (type === 'NO' && this.state === 'WAIT') {
      //: in starter-1 | // Abort.
      this.decide('ABORT'); //: from answer-1
    } else if (type === 'ACK' && ['COMMIT', 'ABORT'].includes(this.state)) {
      //: in starter-1 | // Once every participant has acknowledged the decision, enter END.
      this.missing.delete(src); //: from answer-1
      //: in answer-1 | if (this.missing.size === 0) this.state = 'END';
      //: from starter-2
      if (this.missing.size === 0) {
        //: in starter-2 | // Neither the log nor the timer knows that the transaction is finished.
        this.disarm('replies'); //: from answer-2
        this.append('end'); //: from answer-2
        this.state = 'END';
      }
    } else if (type === 'INQUIRY' && this.state !== 'WAIT') { //: from answer-2
      this.send(src, this.state === 'COMMIT' ? 'COMMIT' : 'ABORT'); //: from answer-2
    }
    //: in starter-2 | // INQUIRY is not handled.
  }

  //: from starter-2
  onTimeout() {
    //: in starter-2 | // A missing vote and a missing ACK are not handled.
    if (this.state === 'WAIT') this.decide('ABORT'); //: from answer-2
    else if (['COMMIT', 'ABORT'].includes(this.state)) this.repeatDecision(); //: from answer-2
  }

  //: from starter-2
  awaits() {
    return this.missing;
  }

  //: from answer-1
  /** @param {string} outcome */
  decide(outcome) {
    //: in starter-2 | // A crash would lose the decision.
    this.force(outcome.toLowerCase()); //: from answer-2
    this.beginRound(outcome, outcome);
  }

  //: from answer-1
  /** @param {string} state @param {string} message */
  beginRound(state, message) {
    this.state = state;
    this.missing = new Set(this.participants);
    this.send(this.participants, message);
    //: in starter-2 | // Nothing limits this wait.
    this.arm('replies'); //: from answer-2
  }

  //: from answer-2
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
    COMMITTED: 'decided commit',
    ABORTED: 'decided abort',
  };
  static timers = { silence: 2 }; //: from starter-2

  //: from starter-2
  /** @param {Body[]} log */
  onBoot(log) {
    //: in starter-2 | // A restart is not handled: the log is ignored.
    //: from answer-2
    const last = log.at(-1)?.type;
    if (last === 'commit') {
      this.state = 'COMMITTED';
    } else if (last === 'abort') {
      this.state = 'ABORTED';
    } else if (last === 'prepare') {
      this.state = 'READY';
      this.ask();
    }
  }

  onStart() {
    this.state = 'INITIAL';
    //: in starter-2 | // Nothing limits this wait.
    this.arm('silence'); //: from answer-2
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
      //: in starter-2 | // A crash would lose the vote.
      this.force('prepare'); //: from answer-2
      this.send(this.coordinator, 'YES');
      this.state = 'READY';
      //: in starter-2 | // No timer is started for the outcome.
      this.arm('silence'); //: from answer-2
    } else {
      this.finish('ABORT');
      this.send(this.coordinator, 'NO');
    }
  }

  //: from starter-2
  onTimeout() {
    //: in starter-2 | // Silence is not handled, before the vote or after it.
    if (this.state === 'INITIAL') this.finish('ABORT'); //: from answer-2
    else if (this.state === 'READY') this.ask(); //: from answer-2
  }

  //: from starter-2
  awaits() {
    return [this.coordinator];
  }

  //: from answer-2
  ask() {
    this.send(this.coordinator, 'INQUIRY');
    this.arm('silence', true);
  }

  /** @param {string} outcome */
  finish(outcome) {
    //: in starter-2 | // Neither the log nor the timer knows the outcome.
    this.disarm('silence'); //: from answer-2
    this.force(outcome.toLowerCase()); //: from answer-2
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
    INQUIRY: 'recovery', //: from starter-2
  },
  //: before starter-2 | records: {},
  records: { prepare: 'prepare', commit: 'decision', abort: 'decision', end: 'end' }, //: from starter-2
});
