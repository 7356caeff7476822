import { check } from './check';
import { goodHistory } from './good-history.testkit';
import { History, isWrite, type Line } from './history';
import { answers, callOf, isGood, withoutZxid, type ResponseLine } from './history-edits.testkit';
import { defects } from './defects.testkit';
import { operationDefects } from './operation-defects.testkit';
import { RULES, type Rule } from './report';

const SEEDS = [1, 2];
/** Serialized histories, so that each test can parse its own copy. */
const texts = new Map(SEEDS.map((seed) => [seed, goodHistory(seed).map((line) => JSON.stringify(line))] as const));

function good(seed: number): Line[] {
  return (texts.get(seed) ?? []).map((line) => JSON.parse(line) as Line);
}

function rulesBroken(lines: readonly Line[]): Rule[] {
  return [...new Set(check(new History(lines)).map(({ rule }) => rule))];
}

const allDefects = [...defects, ...operationDefects];

describe('the history checker', () => {
  test('accepts a valid history', () => {
    for (const seed of SEEDS) expect(check(History.parse(texts.get(seed)?.join('\n') ?? ''))).toEqual([]);
  });

  test.each(allDefects)('%s: detected by rule "%s"', (_, rule, change) => {
    for (const seed of SEEDS) {
      const lines = good(seed);
      change(lines);
      expect(rulesBroken(lines)).toContain(rule);
    }
  });

  test('has at least one test defect for every rule', () => {
    expect(RULES.filter((rule) => !allDefects.some(([, found]) => found === rule))).toEqual([]);
  });
});

describe('a write without a response', () => {
  /** Builds a history in which a session is abandoned before its last setData gets a response. */
  function withUnknownWrite(): { readonly lines: Line[]; readonly zxid: number } {
    for (let seed = 1; seed < 100; seed++) {
      const lines = goodHistory(seed, 150);
      const at = answers(lines, (operation, response) => isWrite(operation) && isGood(response)).find((n) => {
        const response = lines[n] as ResponseLine;
        const { operation } = callOf(lines, response);
        return operation.type === 'setData' && operation.path === '/register/a' && !hasCallsAfter(lines, response) && isShown(lines, n);
      });
      if (at === undefined) continue;
      const { client, zxid } = lines[at] as ResponseLine;
      const kept = lines.filter((line, n) => n < at || !('client' in line) || line.client !== client);
      kept.push({ type: 'state', client, state: 'EXPIRED', endpoint: null });
      return { lines: kept, zxid };
    }
    throw new Error('no history ends so');
  }

  /**
   * Whether another session completes a setData after the write at `position`. If both write the same znode, the version that the later
   * setData returns reveals the earlier write.
   */
  function isShown(lines: readonly Line[], position: number): boolean {
    const { client } = lines[position] as ResponseLine;
    return answers(lines, (operation, response) => operation.type === 'setData' && response.client !== client && isGood(response)).some(
      (n) => n > position,
    );
  }

  function hasCallsAfter(lines: readonly Line[], response: ResponseLine): boolean {
    return lines.some(
      (line) => line.type === 'call' && line.client === response.client && line.id > response.id && line.operation.type !== 'sync',
    );
  }

  test('is ordered at the zxid at which its effect was observed', () => {
    const { lines } = withUnknownWrite();
    expect(rulesBroken(lines)).toEqual([]);
  });

  test('must not be visible in responses if its effect was not observed', () => {
    const { lines, zxid } = withUnknownWrite();
    withoutZxid(lines, zxid);
    expect(rulesBroken(lines)).not.toEqual([]);
  });
});
