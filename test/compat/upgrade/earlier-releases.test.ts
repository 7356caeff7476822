import { testMixedClusters } from './mixed-clusters';

testMixedClusters('earlier');
