import { driverPrograms } from './driver-programs';
import { slowLinkScenarios } from './timeliness/slow-links';
import { describeGroups } from './timeliness/stage';

jest.setTimeout(180_000);

/** Longer than the default timeout of a request. */
const TRANSFER_MS = 35_000;

describeGroups([slowLinkScenarios(TRANSFER_MS)], { programs: driverPrograms(), replicas: 1, responseMsMax: 2 * TRANSFER_MS });
