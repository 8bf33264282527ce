// The layout of the network view under random faults, for every protocol family, number of participants and screen size.
import { SIZES } from './harness/layout.mjs';
import { SYSTEMS, testRandomFaults } from './harness/random-faults.mjs';
import { suite } from './harness/suite.mjs';

suite('the layout under random faults, for every family, size and screen', (test) => {
  for (const system of Object.keys(SYSTEMS)) {
    for (const size of [2, 3, 5, 8]) {
      for (const device of Object.keys(SIZES)) testRandomFaults(test, system, size, device);
    }
  }
});
