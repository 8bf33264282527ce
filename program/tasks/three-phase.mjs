//: version starter-3 = three-phase-without-round
//: version answer-3 = three-phase-round
//: version starter-6 = three-phase-without-election
//: version starter-7 = three-phase-without-decision
//: version answer-7 = three-phase-election
//: in starter-3 | // Two-phase commit with the declarations of three-phase commit. Add the PRE-COMMIT round.
//: in answer-3 | // The three rounds of three-phase commit. Without an election, a crash can still block it.
//: in starter-6 | // Three-phase commit without its timeout and recovery rules. Write them at the comments.
//: in starter-7 | // Three-phase commit whose elected leader never decides. Complete `endRound`.
// Three-phase commit in which the participants elect a new leader if the coordinator fails. //: from answer-7

import { Process, serve } from './coordinator.mjs';

/** @typedef {import('./coordinator.mjs').Body} Body */

//: from starter-6
/** @type {Record<string, string>} The outcome that a participant reports in each decided state. */
const OUTCOMES = { UNKNOWN: 'ABORT', ABORTED: 'ABORT', COMMITTED: 'COMMIT' };

class Coordinator extends Process {
  static states = {
    //: before starter-6 | INITIAL: 'not involved, presumes abort',
    INITIAL: 'not involved', //: from starter-6
    WAIT: 'undecided',
    PRECOMMIT: 'undecided',
    COMMIT: 'decided commit, keeps',
    ABORT: 'decided abort, keeps',
    //: before starter-6 | END: 'not involved, presumes abort',
    END: 'not involved', //: from starter-6
  };
  static timers = { replies: 1 };

  /** @type {Set<string>} Participants that have not replied yet. */
  missing = new Set();

  /** @param {Body[]} log */
  onBoot(log) {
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
    this.beginRound('WAIT', 'VOTE-REQ');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    if (type === 'YES' && this.state === 'WAIT') {
      this.missing.delete(src);
      //: in starter-3 | if (this.missing.size === 0) this.decide('COMMIT'); // No participant has been warned yet.
      if (this.missing.size === 0) this.beginRound('PRECOMMIT', 'PRE-COMMIT'); //: from answer-3
    } else if (type === 'NO' && this.state === 'WAIT') {
      this.decide('ABORT');
    } else if (type === 'ACK' && this.state === 'PRECOMMIT') {
      //: in starter-3 | // ACK is not handled.
      this.missing.delete(src); //: from answer-3
      if (this.missing.size === 0) this.decide('COMMIT'); //: from answer-3
    } else if (type === 'DONE' && ['COMMIT', 'ABORT'].includes(this.state)) {
      this.missing.delete(src);
      if (this.missing.size === 0) {
        this.disarm('replies');
        this.append('end');
        this.state = 'END';
      }
    //: in starter-3 | } else if (type === 'INQUIRY' && this.state !== 'WAIT') {
    //: in starter-3 |   // This also answers ABORT in PRECOMMIT.
    //: in answer-3 | } else if (type === 'INQUIRY' && !['WAIT', 'PRECOMMIT'].includes(this.state)) {
    //: before starter-6 |   this.send(src, this.state === 'COMMIT' ? 'COMMIT' : 'ABORT');
    } else if ((type === 'COMMIT' || type === 'ABORT') && ['WAIT', 'PRECOMMIT'].includes(this.state)) { //: from starter-6
      this.decide(type); // an elected leader has decided //: from starter-6
    } else if (type === 'INQUIRY' && ['COMMIT', 'ABORT'].includes(this.state)) { //: from starter-6
      this.send(src, this.state); //: from starter-6
    }
  }

  onTimeout() {
    //: in starter-3 | // A timeout in PRECOMMIT is not handled.
    //: in starter-6 | if (['WAIT', 'PRECOMMIT'].includes(this.state)) {
    //: in starter-6 |   // A missing vote and a missing ACK are not handled.
    //: in starter-6 | } else if (['COMMIT', 'ABORT'].includes(this.state)) {
    //: in starter-6 |   this.repeatDecision();
    //: in starter-6 | }
    //: not starter-6
    if (this.state === 'WAIT') this.decide('ABORT');
    else if (this.state === 'PRECOMMIT') this.decide('COMMIT'); // the silent participants have voted YES //: from answer-3
    else if (['COMMIT', 'ABORT'].includes(this.state)) this.repeatDecision();
  }

  awaits() {
    return this.missing;
  }

  /** @param {string} outcome */
  decide(outcome) {
    this.force(outcome.toLowerCase());
    this.beginRound(outcome, outcome);
  }

