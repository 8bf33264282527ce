// Random faults in every family, at every size and on every screen.
import { SIZES } from './harness/layout.mjs';
import { SYSTEMS, testRandomFaults } from './harness/random-faults.mjs';
import { suite } from './harness/suite.mjs';

suite('in the whole matrix, nothing is covered and no card has moved in', (test) => {
  for (const system of Object.keys(SYSTEMS)) {
    for (const size of [2, 3, 5, 8]) {
      for (const device of Object.keys(SIZES)) testRandomFaults(test, system, size, device);
    }
  }
});
