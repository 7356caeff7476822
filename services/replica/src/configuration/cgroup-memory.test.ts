import { cgroupLimits } from './cgroup-memory';

const limitsOf = (files: Record<string, string>) => cgroupLimits((file) => files[file] ?? '');

test('reads the limit of a parent slice in cgroup v2', () => {
  expect(
    limitsOf({
      '/proc/self/cgroup': '0::/a.slice/grove.service\n',
      '/proc/self/mountinfo': '30 24 0:26 / /cg rw - cgroup2 cgroup2 rw\n',
      '/cg/a.slice/memory.max': '5000\n',
      '/cg/a.slice/grove.service/memory.max': 'max\n',
    }),
  ).toEqual({ own: Infinity, inherited: 5000 });
});

test('with cgroup v1, ignores the soft limit and reads the limit of a parent cgroup that the container cannot see', () => {
  expect(
    limitsOf({
      '/proc/self/cgroup': '4:memory:/ecs/task/c\n0::/\n',
      '/proc/self/mountinfo': '40 36 0:36 /ecs/task/c /cg rw - cgroup cgroup rw,memory\n',
      '/cg/memory.limit_in_bytes': '9223372036854771712\n',
      '/cg/memory.soft_limit_in_bytes': '100\n',
      '/cg/memory.stat': 'cache 0\nhierarchical_memory_limit 5000\n',
    }),
  ).toEqual({ own: Infinity, inherited: 5000 });
});
