// A sample of `stage-layout-matrix.test.mjs` for the release check, with each family, size and screen at least once.
import { testRandomFaults } from './harness/random-faults.mjs';
import { suite } from './harness/suite.mjs';

suite('the layout under random faults', (test) => {
  testRandomFaults(test, '2PC', 8, 'laptop');
  testRandomFaults(test, '3PC', 2, 'phone');
  testRandomFaults(test, 'Paxos Commit', 3, 'laptop');
  testRandomFaults(test, 'an orchestrated saga', 3, 'phone');
  testRandomFaults(test, 'a choreographed saga', 5, 'desktop');
  testRandomFaults(test, 'a store', 2, 'desktop');
});
