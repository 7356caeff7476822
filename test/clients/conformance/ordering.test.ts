import { testSeed } from '@grove/test-kit';
import { appliesTo } from './capabilities';
import { driverPrograms } from './driver-programs';
import { checkOrderUnderFaults } from './ordering/ordering-run';

const programs = driverPrograms().filter((program) => appliesTo(program, { needs: 'sessionStream' }));

test.each([testSeed()])(
  'P2, P4, P6, P7, P8: all clients keep their calls and events in order under overlapping faults, with seed %d',
  (seed) => checkOrderUnderFaults(programs, seed, 12_000),
  240_000,
);
