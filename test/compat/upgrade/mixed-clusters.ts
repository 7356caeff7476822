import { FEATURE_LEVEL_NEWEST } from '@grove/tree';
import { RELEASES, type Release } from '../release';
import { upgradeAndRaise } from './feature-level-raise';
import { upgradeAndRollBack } from './rolling-upgrade';

const TEST_MS = 240_000;
const previous = RELEASES.at(-1);
/** The previous release may support the newest feature level, and then has no data directory to reject. */
const newestOutdated = RELEASES.filter(({ featureLevel }) => featureLevel < FEATURE_LEVEL_NEWEST).at(-1);

/** Declares the tests of clusters that mix the current version with a release: those for every commit, or all the others. */
export function testMixedClusters(which: 'recent' | 'earlier'): void {
  const select = (...recent: readonly (Release | undefined)[]): Release[] =>
    RELEASES.filter((release) => recent.includes(release) === (which === 'recent'));

  test.each(select(previous))(
    'a rolling upgrade from release $commit and a rollback, both under load, fail no request and lose no data',
    (release) => upgradeAndRollBack(release),
    TEST_MS,
  );

  test.each(select(previous, newestOutdated))(
    'the feature level can exceed that of release $commit only after its replicas are upgraded; the old release then rejects the data directory and leaves it intact',
    (release) => upgradeAndRaise(release),
    TEST_MS,
  );
}