  /** @param {string} state @param {string} message */
  beginRound(state, message) {
    this.state = state;
    this.missing = new Set(this.participants);
    this.send(this.participants, message);
    this.arm('replies');
  }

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
    PRECOMMITTED: 'in doubt, locks',
    COLLECTING: 'in doubt, locks', // elected, and waiting for the others' states //: from starter-6
    SETTLING: 'in doubt, locks', // elected, and waiting for their ACKs //: from starter-6
    ASKING: 'in doubt, locks', // restarted, so it stays out of elections //: from starter-6
    COMMITTED: 'decided commit',
    ABORTED: 'decided abort',
  };
  static timers = { silence: 2 };

  //: from starter-6
  leader = this.coordinator;
  /** Whether it knows that every vote was YES. */
  committable = false;
  /** @type {Set<string>} As leader: participants that have not replied yet. */
  missing = new Set();

  /** @param {Body[]} log */
  onBoot(log) {
    const last = log.at(-1)?.type;
    if (last === 'commit') {
      this.state = 'COMMITTED';
    } else if (last === 'abort') {
      this.state = 'ABORTED';
    //: in starter-3 | } else if (last === 'prepare') { // A pre-commit record is not handled.
    //: in starter-3 |   this.state = 'READY';
    } else if (last === 'prepare' || last === 'pre-commit') { //: from answer-3
      //: in answer-3 | this.state = last === 'prepare' ? 'READY' : 'PRECOMMITTED';
      //: in starter-6 | // A restart in doubt is not handled.
      this.ask(); //: not starter-6
    }
  }

  onStart() {
    this.state = 'INITIAL';
    this.arm('silence');
  }

  /** @param {string} src @param {Body} body */
  onMessage(src, { type }) {
    const isQuestion = type === 'STATE-REQ' || type === 'INQUIRY'; //: from starter-6
    if (type === 'VOTE-REQ' && this.state === 'INITIAL') {
      this.perform('prepare');
    } else if (type === 'VOTE-REQ' && ['UNKNOWN', 'ABORTED'].includes(this.state)) {
      this.send(src, 'NO');
    //: before starter-6 | } else if (type === 'PRE-COMMIT' && this.state === 'READY') {
    //: in starter-3 |   // PRE-COMMIT is not handled.
    //: in answer-3 |   this.force('pre-commit');
    //: in answer-3 |   this.state = 'PRECOMMITTED';
    //: in answer-3 |   this.send(src, 'ACK');
    //: in answer-3 |   this.arm('silence');
    } else if (type === 'COMMIT' || type === 'ABORT') {
      //: in starter-3 | if (['INITIAL', 'READY'].includes(this.state)) this.finish(type); // This ignores the state PRECOMMITTED.
      //: in answer-3 | if (['INITIAL', 'READY', 'PRECOMMITTED'].includes(this.state)) this.finish(type);
      //: before starter-6 | this.send(src, 'DONE');
      if (!(this.state in OUTCOMES)) this.finish(type); //: from starter-6
      if (src === this.coordinator) this.send(src, 'DONE'); //: from starter-6
    } else if (isQuestion && this.state === 'INITIAL') { //: from starter-6
      this.finish('ABORT'); //: from starter-6
      this.send(src, 'ABORT'); //: from starter-6
    } else if (isQuestion && this.state in OUTCOMES) { //: from starter-6
      this.send(src, OUTCOMES[this.state]); //: from starter-6
    } else if (['READY', 'PRECOMMITTED', 'COLLECTING', 'SETTLING'].includes(this.state)) { //: from starter-6
      this.onMessageInDoubt(src, type); //: from starter-6
    }
  }

  //: from starter-6
  /** @param {string} src @param {string} type */
  onMessageInDoubt(src, type) {
    //: in starter-6 | // This trusts every sender as its leader.
    //: in starter-6 | const current = true;
    // The view rule: ignore a leader that has been replaced. //: from starter-7
    const current = this.rank(src) >= this.rank(this.leader); //: from starter-7
    if (type === 'PRE-COMMIT' && current) {
      this.preCommit();
      this.follow(src);
      this.send(src, 'ACK');
    } else if (type === 'STATE-REQ' && current) {
      this.follow(src);
      this.send(src, this.committable ? 'COMMITTABLE' : 'UNCERTAIN');
    } else if ((type === 'UNCERTAIN' || type === 'COMMITTABLE') && this.state === 'COLLECTING') {
      if (type === 'COMMITTABLE') this.preCommit();
      this.countReply(src);
    } else if (type === 'ACK' && this.state === 'SETTLING') {
      this.countReply(src);
    }
  }

  /** @param {string} work @param {string} outcome */
  onFinished(work, outcome) {
    if (this.state !== 'INITIAL') return; // aborted while preparing
    if (outcome === 'yes') {
      this.force('prepare');
      this.send(this.coordinator, 'YES');
      this.state = 'READY';
      this.arm('silence');
    } else {
      this.finish('ABORT');
      this.send(this.coordinator, 'NO');
    }
  }

  onTimeout() {
    //: before starter-6 | if (this.state === 'INITIAL') this.finish('ABORT');
    //: in starter-3 | else if (this.state === 'READY') this.ask(); // This ignores the state PRECOMMITTED.
    //: in answer-3 | else if (['READY', 'PRECOMMITTED'].includes(this.state)) this.ask();
    //: from starter-6
    if (this.state === 'INITIAL') {
      //: in starter-6 | // A timeout before the vote is not handled.
      this.finish('ABORT'); //: from starter-7
    } else if (['READY', 'PRECOMMITTED'].includes(this.state)) {
      this.elect();
    } else if (['COLLECTING', 'SETTLING'].includes(this.state)) {
      //: in starter-6 | // A timeout in a leader's round is not handled.
      this.endRound(); // the silent participants have crashed //: from starter-7
    } else if (this.state === 'ASKING') {
      this.ask();
    }
  }

  awaits() {
    //: before starter-6 | return [this.coordinator];
    if (this.state === 'ASKING') return [this.coordinator, ...this.peers()]; //: from starter-6
    return this.leader === this.me ? this.missing : [this.leader]; //: from starter-6
  }

  //: from starter-6
  peers() {
    return this.participants.filter((p) => p !== this.me);
  }

  //: from starter-6
  /** @param {string} process */
  rank(process) {
    return [this.coordinator, ...this.participants].indexOf(process);
  }

  //: from starter-6
  elect() {
    //: in starter-6 | // The leader has gone silent, and no successor is chosen.
    //: from starter-7
    const rank = this.rank(this.leader) + 1;
    if (rank < this.rank(this.me)) {
      this.follow(this.participants[rank - 1]);
    } else {
      this.leader = this.me;
      this.beginRound('COLLECTING', 'STATE-REQ');
    }
  }

  //: from starter-6
  /** @param {string} leader */
  follow(leader) {
    this.leader = leader;
    this.missing.clear();
    this.state = this.committable ? 'PRECOMMITTED' : 'READY';
    this.arm('silence');
  }

  //: from starter-6
  /** @param {string} state @param {string} message */
  beginRound(state, message) {
    this.state = state;
    this.missing = new Set(this.peers());
    this.send(this.missing, message);
    this.arm('silence');
  }

  //: from starter-6
  /** @param {string} src */
  countReply(src) {
    this.missing.delete(src);
    if (this.missing.size === 0) this.endRound();
  }

  //: from starter-6
  endRound() {
    //: in starter-7 | // All have replied to this leader, or its timer has fired.
    //: before answer-7 | // Nothing follows the COLLECTING round or the SETTLING round.
    //: in starter-7 | this.ask(); // Replace this line, which only waits for someone else to decide.
    //: from answer-7
    if (this.state === 'SETTLING') this.finish('COMMIT');
    else if (this.committable) this.beginRound('SETTLING', 'PRE-COMMIT');
    else this.finish('ABORT'); // every survivor is in READY, so nobody has committed
  }

  //: from starter-6
  preCommit() {
    if (this.committable) return;
    this.force('pre-commit');
    this.committable = true;
  }

  ask() {
    //: before starter-6 | this.send(this.coordinator, 'INQUIRY');
    this.state = 'ASKING'; //: from starter-6
    this.send([this.coordinator, ...this.peers()], 'INQUIRY'); //: from starter-6
    this.arm('silence', true);
  }

  /** @param {string} outcome */
  finish(outcome) {
    this.disarm('silence');
    this.force(outcome.toLowerCase());
    this.state = outcome === 'COMMIT' ? 'COMMITTED' : 'ABORTED';
    //: from starter-6
    if (this.leader === this.me) this.send([this.coordinator, ...this.peers()], outcome);
    // Clearing the variables leaves the checker fewer states to search.
    this.leader = this.coordinator;
    this.committable = false;
    this.missing.clear();
  }
}

serve([Coordinator, Participant], {
  name: 'Three-phase commit',
  judge: 'commit',
  messages: {
    'VOTE-REQ': 'voting',
    YES: 'vote yes',
    NO: 'vote no',
    'PRE-COMMIT': 'pre-commit',
    ACK: 'pre-commit',
    COMMIT: 'decision',
    ABORT: 'decision',
    DONE: 'acknowledgement',
    INQUIRY: 'recovery',
    //: from starter-6
    'STATE-REQ': 'recovery',
    UNCERTAIN: 'recovery',
    COMMITTABLE: 'recovery',
  },
  records: { prepare: 'prepare', 'pre-commit': 'pre-commit', commit: 'decision', abort: 'decision', end: 'end' },
});
