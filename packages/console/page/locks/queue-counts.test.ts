import { countQueue, queueHeading, queueNote } from './queue-counts';

test.each([
  ['', 0, 'free', 'Not held, no waiters'],
  ['H', 1, 'held', 'Held by a, no waiters'],
  ['Hw', 2, 'held, 1 waiter', 'Held by a, 1 waiter'],
  ['HHwww', 5, '2 holders, 3 waiters', 'Held by 2 clients, 3 waiters'],
  ['HHw', 1_002, '2 holders, 1,000 waiters', 'Held by 2 clients, 1,000 waiters'],
  ['HHH', 10, '10 clients', 'Held by at least 3 clients, 7 more holding or waiting'],
])('describes a queue that begins with %j and has %d lock nodes', (head, count, note, heading) => {
  const counts = countQueue(
    Array.from(head, (state) => ({ holds: state === 'H' })),
    count,
  );
  expect([queueNote(counts), queueHeading(counts, 'a')]).toEqual([note, heading]);
});
