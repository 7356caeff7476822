import { readOptions, SUITES, UsageError } from './options';

describe('the command line of the benchmark', () => {
  test.each([
    [
      ['--suite', 'speed'],
      '--suite: "speed" is not one of headline, throughput, compare, recovery, scale, capacity, growth, workers, steady, unary, client, backup, history, locks, tree',
    ],
    [['--suite', 'toString'], '--suite: "toString" is not one of'],
    [['--targets', 'grove,consul'], '--targets: "consul" is not one of grove, '],
    [['--rounds', '1.5'], '--rounds: "1.5" is not an integer'],
    [['--minutes=-1'], '--minutes: "-1" is not a positive number'],
    [['--seconds', 'Infinity'], '--seconds: "Infinity" is not a positive number'],
    [['--session-seconds', '30s'], '--session-seconds: "30s" is not a positive number'],
    [['--frob'], "Unknown option '--frob'"],
    [['quick'], 'Unexpected argument'],
  ])('rejects %j with a one-line error', (args, message) => {
    let thrown: unknown;
    try {
      readOptions(args);
    } catch (error) {
      thrown = error;
    }
    expect(thrown).toBeInstanceOf(UsageError);
    expect(String(thrown)).toContain(message);
    expect(String(thrown)).not.toContain('\n');
  });

  test('defaults to all three systems and accepts several suites', () => {
    expect(readOptions([])).toMatchObject({ targets: ['grove', 'zookeeper', 'etcd'], only: '', quick: false, rounds: undefined });
    expect(readOptions(['--suite', 'unary,tree'])).toMatchObject({
      suites: [
        ['unary', SUITES['unary']],
        ['tree', SUITES['tree']],
      ],
    });
  });

  test('--help names every suite', () => {
    const help = readOptions(['--help']);
    for (const name of Object.keys(SUITES)) expect(help).toContain(`  ${name} `);
  });
});
