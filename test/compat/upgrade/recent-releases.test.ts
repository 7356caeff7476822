import { testMixedClusters } from './mixed-clusters';

testMixedClusters('recent');
